// A function that writes its result in parts, and then ends as its event says.
import { once } from "node:events";

const { awslambda } = /** @type {any} */ (globalThis);

export const handler = awslambda.streamifyResponse(
  /**
   * @param {{mebibytes?: number, end?: "fail" | "never"}} event
   * @param {import("node:stream").Writable} stream
   */
  async (event, stream) => {
    stream.write("one ");
    for (let i = 0; i < (event.mebibytes ?? 0); i++) {
      if (!stream.write(Buffer.alloc(1 << 20, "x"))) {
        await once(stream, "drain");
      }
    }
    if (event.end === "never") {
      await new Promise(() => setInterval(() => {}, 1000));
    }
    if (event.end === "fail") {
      throw new RangeError("half-way");
    }
    stream.end("two");
  },
);
