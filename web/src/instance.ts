/** Starts the simulator's WebAssembly, and passes requests to it. */

/** The runs of earlier requests, by their keys. */
export type Runs = Map<string, Uint8Array>;

/** What `web/simulator/src/page.rs` asks of the page. */
export interface Host {
  runs: Runs;
  onCached(key: string, bytes: Uint8Array): void;
  onRun(): void;
  onStage(text: string): void;
}

interface Exports {
  memory: WebAssembly.Memory;
  allocate(length: number): number;
  answer(question: number, length: number): number;
  release(response: number, length: number): void;
}

/** Returns a function from a JSON request to its response. A worker gets its source, so it must not refer to anything outside itself. */
export async function started(code: WebAssembly.Module, host: Host): Promise<(question: string) => string> {
  const bytesAt = (pointer: number, length: number) => new Uint8Array(exports.memory.buffer, pointer >>> 0, length);
  const textAt = (pointer: number, length: number) => new TextDecoder().decode(bytesAt(pointer, length));
  const keyAt = (pointer: number) => String.fromCharCode(...bytesAt(pointer, 32));
  const page = {
    cached_length: (key: number) => host.runs.get(keyAt(key))?.length ?? 0,
    read_cached(key: number, target: number) {
      const bytes = host.runs.get(keyAt(key)) ?? [];
      bytesAt(target, bytes.length).set(bytes);
    },
    cache(key: number, pointer: number, length: number) {
      const bytes = bytesAt(pointer, length).slice();
      host.runs.set(keyAt(key), bytes);
      host.onCached(keyAt(key), bytes);
    },
    on_run: () => host.onRun(),
    on_stage: (pointer: number, length: number) => host.onStage(textAt(pointer, length)),
  };
  const exports = (await WebAssembly.instantiate(code, { page })).exports as unknown as Exports;
  return (question) => {
    const bytes = new TextEncoder().encode(question);
    const pointer = exports.allocate(bytes.length);
    bytesAt(pointer, bytes.length).set(bytes);
    const response = exports.answer(pointer, bytes.length) >>> 0;
    const length = new DataView(exports.memory.buffer).getUint32(response, true);
    const text = textAt(response + 4, length);
    exports.release(response, length);
    return text;
  };
}
