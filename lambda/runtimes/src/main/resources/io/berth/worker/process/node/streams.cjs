// Runs the handlers of awslambda.streamifyResponse.
"use strict";

const { Writable } = require("node:stream");
const { whenIdle } = require("./call.cjs");
const { post } = require("./connection.cjs");
const { contextOf } = require("./context.cjs");
const { runtimeError } = require("./errors.cjs");
const { logError } = require("./logging.cjs");

/** @typedef {import("./call.cjs").Call} Call */
/** @typedef {(error?: Error | null) => void} Done */

const NEVER_ENDED = "the stream was never ended: call its end(), or use pipeline()";

class ResponseStream extends Writable {
  #call;
  #contentType = "application/octet-stream";
  #isBegun = false;
  /** @type {((write: (data: unknown) => void) => void) | undefined} Lambda's name for this hook. */
  _onBeforeFirstWrite;

  /**
   * @param {Call} call
   * @param {number} [highWaterMark]
   */
  constructor(call, highWaterMark) {
    super({ highWaterMark });
    this.#call = call;
    // In Lambda, these work without their object, as in `source.on("end", stream.end)`.
    for (const name of ["write", "end", "destroy", "setContentType", "on", "once", "emit"]) {
      Object(this)[name] = Object(this)[name].bind(this);
    }
  }

  /** @param {string} type */
  setContentType(type) {
    if (this.#isBegun) {
      throw runtimeError("InvalidStreamingOperation", "Cannot set content-type, too late.");
    }
    if (/[^ -~]/.test(type)) require("node:http").validateHeaderValue("Content-Type", type);
    this.#contentType = type;
  }

  #begin() {
    if (this.#isBegun) return;
    this.#isBegun = true;
    this._onBeforeFirstWrite?.((data) => super.write(data));
  }

  /**
   * @param {any} data is written as JSON unless it is text or bytes.
   * @param {any[]} more
   */
  write(data, ...more) {
    const isRaw = typeof data === "string" || data instanceof Uint8Array || data === null;
    const chunk = isRaw ? data : JSON.stringify(data);
    this.#begin();
    return super.write(chunk, ...more);
  }

  /** @param {any[]} last */
  end(...last) {
    this.#begin();
    return super.end(...last);
  }

  /**
   * @param {Buffer} data
   * @param {string} _encoding
   * @param {Done} done
   */
  _write(data, _encoding, done) {
    const call = this.#call;
    if (call.isAnswered || data.length === 0) return done();
    const { socket } = call.loop.connectionFor(call);
    socket.cork();
    socket.write(`${this.#head()}${data.length.toString(16)}\r\n`);
    socket.write(Buffer.from(data)); // after done() the handler may fill its buffer again
    const hasRoom = socket.write("\r\n");
    socket.uncork();
    if (hasRoom) done();
    else socket.once("drain", done);
  }

  /** @param {Done} done */
  _final(done) {
    if (!this.#call.isAnswered) this.#call.answer(`${this.#head()}0\r\n\r\n`);
    done();
  }

  /** Returns the head of the request, unless it has been sent. */
  #head() {
    if (this.#call.isStreaming) return "";
    this.#call.isStreaming = true;
    return (
      post(`invocation/${this.#call.id}/response`, this.#contentType) +
      "Lambda-Runtime-Function-Response-Mode: streaming\r\nTransfer-Encoding: chunked\r\n\r\n"
    );
  }
}

/**
 * Returns the function that runs a call. The caller's result ends with the stream, and the next
 * call is taken when the handler has finished too.
 * @param {Function} handler
 * @param {number} [highWaterMark]
 * @returns {(call: Call) => Promise<void>}
 */
const streamed = (handler, highWaterMark) => async (call) => {
  const stream = new ResponseStream(call, highWaterMark);
  /** @type {unknown} */
  let reported = stream;
  /** @param {unknown} thrown */
  const report = (thrown) => {
    if (thrown !== reported) logError("Invoke Error", thrown);
    reported = thrown;
    call.answer(call.failure(thrown));
  };
  const closed = new Promise((resolve) => stream.on("close", resolve));
  stream.on("error", report).on("close", () => {
    if (!call.isAnswered) report(runtimeError("TruncatedResponse", NEVER_ENDED));
  });
  whenIdle(() => {
    if (stream.writableEnded || call.isAnswered) return call.release();
    stream.destroy(); // a source that was piped into it may have broken off
    setImmediate(() => {}); // so that Node becomes idle once more
  });
  try {
    const returned = handler(call.event(), stream, contextOf(call));
    if (typeof returned?.then === "function" && (await returned) !== undefined) {
      console.warn("Streaming handlers ignore return values.");
    }
    await closed;
  } catch (thrown) {
    // What was written before the failure still counts, and so does the end of the stream.
    if (stream.writableEnded) await closed;
    report(thrown);
  }
  call.release();
};

module.exports = { streamed };
