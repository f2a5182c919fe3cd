/** Runs the simulator in a Web Worker, so that the page stays responsive. */

import { code as compiledCode } from "./code";

export type Answer = Record<string, unknown> & {
  mistakes?: string;
  /** Whether the simulator has run out of memory, or failed otherwise. */
  has_crashed?: boolean;
};

/** The body of the worker. It is serialized, so it must not refer to anything outside itself. */
function work(): void {
  interface Exports {
    memory: WebAssembly.Memory;
    allocate(length: number): number;
    answer(question: number, length: number): number;
  }
  let exports: Exports | undefined;
  onmessage = async (event: MessageEvent<{ code?: WebAssembly.Module; question: string }>) => {
    const { code, question } = event.data;
    try {
      if (code) {
        const instance = await WebAssembly.instantiate(code, {});
        exports = instance.exports as unknown as Exports;
      }
      if (!exports) throw new Error("the simulator is not loaded");
      const bytes = new TextEncoder().encode(question);
      const pointer = exports.allocate(bytes.length);
      new Uint8Array(exports.memory.buffer, pointer, bytes.length).set(bytes);
      const answer = exports.answer(pointer, bytes.length) >>> 0;
      const length = new DataView(exports.memory.buffer).getUint32(answer, true);
      const text = new TextDecoder().decode(new Uint8Array(exports.memory.buffer, answer + 4, length));
      postMessage(text);
    } catch (error) {
      postMessage(JSON.stringify({ mistakes: `the simulator crashed: ${error}`, has_crashed: true }));
    }
  };
}

/** The error with which canceled requests resolve. */
export const STOPPED = "stopped";

/** The error that the simulator reports if a scenario reads a file. */
export const NO_FILES = "operation not supported on this platform";

export class Simulator {
  private worker: Worker | undefined;
  private stopped: (() => void) | undefined;
  private last: Promise<unknown> = Promise.resolve();
  private stopCount = 0;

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
    this.worker?.terminate();
    this.worker = undefined;
    this.stopped?.();
  }

  private async answer(question: Record<string, unknown>): Promise<Answer> {
    let code: WebAssembly.Module | undefined;
    if (!this.worker) {
      const asked = this.stopCount;
      code = await compiledCode();
      if (asked !== this.stopCount) return { mistakes: STOPPED };
      const address = URL.createObjectURL(new Blob([`(${work})()`], { type: "text/javascript" }));
      this.worker = new Worker(address);
      URL.revokeObjectURL(address);
    }
    const worker = this.worker;
    return new Promise((resolve) => {
      this.stopped = () => resolve({ mistakes: STOPPED });
      worker.onmessage = (event: MessageEvent<string>) => resolve(JSON.parse(event.data) as Answer);
      worker.onerror = (event) => resolve({ mistakes: `the simulator crashed: ${event.message}`, has_crashed: true });
      worker.postMessage({ code, question: JSON.stringify(question) });
    });
  }
}
