/** Draws a recording: the agents in a ring, the services inside it with their queues around them, and the messages. */

import { frameAt, isStation, mean, nameOf, STATES, type Node, type Recording, type Service } from "./data";

/** A position, as fractions of the canvas from its center. */
type Point = [x: number, y: number];

/** The CSS variables of the colors. */
export const COLORS = { waiting: "--bad", idle: "--idle", down: "--text", message: "--quiet", outcome: "--notice" };

/** The most services that are drawn. */
const SERVICE_COUNT_MAX = 5;

/** The fraction of the animation for which a message is in flight. Its real flight would be too short to see. */
const FLIGHT_RATIO = 0.04;

/** The radii of the ring of agents, and of the area inside it. */
const RING = { inner: 0.385, outer: 0.485, inside: 0.365 };

/** Up to this many agents fit on one circle. */
const CIRCLE_COUNT_MAX = 70;

/** The area of a queue has room for at least the first number of dots. Beyond the second, a dot stands for several jobs. */
const QUEUE_DOT_COUNTS = [70, 2000] as const;

/** From this mean, the tasks that wait for an agent are drawn like the queue of a service. */
const BACKLOG_COUNT_MIN = 1;

/** The resources for which the ring stands. */
const AGENT_STATIONS = ["agents", "host", "inbox"];

const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

function polar(radius: number, angle: number): Point {
  return [radius * Math.sin(angle), -radius * Math.cos(angle)];
}

/** Spreads `count` points evenly between two radii, from the inside outward. */
function spiral(count: number, inner: number, outer: number): { points: Point[]; radius: number } {
  const area = (outer ** 2 - inner ** 2) / count;
  const points = Array.from({ length: count }, (_, index) => polar(Math.sqrt(inner ** 2 + area * (index + 0.5)), index * GOLDEN_ANGLE));
  return { points, radius: Math.min(0.016, 0.68 * Math.sqrt(area)) };
}

function ring(count: number): { points: Point[]; radius: number } {
  if (count > CIRCLE_COUNT_MAX) return spiral(count, RING.inner, RING.outer);
  const points = Array.from({ length: count }, (_, index) => polar(0.43, (2 * Math.PI * index) / count));
  return { points, radius: Math.min(0.028, 1.05 / count) };
}

export class Scene {
  private readonly agents: { points: Point[]; radius: number };
  private readonly services = new Map<Service, Point>();
  private readonly serviceRadius: number;
  private readonly queue: { points: Point[]; radius: number };
  private readonly jobsPerDot: number;

  constructor(private readonly recording: Recording) {
    this.agents = ring(recording.agents[0]?.length ?? 0);
    const weight = ({ waiting, served }: Service) => 1000 * Math.max(...waiting) + Math.max(...served);
    // The work on an agent's own CPU has a station, but is no service.
    const services = recording.services.filter(({ name }) => name !== "local CPU");
    const { waiting_at_agents: waiting } = recording;
    if (mean(waiting) >= BACKLOG_COUNT_MIN) services.push({ name: "backlog", station_count: 1, waiting, served: [0] });
    const shown = services.sort((one, other) => weight(other) - weight(one)).slice(0, SERVICE_COUNT_MAX);
    shown.sort((one, other) => Number(other.name === "hub") - Number(one.name === "hub") || one.name.localeCompare(other.name));
    const sine = Math.sin(Math.PI / Math.max(2, shown.length));
    const reach = shown.length > 1 ? (RING.inside * sine) / (1 + sine) : RING.inside;
    shown.forEach((service, index) => this.services.set(service, polar(RING.inside - reach, (2 * Math.PI * index) / shown.length)));
    this.serviceRadius = shown.length > 1 ? Math.min(0.088, 0.55 * reach) : 0.11;
    const queueMax = Math.max(QUEUE_DOT_COUNTS[0], ...shown.flatMap(({ waiting }) => waiting));
    const dotCount = Math.min(queueMax, QUEUE_DOT_COUNTS[1]);
    this.queue = spiral(dotCount, this.serviceRadius + 0.014, Math.min(reach - 0.01, this.serviceRadius + 0.02 + 0.012 * Math.sqrt(dotCount)));
    this.jobsPerDot = queueMax / dotCount;
  }

  /** Draws the state at `progress`, which runs from 0 to 1. Work has the design's `color`. The `overloaded` stations are red. */
  draw(canvas: HTMLCanvasElement, progress: number, color: string, overloaded: string[]): void {
    const context = canvas.getContext("2d");
    const size = Math.round(canvas.clientWidth * devicePixelRatio);
    if (!context || size === 0) return;
    if (canvas.width !== size || canvas.height !== size) canvas.width = canvas.height = size;
    context.setTransform(size, 0, 0, size, size / 2, size / 2);
    context.clearRect(-0.5, -0.5, 1, 1);
    const style = getComputedStyle(canvas);
    const [waiting = "", idle = "", down = "", page = ""] = [COLORS.waiting, COLORS.idle, COLORS.down, "--page"].map((name) => style.getPropertyValue(name));
    const frame = frameAt(this.recording, progress);
    const states = this.recording.agents[frame] ?? "";
    const fills = { [STATES.idle]: idle, [STATES.working]: color, [STATES.waiting]: waiting, [STATES.reconnecting]: waiting, [STATES.down]: down };
    for (const [state, fill] of Object.entries(fills)) dots(context, this.agents.points.filter((_, agent) => states[agent] === state), this.agents.radius, fill);
    if (overloaded.some((station) => AGENT_STATIONS.includes(station))) circle(context, RING.outer + 0.01, waiting);
    this.drawMessages(context, style, progress);
    for (const [service, [x, y]] of this.services) {
      const queued = this.queue.points.slice(0, Math.ceil((service.waiting[frame] ?? 0) / this.jobsPerDot));
      const isOverloaded = overloaded.some((station) => isStation(service, station));
      dots(context, queued.map(([dx, dy]): Point => [x + dx, y + dy]), this.queue.radius, waiting);
      dots(context, [[x, y]], this.serviceRadius, this.isDown(service, frame) ? down : isOverloaded ? waiting : color);
      // An idle service is hollow, and one that works is tinted.
      context.globalAlpha = this.isDown(service, frame) ? 0 : service.served[frame] ? 0.82 : 1;
      dots(context, [[x, y]], this.serviceRadius - (isOverloaded ? 0.012 : 0.006), page);
      context.globalAlpha = 1;
    }
    this.drawNames(context, style, size, frame);
  }

  private isDown(service: Service, frame: number): boolean {
    const { outages, services } = this.recording;
    return outages.some(({ frames, service: index }) => services[index ?? -1] === service && frame >= frames.start && frame < frames.end);
  }

  private position(node: Node): Point | undefined {
    if ("agent" in node) return this.agents.points[node.agent];
    const service = this.recording.services[node.service];
    return service && this.services.get(service);
  }

  /** Draws each message in flight as a streak from its sender toward its receiver. */
  private drawMessages(context: CanvasRenderingContext2D, style: CSSStyleDeclaration, progress: number): void {
    context.lineCap = "round";
    for (const outcomes of [false, true]) {
      context.beginPath();
      for (const [sentS, sender, receiver, isOutcome] of this.recording.messages) {
        const part = (progress - sentS / this.recording.seconds) / FLIGHT_RATIO;
        if (isOutcome !== outcomes || part <= 0 || part >= 1) continue;
        const [from, to] = [this.position(sender), this.position(receiver)];
        if (!from || !to) continue;
        const at = (ratio: number): Point => [from[0] + ratio * (to[0] - from[0]), from[1] + ratio * (to[1] - from[1])];
        context.moveTo(...at(Math.max(0, part - 0.07)));
        context.lineTo(...at(part));
      }
      context.lineWidth = outcomes ? 0.011 : 0.003;
      context.globalAlpha = outcomes ? 1 : 0.4;
      context.strokeStyle = style.getPropertyValue(outcomes ? COLORS.outcome : COLORS.message);
      context.stroke();
    }
    context.globalAlpha = 1;
  }

  /** A name that does not fit into its service stands out from what is behind it. */
  private drawNames(context: CanvasRenderingContext2D, style: CSSStyleDeclaration, size: number, frame: number): void {
    const width = size / devicePixelRatio;
    const page = style.getPropertyValue("--page");
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, size / 2, size / 2);
    Object.assign(context, { textAlign: "center", textBaseline: "middle", lineJoin: "round", lineWidth: 3 });
    for (const [service, [x, y]] of this.services) {
      const isDown = this.isDown(service, frame);
      const name = isDown ? "down" : nameOf(service);
      context.font = `600 ${Math.max(9, Math.min(width / 26, (2.7 * this.serviceRadius * width) / name.length))}px ${style.fontFamily}`;
      context.strokeStyle = isDown ? style.color : page;
      context.fillStyle = isDown ? page : style.color;
      if (context.measureText(name).width > 2 * this.serviceRadius * width) context.strokeText(name, x * width, y * width, 0.3 * width);
      context.fillText(name, x * width, y * width, 0.3 * width);
    }
  }
}

function dots(context: CanvasRenderingContext2D, points: Point[], radius: number, fill: string): void {
  context.beginPath();
  for (const [x, y] of points) {
    context.moveTo(x + radius, y);
    context.arc(x, y, radius, 0, 2 * Math.PI);
  }
  context.fillStyle = fill;
  context.fill();
}

function circle(context: CanvasRenderingContext2D, radius: number, stroke: string): void {
  context.beginPath();
  context.arc(0, 0, radius, 0, 2 * Math.PI);
  context.lineWidth = 0.008;
  context.strokeStyle = stroke;
  context.stroke();
}
