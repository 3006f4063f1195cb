// One call, and the ways in which a handler that does not stream can end it.
"use strict";

const { header, whole } = require("./connection.cjs");
const { contextOf } = require("./context.cjs");
const { describe, runtimeError } = require("./errors.cjs");
const { logError } = require("./logging.cjs");
const { isClient4, isConcurrent } = require("./settings.cjs");

/**
 * @typedef {object} Loop Takes calls from the worker.
 * @property {(call: Call, request: string) => void} answer sends the result, or its last part.
 * @property {(call: Call) => void} release asks for the next call.
 * @property {(call: Call) => import("./connection.cjs").Connection} connectionFor for a stream.
 */

/** Holds the function to call when Node has nothing left to do. Agents wrap or replace it. */
const ON_IDLE = Symbol.for("aws.lambda.beforeExit");
const NEVER_SETTLED = "the handler's promise never settled";
const nothing = () => {};

/** @type {string | undefined} Read from the first call, because a sandbox serves only one ID. */
let tenantId;

/** @param {() => void} listener is never called among concurrent calls. */
function whenIdle(listener) {
  if (!isConcurrent) Object(globalThis)[ON_IDLE] = listener;
}

class Call {
  isAnswered = false;
  isReleased = false;
  /** The result, if the call has succeeded without a stream. */
  json = "";
  /** Whether the head of a streamed result has been sent, and its end has not. */
  isStreaming = false;
  /** @type {import("./connection.cjs").Connection | undefined} Not shared with other calls. */
  own;

  /**
   * @param {import("./connection.cjs").Answer} next
   * @param {Loop} loop
   */
  constructor({ head, body }, loop) {
    this.head = head;
    this.body = body;
    this.loop = loop;
    this.id = header(head, "\nLambda-Runtime-Aws-Request-Id: ");
    this.traceId = header(head, "\nLambda-Runtime-Trace-Id: ");
    // The calls with which a spare sandbox rehearses have no head.
    if (head) tenantId ??= header(head, "\nLambda-Runtime-Aws-Tenant-Id: ");
    this.tenantId = tenantId || undefined;
  }

  event() {
    try {
      return JSON.parse(this.body.trimStart());
    } catch (problem) {
      throw runtimeError("UnmarshalError", `Unable to unmarshal input: ${problem}`);
    }
  }

  /** @param {string} request is dropped if the call has its answer. */
  answer(request) {
    if (this.isAnswered) return;
    this.isAnswered = true;
    this.isStreaming = false;
    this.loop.answer(this, request);
  }

  release() {
    if (this.isReleased) return;
    this.isReleased = true;
    whenIdle(nothing);
    this.loop.release(this);
  }

  /** @param {unknown} result throws, and leaves the call open, if it is not JSON. */
  succeed(result) {
    let json;
    try {
      json = JSON.stringify(result) ?? "null";
    } catch {
      const message = "Unable to stringify response body";
      throw isClient4 ? runtimeError("JSONStringifyError", message) : new Error(message);
    }
    if (!this.isAnswered) this.json = json;
    this.answer(whole(`invocation/${this.id}/response`, json));
    this.release();
  }

  /** @param {unknown} thrown */
  fail(thrown) {
    logError("Invoke Error", thrown);
    this.answer(this.failure(thrown));
    this.release();
  }

  /**
   * Returns the request that reports a failure, or the trailers that end a stream with it.
   * @param {unknown} thrown
   */
  failure(thrown) {
    const error = describe(thrown);
    const json = JSON.stringify(error);
    if (!this.isStreaming) return whole(`invocation/${this.id}/error`, json);
    const type = String(error.errorType).replace(/[^ -~]/g, "?");
    return (
      `0\r\nLambda-Runtime-Function-Error-Type: ${type}\r\n` +
      `Lambda-Runtime-Function-Error-Body: ${Buffer.from(json).toString("base64")}\r\n\r\n`
    );
  }
}

/**
 * Returns the function that runs a call. The first of the callback, the context's methods and the
 * returned promise ends the call.
 * @param {Function} handler
 * @returns {(call: Call) => void}
 */
function buffered(handler) {
  const isAsync = handler.constructor?.name === "AsyncFunction";
  /** @type {typeof import("./returns.cjs") | undefined} */
  let returns;

  return (call) => {
    /** Whether the callback's result awaits an empty loop. */
    let isWaiting = false;
    /** @type {(error?: unknown, result?: unknown) => void} */
    const done = (error, result) => {
      if (call.isAnswered || isWaiting) return;
      if (error === undefined || error === null) call.succeed(result);
      else call.fail(error);
    };
    /** @param {unknown} result */
    const succeed = (result) => done(null, result);
    /** @param {unknown} error */
    const fail = (error) => {
      if (!isClient4) done(error ?? "handled");
      else if (!call.isAnswered && !isWaiting) call.fail(error);
    };
    /** @param {unknown} result */
    const resolve = (result) => {
      try {
        succeed(result);
      } catch (thrown) {
        call.fail(thrown);
      }
    };
    /** @type {Record<string, unknown>} */
    let context;
    const waits = () =>
      context.callbackWaitsForEmptyEventLoop || !("callbackWaitsForEmptyEventLoop" in context);
    /** @type {typeof done} */
    const callback = (error, result) => {
      if (call.isAnswered || isWaiting) return;
      if (error !== undefined && error !== null) call.fail(error);
      else if (isConcurrent || !waits()) succeed(result);
      else {
        isWaiting = true;
        whenIdle(() => call.succeed(result));
      }
    };

    /** @type {unknown} */
    let fallback = null;
    let mustSettle = isAsync;
    whenIdle(() => {
      if (mustSettle) fail(runtimeError("NodeJsExit", NEVER_SETTLED));
      else resolve(fallback);
    });
    try {
      context = contextOf(call, { succeed, fail, done });
      const returned = handler(call.event(), context, callback);
      if (typeof returned?.then === "function") {
        mustSettle ||= isClient4;
        returned.then(resolve, fail);
      } else if (!call.isAnswered && !isWaiting) {
        const meaning = (returns ??= require("./returns.cjs")).interpret(handler, returned);
        fallback = meaning.result;
        if (meaning.isFinal) resolve(fallback);
      }
    } catch (thrown) {
      fail(thrown);
    }
  };
}

Object(globalThis)[ON_IDLE] = nothing;
process.on("beforeExit", () => Object(globalThis)[ON_IDLE]());

module.exports = { Call, buffered, whenIdle };
