// The two ways to take calls from the worker: one at a time, or several at once.
"use strict";

const { CallsAhead } = require("./ahead.cjs");
const { Call } = require("./call.cjs");
const { Connection, NEXT, SHORT } = require("./connection.cjs");
const { enter } = require("./context.cjs");
const { callsAtOnce } = require("./settings.cjs");

/** @typedef {(call: Call) => void} Run */
/** @typedef {(thrown: unknown, exit: () => void) => void} Abort Ends the process on an error. */

const { setImmediate } = globalThis;
const LONGEST_BATCH_MS = 1;
const RESOLVED = Promise.resolve();

/**
 * As in Lambda, a handler starts in a promise job, with an asynchronous context of its own.
 * @param {Run} run
 * @param {Call} call
 */
const start = (run, call) => void RESOLVED.then(() => enter(call, () => run(call)));

/** @type {(run: Run, isStreaming: boolean) => Abort} */
function serveOne(run, isStreaming) {
  /** @type {Call | undefined} */
  let call;
  let isAborted = false;
  /** @param {import("./connection.cjs").Answer | undefined} next */
  const begin = (next) => {
    if (!next) return;
    worker.socket.unref(); // so that Node says when the handler has left nothing to do
    start(run, (call = new Call(next, loop)));
  };
  const isFree = () => call?.isReleased && !isAborted;
  const worker = new Connection((next) => {
    if (!ahead.add(next)) begin(next);
    else if (isFree() && !worker.batch) begin(ahead.next("", ""));
  });
  const ahead = new CallsAhead(worker);
  worker.sendBatch = (batch) => {
    if (isFree()) begin(ahead.next(batch, batch === NEXT ? "" : (call?.json ?? "")));
    else worker.send(batch);
  };
  /** @type {import("./call.cjs").Loop} */
  const loop = {
    answer: (_call, request) => void (isAborted || worker.sendSoon(request)),
    release: () => {
      if (!isAborted) worker.sendSoon(NEXT);
      worker.socket.ref();
    },
    connectionFor: () => worker,
  };
  process.on("exit", () => worker.batch && worker.sendLast("", worker.batch !== NEXT));
  worker.socket.write(`${NEXT.slice(0, -2)}${isStreaming ? "" : ahead.offer()}\r\n`);

  return (thrown, exit) => {
    isAborted = true;
    worker.onAccepted = exit;
    if (!call) return exit();
    const isAsking = call.isReleased && !worker.batch;
    if (worker.sendLast(call.failure(thrown), !isAsking)) exit();
  };
}

/** @type {(run: Run) => Abort} */
function serveSeveral(run) {
  /** @type {Connection[]} For streams and long results, which must not hold up other calls. */
  const spare = [];
  /** @type {WeakMap<Call, Promise<void>>} Settles when the worker has read the whole result. */
  const accepted = new WeakMap();
  let batchSince = 0;

  /** @param {string} request */
  const send = (request) => {
    if (!worker.batch) batchSince = Date.now();
    worker.sendSoon(request);
  };
  /** @type {import("./call.cjs").Loop} */
  const loop = {
    answer: (call, request) => {
      if (!call.own && request.length <= SHORT) return send(request);
      const own = loop.connectionFor(call);
      accepted.set(call, new Promise((resolve) => (own.onAccepted = resolve)));
      own.socket.write(request);
    },
    release: (call) => {
      const { own } = call;
      if (own) return void accepted.get(call)?.then(() => (spare.push(own), send(NEXT)));
      send(NEXT);
      if (Date.now() - batchSince > LONGEST_BATCH_MS) worker.flush();
    },
    connectionFor: (call) => (call.own ??= spare.pop() ?? new Connection()),
  };
  // Each call has a task of its own, so one that does not wait ends before the next one begins.
  const worker = new Connection((next) => setImmediate(start, run, new Call(next, loop)));
  process.on("exit", () => worker.flush());
  worker.socket.write(NEXT.repeat(callsAtOnce));

  return (_thrown, exit) => exit();
}

module.exports = { serveOne, serveSeveral };
