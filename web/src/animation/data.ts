/** The start of a run, as `crates/report/src/page/animation.rs` writes it. Each list of counts has one per frame. */

export type Node = { agent: number } | { service: number };

export interface Service {
  name: string;
  station_count: number;
  waiting: number[];
  served: number[];
}

export interface Recording {
  seconds: number;
  /** For each frame, a digit per agent: 0 is idle, 1 works, 2 waits in the queue of a service, 3 reconnects, and 4 is down. */
  agents: string[];
  services: Service[];
  waiting_at_agents: number[];
  completed: number[];
  in_progress: number[];
  messages: [sentS: number, from: Node, to: Node, isOutcome: boolean][];
}

/** The digits of `Recording.agents` that have a color of their own. */
export const STATES = { working: "1", reconnecting: "3", down: "4" } as const;

/** The frame at `progress`, which runs from 0 to 1. */
export function frameAt({ agents }: Recording, progress: number): number {
  return Math.round(progress * (agents.length - 1));
}

/** Whether any agent is ever down or reconnects. */
export function hasFailures({ agents }: Recording): boolean {
  return agents.some((frame) => frame.includes(STATES.down) || frame.includes(STATES.reconnecting));
}

export function nameOf({ name, station_count }: Service): string {
  const own = name.replace(/^(model|tool) /, "").replace("shared_store", "store");
  return station_count > 1 ? `${station_count} ${own.replace(/^leaf$/, "leave")}s` : own;
}

/** What the jobs in the queue of a service wait for. Tasks that wait in a work queue are not among them. */
function awaited(service: Service): string {
  if (/^(model|tool) /.test(service.name)) return service.name;
  return service.name === "queue" ? "the CPU of the queue" : `the ${nameOf(service)}`;
}

/** The queue that gets longest: that of a service, or those of the agents together. */
export function longestQueue({ services, waiting_at_agents }: Recording): { name: string; waiting: number[] } {
  const all = [...services.map((service) => ({ name: awaited(service), waiting: service.waiting })), { name: "an agent", waiting: waiting_at_agents }];
  // Agents have short queues at most times, which are of less interest than an empty queue at a hub.
  const peak = (waiting: number[]) => Math.max(...waiting) / (waiting === waiting_at_agents ? 10 : 1);
  return all.reduce((longest, one) => (Math.floor(peak(one.waiting)) > peak(longest.waiting) ? one : longest));
}
