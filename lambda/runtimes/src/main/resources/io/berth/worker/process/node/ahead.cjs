// Takes the calls that the worker sends ahead (rule 65). The worker reads its clock and then looks
// for a call's mark, so the mark must be written before the clock is read.
"use strict";

const { fstatSync, openSync, writeSync } = require("node:fs"); // before the function can replace them
const { header } = require("./connection.cjs");

/** @typedef {import("./connection.cjs").Answer} Answer */

const { hrtime } = process;
const HEADER = "\nBerth-Ahead: ";
/** Characters of a result that fit into a mark, which a pipe must take in one piece. */
const LONGEST_RESULT = 1_300;
/** Only a request wakes the worker, so results go into marks for at most this long after one. */
const LONGEST_QUIET_US = 250;

const nowUs = () => {
  const time = hrtime();
  return time[0] * 1e6 + Math.ceil(time[1] / 1e3);
};

class CallsAhead {
  /** @type {Answer[]} */
  #waiting = [];
  /** The worker's pipe, under a descriptor that the function does not know. */
  #output = -1;
  /** After one call is dropped, so are all others until a call that was asked for. */
  #isDropping = false;
  #quietUntilUs = 0;

  /** @param {import("./connection.cjs").Connection} worker */
  constructor(worker) {
    this.worker = worker;
  }

  /** Returns the header that offers to take calls ahead, or nothing if their marks could be lost. */
  offer() {
    try {
      this.#output = openSync("/proc/self/fd/1", "a");
      return fstatSync(this.#output).isFIFO() ? `Berth-Clock: ${nowUs() - 1}\r\n` : "";
    } catch {
      return "";
    }
  }

  /**
   * Keeps a call if it was sent ahead, and returns whether it was.
   * @param {Answer} next
   */
  add(next) {
    const isAhead = next.head.includes(HEADER);
    if (!isAhead) this.#isDropping = this.worker.hasQueued = false;
    else if (!this.#isDropping) this.#waiting.push(next);
    return isAhead;
  }

  /**
   * Sends the end of the previous call, if that is still to be done, and returns the call to begin.
   * @param {string} requests the result and the request for the next call.
   * @param {string} json the same result, or nothing if it is an error.
   * @returns {Answer | undefined}
   */
  next(requests, json) {
    const next = this.#waiting.shift();
    const isMarked = next && json && json.length <= LONGEST_RESULT && nowUs() < this.#quietUntilUs;
    if (requests && !isMarked) this.worker.send(requests);
    if (!next) return undefined;
    const terms = header(next.head, HEADER);
    const key = terms.slice(0, terms.indexOf(" "));
    const rest = isMarked ? `${Buffer.byteLength(json)}\n${json}` : "0\n";
    if (!this.worker.hasQueued && this.#write(`\0\x1e${key} ${rest}`)) {
      const beginUs = nowUs();
      if (!isMarked) this.#quietUntilUs = beginUs + LONGEST_QUIET_US;
      if (beginUs < Number(terms.slice(key.length))) return next;
    } else if (isMarked) {
      this.worker.send(requests);
    }
    this.#isDropping = true;
    this.#waiting.length = 0;
    this.worker.send(`POST /berth/dropped HTTP/1.1\r\nContent-Length: ${key.length}\r\n\r\n${key}`);
    return undefined;
  }

  /** @param {string} mark */
  #write(mark) {
    try {
      writeSync(this.#output, mark);
      return true;
    } catch {
      return false;
    }
  }
}

module.exports = { CallsAhead };
