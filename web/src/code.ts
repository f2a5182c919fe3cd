/** Unpacks and compiles the simulator's WebAssembly, once for all workers. */

import xz from "xz-decompress";
import { fromBase85 } from "./base85";

/** `simulator.js` defines it. */
declare const CEILING_SIMULATOR: string;

/** The page handles its events after each piece of this many characters. */
const PIECE_LENGTH = 200_000;

let compiled: Promise<WebAssembly.Module> | undefined;

/** A number that tells simulators apart, also within one version. */
export function buildId(): number {
  return CEILING_SIMULATOR.length;
}

export function code(): Promise<WebAssembly.Module> {
  compiled ??= new Response(new xz.XzReadableStream(pieces())).arrayBuffer().then((bytes) => WebAssembly.compile(bytes));
  return compiled;
}

function pieces(): ReadableStream<Uint8Array> {
  let start = 0;
  return new ReadableStream({
    async pull(controller) {
      await new Promise((resolve) => setTimeout(resolve));
      controller.enqueue(fromBase85(CEILING_SIMULATOR.slice(start, start + PIECE_LENGTH)));
      start += PIECE_LENGTH;
      if (start >= CEILING_SIMULATOR.length) controller.close();
    },
  });
}
