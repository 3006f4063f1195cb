// A client of the Runtime API. It reads only as much HTTP as the worker writes, on a plain socket,
// so that a result and the request for the next call are one write.
"use strict";

const { readSync, writeSync } = require("node:fs"); // before the function can replace them
const net = require("node:net");

/** @typedef {{head: string, body: string}} Answer */

const { setImmediate } = globalThis;
const ADDRESS = String(process.env.AWS_LAMBDA_RUNTIME_API).split(":");
const NEXT = "GET /2018-06-01/runtime/invocation/next HTTP/1.1\r\nHost: berth\r\n\r\n";
/** The usual answer to a result, which need not be parsed. */
const ACCEPTED =
  'HTTP/1.1 202 Accepted\r\nContent-Type: application/json\r\nContent-Length: 15\r\n\r\n{"status":"OK"}';
/** Characters of a result that the worker takes whole, however slow its caller is. */
const SHORT = 20_000;
/** All connections read into it, which is faster than their streams. */
const INPUT = Buffer.allocUnsafeSlow(262_144);
/** Bytes that are searched for heads at a time. A head is shorter. */
const SEARCHED = 65_536;

class Connection {
  /** @param {(answer: Answer) => void} [onEvent] */
  constructor(onEvent) {
    this.onEvent = onEvent;
    /** Called for the answer to each post. */
    this.onAccepted = () => {};
    /** Is replaced if a result may take another way. */
    this.sendBatch = (/** @type {string} */ batch) => this.send(batch);
    /** Whether output has been left to the stream, so that an exit could lose it. */
    this.hasQueued = false;
    this.batch = "";
    const [host, port] = ADDRESS;
    const onread = {
      buffer: INPUT,
      callback: (/** @type {number} */ length) => (this.onRead(length), true),
    };
    this.socket = net.connect({ host, port: Number(port), noDelay: true, onread });
    /** @type {Buffer[]} */
    this.unread = [];
    this.missing = 0;
    this.descriptor = -1;
    this.socket.on("connect", () => (this.descriptor = Object(this.socket)._handle?.fd ?? -1));
    this.socket.on("error", () => process.exit(1));
    this.socket.on("end", () => process.exit(0));
  }

  /**
   * Sends requests with all others of this turn of the event loop. By then Node has reported the
   * promises that were rejected in vain, so a process that is about to end asks for no call.
   * @param {string} requests
   */
  sendSoon(requests) {
    if (!this.batch) setImmediate(this.flush);
    this.batch += requests;
  }

  flush = () => {
    const { batch } = this;
    this.batch = "";
    if (batch) this.sendBatch(batch);
  };

  /**
   * Sends the batch without its request for a call, and then the last requests of the process. If
   * it can, it blocks until the worker has them, so that no more of the function's code runs.
   * @param {string} requests
   * @param {boolean} isAnswered false if an open request for a call holds up all answers.
   * @returns {boolean} false if they have to wait behind earlier output.
   */
  sendLast(requests, isAnswered) {
    const { batch, socket, descriptor } = this;
    const last = (batch.endsWith(NEXT) ? batch.slice(0, -NEXT.length) : batch) + requests;
    this.batch = "";
    if (socket.writableLength > 0) {
      socket.ref().write(last);
      return false;
    }
    try {
      Object(socket)._handle.setBlocking(true);
      writeSync(descriptor, last);
      if (last && isAnswered) readSync(descriptor, INPUT);
    } catch {
      // The worker has gone.
    }
    return true;
  }

  /**
   * Writes past the socket's stream where it can, as the stream costs more than the rest of a call.
   * @param {string} requests
   */
  send(requests) {
    const { socket } = this;
    if (this.descriptor < 0 || requests.length > SHORT || socket.writableLength > 0) {
      this.hasQueued = true;
      return void socket.write(requests);
    }
    let written = 0;
    try {
      written = writeSync(this.descriptor, requests);
    } catch {
      // The stream waits until the socket has room, or reports the error.
    }
    if (written < Buffer.byteLength(requests)) {
      this.hasQueued = true;
      socket.write(Buffer.from(requests).subarray(written));
    }
  }

  /** @param {number} length of what has been read into INPUT. */
  onRead(length) {
    if (this.unread.length === 0) return this.receive(INPUT, length);
    this.unread.push(Buffer.from(INPUT.subarray(0, length)));
    this.missing -= length;
    if (this.missing > 0) return;
    const data = Buffer.concat(this.unread.splice(0));
    this.receive(data, data.length);
  }

  /**
   * @param {Buffer} data begins with an answer, and is valid until this returns.
   * @param {number} length
   * @returns {void}
   */
  receive(data, length) {
    // One character for each byte. Strings are searched without a call into Node's native code.
    const text = data.toString("latin1", 0, Math.min(length, SEARCHED));
    let start = 0;
    for (; text.startsWith(ACCEPTED, start); start += ACCEPTED.length) this.onAccepted();
    for (let blank; start < text.length && (blank = text.indexOf("\r\n\r\n", start)) >= 0;) {
      const head = text.slice(start, blank + 2);
      const end = blank + 4 + Number(header(head, "\nContent-Length: "));
      this.missing = end - length;
      if (this.missing > 0) break;
      if (!head.startsWith("HTTP/1.1 200")) this.onAccepted();
      else this.onEvent?.({ head, body: data.toString("utf8", blank + 4, end) });
      start = end;
    }
    if (start === length) return;
    const rest = data.subarray(start, length);
    if (start > 0 && text.length < length) this.receive(rest, rest.length);
    else this.unread.push(Buffer.from(rest));
  }
}

/** @type {(head: string, start: string) => string} The start is a line feed, a name and ": ". */
const header = (head, start) => {
  const at = head.indexOf(start);
  return at < 0 ? "" : head.slice(at + start.length, head.indexOf("\r", at));
};

/** @type {(route: string, type: string) => string} */
const post = (route, type) =>
  `POST /2018-06-01/runtime/${route} HTTP/1.1\r\nHost: berth\r\nContent-Type: ${type}\r\n`;

/** @type {(route: string, json: string) => string} */
const whole = (route, json) =>
  `${post(route, "application/json")}Content-Length: ${Buffer.byteLength(json)}\r\n\r\n${json}`;

module.exports = { Connection, NEXT, SHORT, header, post, whole };
