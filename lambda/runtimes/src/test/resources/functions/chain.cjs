// Does what its event says, and remembers the order in which its calls end.
"use strict";

const { closeSync, openSync, write, writeSync } = require("node:fs");
const { setTimeout } = require("node:timers/promises");

/** @type {string[]} */
const history = [];

/** @type {(event: string, context: { awsRequestId: string }) => Promise<string>} */
exports.handler = async (event, context) => {
  const [word, text] = event.split(" ");
  const amount = Number(text);
  if (word === "history") return history.splice(0).join(",");
  if (word === "wait") await setTimeout(amount);
  history.push(event);
  if (word === "block") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, amount);
  if (word === "print") writeSync(1, `${event}\n`);
  // Like pino, it writes the second line only when the first one is written.
  if (word === "log") write(1, "first\n", () => write(1, `${event}\n`, () => {}));
  if (word === "redirect") {
    closeSync(1);
    openSync("/dev/null", "w");
  }
  if (word === "fail") throw new Error(event);
  if (word === "exit") process.exit(3);
  if (word === "kill") process.kill(process.pid, "SIGKILL");
  if (word === "id") return context.awsRequestId;
  return word === "long" ? "x".repeat(amount) : event;
};
