// Waits for a function in a spare sandbox. The worker's class Handover describes the exchange.
"use strict";

const { writeSync } = require("node:fs");
const Module = require("node:module");
const net = require("node:net");
const { format } = require("node:util");

/**
 * Leaves the process as if it had just started with this environment.
 * @param {string[]} entries
 */
function become(entries) {
  const { env, uptime } = process;
  const surplus = new Set(Object.keys(env));
  for (const entry of entries) {
    const at = entry.indexOf("=");
    const name = entry.slice(0, at);
    const value = entry.slice(at + 1);
    // Node looks up the time zone again whenever TZ is assigned.
    if (!surplus.delete(name) || env[name] !== value) env[name] = value;
  }
  for (const name of surplus) delete env[name];
  process.chdir(String(env.LAMBDA_TASK_ROOT));
  Object(Module)._initPaths(); // reads NODE_PATH and HOME
  // Monitoring agents report the uptime as the duration of the initialisation.
  const waited = uptime();
  process.uptime = () => uptime() - waited;
}

/**
 * Loads a handler and runs a call, because Node loads and compiles code at its first use. The
 * bootstrap's files run again for the function, so this undoes what they did to the process.
 * @param {import("./handlers.cjs").Import} importUrl
 */
async function rehearse(importUrl) {
  const globals = Object.getOwnPropertySymbols(globalThis);
  require("./main.cjs");
  const { Call, buffered } = require("./call.cjs");
  for (const file of ["echo-module", "echo-script"]) {
    const handler = await require("./handlers.cjs").load(`${__dirname}/${file}.handler`, importUrl);
    await new Promise((release) => {
      const call = new Call({ head: "", body: "{}" }, Object({ answer: () => {}, release }));
      require("./context.cjs").enter(call, () => buffered(handler)(call));
    });
  }
  format(new Date().toISOString(), {});
  process.removeAllListeners("beforeExit");
  for (const symbol of Object.getOwnPropertySymbols(globalThis)) {
    if (!globals.includes(symbol)) delete Object(globalThis)[symbol];
  }
  delete Object(Module)._cache[`${__dirname}/echo-script.cjs`];
}

/**
 * @param {import("./handlers.cjs").Import} importUrl
 * @param {() => void} start runs the function.
 */
async function awaitFunction(importUrl, start) {
  await rehearse(importUrl);
  // Web frameworks and the AWS SDK need them, and they take Node 22 about 25 ms to load.
  for (const name of ["node:crypto", "node:http"]) require(name);
  // Closing a socket would open them, which makes their pipe non-blocking for child processes too.
  for (const stream of [process.stdout, process.stderr]) Object(stream)._handle?.setBlocking(true);
  const [host, port] = String(process.env.AWS_LAMBDA_RUNTIME_API).split(":");
  const buffer = Buffer.allocUnsafeSlow(65_536);
  let received = Buffer.alloc(0);
  /** @param {number} length */
  const callback = (length) => {
    received = Buffer.concat([received, buffer.subarray(0, length)]);
    const text = received.toString();
    if (text.endsWith("\0\0")) {
      become(text.slice(0, -2).split("\0"));
      writeSync(Object(worker)._handle.fd, "\0");
      worker.destroy().on("close", start);
    }
    return true;
  };
  const onread = { buffer, callback };
  const worker = net.connect({ host, port: Number(port), noDelay: true, onread });
  worker.write("\0");
}

module.exports = { awaitFunction };
