/** A part of a run, as `crates/report/src/page/animation.rs` writes it. Each list of counts has one per frame. */

export type Node = { agent: number } | { service: number };

export interface Service {
  name: string;
  station_count: number;
  waiting: number[];
  served: number[];
}

export interface Recording {
  seconds: number;
  /** For each frame, a digit per agent: 0 is idle, 1 works, 2 waits for a service, 3 reconnects, and 4 is down. It is empty for a run with too many jobs. */
  agents: string[];
  services: Service[];
  waiting_at_agents: number[];
  completed: number[];
  failed: number[];
  in_progress: number[];
  outages: { frames: { start: number; end: number }; service: number | null }[];
  messages: [sentS: number, from: Node, to: Node, isOutcome: boolean][];
}

/** The digits of `Recording.agents`. */
export const STATES = { idle: "0", working: "1", waiting: "2", reconnecting: "3", down: "4" } as const;

/** A rate is the mean over this many frames on either side. */
const RATE_FRAME_COUNT = 4;

/** The frame at `progress`, which runs from 0 to 1. */
export function frameAt({ completed }: Recording, progress: number): number {
  return Math.round(progress * (completed.length - 1));
}

export function frameS({ seconds, completed }: Recording): number {
  return seconds / (completed.length - 1);
}

/** The mean does not reach across the start or the end of an outage. */
function rates(recording: Recording, totals: number[]): number[] {
  const edges = recording.outages.flatMap(({ frames }) => [frames.start, frames.end - 1]);
  return totals.map((_, frame) => {
    const from = Math.max(0, frame - RATE_FRAME_COUNT, ...edges.filter((edge) => edge < frame));
    const to = Math.min(totals.length - 1, frame + RATE_FRAME_COUNT, ...edges.filter((edge) => edge >= frame && edge > from));
    return ((totals[to] ?? 0) - (totals[from] ?? 0)) / ((to - from) * frameS(recording));
  });
}

export const completionRates = (recording: Recording) => rates(recording, recording.completed);
export const failureRates = (recording: Recording) => rates(recording, recording.failed);

/** A request may have several jobs that wait. Without the jobs, all requests in progress count. */
export function waitingRequests({ agents, services, waiting_at_agents, in_progress }: Recording): number[] {
  const jobCount = (frame: number) => services.reduce((sum, { waiting }) => sum + (waiting[frame] ?? 0), waiting_at_agents[frame] ?? 0);
  return in_progress.map((requestCount, frame) => (agents.length > 0 ? Math.min(requestCount, jobCount(frame)) : requestCount));
}

/** Whether `station`, as an answer names it, is this service. */
export function isStation({ name }: Service, station: string): boolean {
  return name === station || name.replace(/^(model|tool|resource) /, "") === station;
}

export function nameOf({ name, station_count }: Service): string {
  const own = name.replace(/^(model|tool) /, "").replace("shared_store", "store");
  return station_count > 1 ? `${station_count} ${own.replace(/^leaf$/, "leave")}s` : own;
}

/** What the jobs in the queue of a service wait for. */
function awaited(service: Service): string {
  if (/^(model|tool) /.test(service.name)) return service.name;
  return service.name === "queue" ? "the CPU of the queue" : `the ${nameOf(service)}`;
}

/**
 * The queue that is longest at a `frame`, or else on average: that of a service, or those of the agents together. If none is long,
 * it is that of the `bottleneck`.
 */
export function longestQueue({ services, waiting_at_agents }: Recording, bottleneck = "", frame?: number): { name: string; waiting: number[] } {
  const all = [...services.map((service) => ({ name: awaited(service), waiting: service.waiting })), { name: bottleneck === "host" ? "the agents' CPU" : "an agent", waiting: waiting_at_agents }];
  const length = (waiting: number[]) => (frame === undefined ? mean(waiting) : (waiting[frame] ?? 0));
  const first = all.at(services.findIndex((service) => isStation(service, bottleneck)));
  return all.reduce((longest, one) => (Math.floor(length(one.waiting)) > length(longest.waiting) ? one : longest), first ?? { name: "an agent", waiting: waiting_at_agents });
}

export function mean(values: number[]): number {
  return values.reduce((sum, value) => sum + value) / values.length;
}
