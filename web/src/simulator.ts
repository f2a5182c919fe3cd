/** Runs the simulator in a Web Worker, so that the page stays responsive. */

import { code as compiledCode } from "./code";
import { type Runs, started } from "./instance";

export type Answer = Record<string, unknown> & {
  mistakes?: string;
  /** Whether the simulator has run out of memory, or failed otherwise. */
  has_crashed?: boolean;
};

/** How far the running request has come. */
export interface Activity {
  runCount: number;
  /** The purpose of the next runs, if the request states one. */
  stage: string;
}

interface Request {
  question: string;
  /** Only the first request has it. */
  start?: { code: WebAssembly.Module; runs: Runs };
}

type Report = { response: string } | { cached: [key: string, bytes: Uint8Array] } | { stage: string } | "run";

/** The error with which canceled requests resolve. */
export const STOPPED = "stopped";

/** The error that the simulator reports if a scenario reads a file. */
export const NO_FILES = "operation not supported on this platform";

/** The least time between two reports of progress, because each one paints the page. */
const REPORT_MS = 700;

/** Beyond this many cached runs, the older half is dropped. */
const RUN_COUNT_MAX = 4000;

/** The body of the worker. It is serialized, so it must not refer to anything outside itself. */
function work(start: typeof started): void {
  const report = (one: Report) => postMessage(one);
  let answer: ((question: string) => string) | undefined;
  onmessage = async ({ data }: MessageEvent<Request>) => {
    try {
      answer ??= data.start && (await start(data.start.code, {
        runs: data.start.runs,
        onCached: (key, bytes) => report({ cached: [key, bytes] }),
        onRun: () => report("run"),
        onStage: (stage) => report({ stage }),
      }));
      if (!answer) throw new Error("the simulator is not loaded");
      report({ response: answer(data.question) });
    } catch (error) {
      report({ response: JSON.stringify({ mistakes: `the simulator crashed: ${error}`, has_crashed: true }) });
    }
  };
}

export class Simulator {
  private worker: Worker | undefined;
  /** Ends the running request. */
  private cancel: (() => void) | undefined;
  private last: Promise<unknown> = Promise.resolve();
  private stopCount = 0;

  /** `runs` outlive a canceled request, so that the next one repeats none of them. */
  constructor(private readonly onActivity: (activity: Activity) => void = () => {}, private runs: Runs = new Map()) {}

  /** Queues a request. Requests are handled in order. */
  ask(question: Record<string, unknown>): Promise<Answer> {
    const asked = this.stopCount;
    const answer = this.last.then(() => (asked === this.stopCount ? this.answer(question) : { mistakes: STOPPED }));
    this.last = answer.catch(() => undefined);
    return answer;
  }

  /** Cancels all pending requests, and handles this one immediately. */
  askNow(question: Record<string, unknown>): Promise<Answer> {
    this.stop();
    return this.ask(question);
  }

  /** Cancels the running request and all queued ones. */
  stop(): void {
    this.stopCount += 1;
    if (this.cancel) this.endWorker();
    this.cancel?.();
  }

  private endWorker(): void {
    this.worker?.terminate();
    this.worker = undefined;
  }

  private async answer(question: Record<string, unknown>): Promise<Answer> {
    if (this.runs.size > RUN_COUNT_MAX) {
      this.runs = new Map([...this.runs].slice(-RUN_COUNT_MAX / 2));
      this.endWorker();
    }
    const request: Request = { question: JSON.stringify(question) };
    if (!this.worker) {
      const asked = this.stopCount;
      request.start = { code: await compiledCode(), runs: this.runs };
      if (asked !== this.stopCount) return { mistakes: STOPPED };
      const address = URL.createObjectURL(new Blob([`(${work})(${started})`], { type: "text/javascript" }));
      this.worker = new Worker(address);
      URL.revokeObjectURL(address);
    }
    const answer = await this.response(this.worker, request);
    if (answer.has_crashed) this.endWorker();
    return answer;
  }

  private response(worker: Worker, request: Request): Promise<Answer> {
    const activity: Activity = { runCount: 0, stage: "" };
    let reportedAt = performance.now();
    return new Promise((resolve) => {
      const end = (answer: Answer) => {
        this.cancel = undefined;
        worker.onmessage = null;
        resolve(answer);
      };
      this.cancel = () => end({ mistakes: STOPPED });
      worker.onerror = (event) => end({ mistakes: `the simulator crashed: ${event.message}`, has_crashed: true });
      worker.onmessage = ({ data }: MessageEvent<Report>) => {
        if (data === "run") activity.runCount += 1;
        else if ("stage" in data) activity.stage = data.stage;
        else if ("cached" in data) return this.runs.set(...data.cached);
        else return end(JSON.parse(data.response) as Answer);
        if (performance.now() - reportedAt < REPORT_MS) return undefined;
        reportedAt = performance.now();
        return this.onActivity(activity);
      };
      worker.postMessage(request);
    });
  }
}
