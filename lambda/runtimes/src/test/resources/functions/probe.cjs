// Does what its event says, as the probes in the other languages do.
"use strict";

const { once } = require("node:events");

const { env } = process;

/** @type {((value: unknown) => void) | undefined} */
let meeting;

/** @type {(event: unknown, context: any) => Promise<unknown>} */
exports.handler = async (event, context) => {
  if (event === "throw") throw new RangeError("as asked");
  if (event === "print") console.log("grüße");
  if (event === "exit") process.exit(3);
  if (event === "hang") await new Promise(() => setInterval(() => {}, 1000));
  if (event === "meet") await (meeting ? meeting(0) : new Promise((met) => (meeting = met)));
  if (event === "trace") return process.env._X_AMZN_TRACE_ID;
  if (event === "traces") {
    const ofChild = require("node:child_process").execSync("printf %s $_X_AMZN_TRACE_ID");
    return `${env._X_AMZN_TRACE_ID} ${ofChild} ${Object.hasOwn(env, "_X_AMZN_TRACE_ID")}`;
  }
  if (event === "retrace") process.env._X_AMZN_TRACE_ID = "own";
  if (event === "large") return "x".repeat(7_000_000);
  if (event === "unsettled") await new Promise(() => {});
  if (event === "reject") await new Promise(() => Promise.reject(new Error("unheard")));
  if (event !== "context") return event;
  return [
    context.awsRequestId,
    context.functionName,
    context.functionVersion,
    context.invokedFunctionArn,
    context.clientContext.custom.city,
    process.env.COLOUR,
    context.getRemainingTimeInMillis() > 0 ? "early" : "late",
  ].join(" ");
};

exports.streaming = Object(globalThis).awslambda.streamifyResponse(
  /** @type {(event: unknown, stream: import("node:stream").Writable) => Promise<void>} */
  async (event, stream) => {
    if (event !== "stream" && event !== "break") return void stream.end(JSON.stringify(event));
    for (let i = 0; i < 320; i++) {
      if (!stream.write(Buffer.alloc(65536))) await once(stream, "drain");
      if (event === "break") throw new RangeError("as asked");
    }
    stream.end();
  },
);

/** @type {(event: unknown, context: any, callback: Function) => void} */
exports.callback = (event, context, callback) => {
  if (event === "silent") return;
  if (event === "print") setTimeout(() => console.log("afterwards"), 1);
  if (event === "hasty") {
    context.callbackWaitsForEmptyEventLoop = false;
    setInterval(() => {}, 1000);
  }
  callback(event === "throw" ? "as asked" : null, event);
};
