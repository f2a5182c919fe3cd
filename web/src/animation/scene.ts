/** Draws a recording: the agents in a ring, the services inside it with their queues around them, and the messages. */

import { frameAt, nameOf, STATES, type Node, type Recording, type Service } from "./data";

/** A position, as fractions of the canvas from its center. */
type Point = [x: number, y: number];

/** The CSS variables of the colors. */
export const COLORS = {
  working: "--strong",
  waiting: "--bad",
  idle: "--line",
  reconnecting: "--notice",
  down: "--text",
  message: "--quiet",
  outcome: "--good",
};

/** The most services that are drawn. */
const SERVICE_COUNT_MAX = 5;

/** The fraction of the animation for which a message is in flight. Its real flight would be too short to see. */
const FLIGHT_RATIO = 0.04;

/** The radii of the ring of agents, and of the area inside it. */
const RING = { inner: 0.36, outer: 0.485, inside: 0.33 };

/** Up to this many agents fit on one circle. */
const CIRCLE_COUNT_MAX = 70;

/** The most dots of a queue. In a longer one, a dot stands for several jobs. */
const QUEUE_DOT_COUNT_MAX = 3000;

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
  /** The radius of the area of one service. */
  private readonly reach: number;
  private readonly serviceRadius: number;
  private readonly queue: { points: Point[]; radius: number };
  private readonly jobsPerDot: number;

  /** `queueMax` is the length of a queue that fills its area. Scenes that are compared have the same. */
  constructor(private readonly recording: Recording, queueMax: number) {
    this.agents = ring(recording.agents[0]?.length ?? 0);
    const weight = ({ waiting, served }: Service) => 1000 * Math.max(...waiting) + Math.max(...served);
    // The work on an agent's own CPU has a station, but is no service.
    const services = recording.services.filter(({ name }) => name !== "local CPU");
    const shown = services.sort((one, other) => weight(other) - weight(one)).slice(0, SERVICE_COUNT_MAX);
    shown.sort((one, other) => Number(other.name === "hub") - Number(one.name === "hub") || one.name.localeCompare(other.name));
    const sine = Math.sin(Math.PI / Math.max(2, shown.length));
    const reach = shown.length > 1 ? (RING.inside * sine) / (1 + sine) : RING.inside;
    shown.forEach((service, index) => this.services.set(service, polar(RING.inside - reach, (2 * Math.PI * index) / shown.length)));
    this.reach = reach;
    this.serviceRadius = shown.length > 1 ? 0.04 : 0.075;
    const dotCount = Math.min(queueMax, QUEUE_DOT_COUNT_MAX);
    this.queue = spiral(dotCount, this.serviceRadius + 0.012, Math.min(reach, 0.1 + 0.025 * Math.sqrt(dotCount)));
    this.jobsPerDot = queueMax / dotCount;
  }

  /** Draws the state at `progress`, which runs from 0 to 1, and circles the station of the `bottleneck`. */
  draw(canvas: HTMLCanvasElement, progress: number, bottleneck: string | undefined): void {
    const [context, size] = [canvas.getContext("2d"), Math.round(canvas.clientWidth * devicePixelRatio)];
    if (!context || size === 0) return;
    if (canvas.width !== size || canvas.height !== size) canvas.width = canvas.height = size;
    context.setTransform(size, 0, 0, size, size / 2, size / 2);
    context.clearRect(-0.5, -0.5, 1, 1);
    const style = getComputedStyle(canvas);
    const dots = (points: Point[], radius: number, variable: string) => {
      context.beginPath();
      for (const [x, y] of points) {
        context.moveTo(x + radius, y);
        context.arc(x, y, radius, 0, 2 * Math.PI);
      }
      context.fillStyle = style.getPropertyValue(variable);
      context.fill();
    };
    const frame = frameAt(this.recording, progress);
    const states = this.recording.agents[frame] ?? "";
    const colored: string[] = Object.values(STATES);
    dots(this.agents.points.filter((_, agent) => !colored.includes(states[agent] ?? "")), this.agents.radius, COLORS.idle);
    for (const state of ["working", "reconnecting", "down"] as const) {
      dots(this.agents.points.filter((_, agent) => states[agent] === STATES[state]), this.agents.radius, COLORS[state]);
    }
    this.drawMessages(context, style, progress);
    for (const [{ waiting, served }, [x, y]] of this.services) {
      const queued = this.queue.points.slice(0, Math.ceil((waiting[frame] ?? 0) / this.jobsPerDot));
      dots(queued.map(([dx, dy]): Point => [x + dx, y + dy]), this.queue.radius, COLORS.waiting);
      dots([[x, y]], this.serviceRadius, served[frame] ? COLORS.working : COLORS.idle);
      dots([[x, y]], this.serviceRadius - 0.009, "--page");
    }
    if (bottleneck) this.drawBottleneck(context, style, bottleneck);
    this.drawNames(context, style, size);
  }

  private drawBottleneck(context: CanvasRenderingContext2D, style: CSSStyleDeclaration, station: string): void {
    const center = [...this.services].find(([{ name }]) => name === station || name === `model ${station}`)?.[1];
    context.beginPath();
    if (center) context.arc(...center, this.reach, 0, 2 * Math.PI);
    else if (AGENT_STATIONS.includes(station)) context.arc(0, 0, RING.outer + 0.008, 0, 2 * Math.PI);
    context.lineWidth = 0.01;
    context.strokeStyle = style.getPropertyValue(COLORS.waiting);
    context.stroke();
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
      context.lineWidth = outcomes ? 0.011 : 0.004;
      context.globalAlpha = outcomes ? 1 : 0.55;
      context.strokeStyle = style.getPropertyValue(outcomes ? COLORS.outcome : COLORS.message);
      context.stroke();
    }
  }

  private drawNames(context: CanvasRenderingContext2D, style: CSSStyleDeclaration, size: number): void {
    const width = size / devicePixelRatio;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, size / 2, size / 2);
    context.font = `600 ${width < 260 ? 11 : 14}px ${style.fontFamily}`;
    [context.textAlign, context.textBaseline, context.lineJoin, context.lineWidth] = ["center", "middle", "round", 4];
    [context.strokeStyle, context.fillStyle] = [style.getPropertyValue("--page"), style.color];
    for (const [service, [x, center]] of this.services) {
      const y = this.services.size > 1 ? center + 0.09 : center;
      context.strokeText(nameOf(service), x * width, y * width, 1.9 * this.reach * width);
      context.fillText(nameOf(service), x * width, y * width, 1.9 * this.reach * width);
    }
  }
}
