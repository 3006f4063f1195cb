// Runs a Node handler against the Runtime API of a Berth worker, as AWS's runtime clients would.
// docs/lambda/develop/nodejs.md lists the intended differences.
"use strict";

const { buffered } = require("./call.cjs");
const { Connection, whole } = require("./connection.cjs");
const { store } = require("./context.cjs");
const { describe, runtimeError } = require("./errors.cjs");
const { load } = require("./handlers.cjs");
const { logError, patchConsole } = require("./logging.cjs");
const { serveOne, serveSeveral } = require("./loops.cjs");
const { isClient4, isConcurrent } = require("./settings.cjs");

// Wrappers copy these marks from a handler, so they have Lambda's names.
const STREAMS = Symbol.for("aws.lambda.runtime.handler.streaming");
const HIGH_WATER_MARK = Symbol.for("aws.lambda.runtime.handler.streaming.highWaterMark");

const { setImmediate } = globalThis;
let isCrashing = false;

/** @type {import("./loops.cjs").Abort} */
let abort = (thrown, exit) => {
  const worker = new Connection();
  worker.onAccepted = exit;
  worker.socket.write(whole("init/error", JSON.stringify(describe(thrown))));
};

/**
 * Reports an error that the function did not handle, and ends the process.
 * @param {string} title
 * @param {unknown} thrown
 * @param {number} status the exit status of client 3.
 */
function crash(title, thrown, status) {
  logError(title, thrown);
  if (isCrashing) return;
  isCrashing = true;
  abort(thrown, () => process.exit(isClient4 ? 1 : status));
}

/** @type {(reason: unknown, promise: Promise<unknown>) => void} */
function onUnhandledRejection(reason, promise) {
  let error;
  try {
    error = runtimeError("UnhandledPromiseRejection", reason);
  } catch {
    error = runtimeError("UnhandledPromiseRejection", "a value that cannot be printed");
  }
  crash("Unhandled Promise Rejection", Object.assign(error, { reason, promise }), 128);
}

class HttpResponseStream {
  /**
   * The metadata is sent with the first write, so until then a later call can replace it.
   * @param {any} stream
   * @param {unknown} metadata
   */
  static from(stream, metadata) {
    stream.setContentType("application/vnd.awslambda.http-integration-response");
    const json = JSON.stringify(metadata);
    stream._onBeforeFirstWrite = (/** @type {(data: unknown) => void} */ write) =>
      write(json + "\0".repeat(8));
    return stream;
  }
}

/** @type {(handler: any, options?: {highWaterMark?: unknown}) => Function} */
function streamifyResponse(handler, options) {
  handler[STREAMS] = "response";
  if (typeof options?.highWaterMark === "number") {
    handler[HIGH_WATER_MARK] = Math.trunc(options.highWaterMark);
  }
  return handler;
}

/** @param {any} handler */
function serve(handler) {
  const run = handler[STREAMS]
    ? require("./streams.cjs").streamed(handler, parseInt(handler[HIGH_WATER_MARK]) || undefined)
    : buffered(handler);
  // By then Node has reported the promises that were rejected while the code was loaded.
  setImmediate(() => {
    if (isCrashing) return;
    abort = isConcurrent ? serveSeveral(run) : serveOne(run, Boolean(handler[STREAMS]));
  });
}

/** @param {unknown} thrown */
function onLoadFailure(thrown) {
  if (isClient4) return crash("Init Error", thrown, 1);
  process.nextTick(() => {
    throw thrown; // Agents that listen for uncaught exceptions report it too.
  });
}

/** @param {import("./handlers.cjs").Import} importUrl */
function start(importUrl) {
  patchConsole();
  if (!["1", "true"].includes(process.env.AWS_LAMBDA_NODEJS_NO_GLOBAL_AWSLAMBDA ?? "")) {
    Object.assign((Object(globalThis).awslambda ??= {}), {
      InvokeStore: store,
      streamifyResponse,
      HttpResponseStream,
    });
  }
  // Lambda has no main module. Libraries would take its directory for the application's.
  process.mainModule = undefined;
  process.on("uncaughtException", (thrown) => crash("Uncaught Exception", thrown, 129));
  process.on("unhandledRejection", onUnhandledRejection);

  load(String(process.env._HANDLER), importUrl).then(serve, onLoadFailure);
}

module.exports = { start };
