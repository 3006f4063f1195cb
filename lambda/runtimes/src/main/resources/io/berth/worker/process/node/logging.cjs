// Makes the console write Lambda's log lines, as text or as JSON.
"use strict";

const fs = require("node:fs");
const { format } = require("node:util");
const { currentTenantId, requestId } = require("./context.cjs");
const { asError, detail } = require("./errors.cjs");
const { isClient4, isConcurrent } = require("./settings.cjs");

const LEVELS = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
const isJson = process.env.AWS_LAMBDA_LOG_FORMAT?.toUpperCase() === "JSON";

/** @type {(level: string, parts: unknown[]) => string} */
function textLine(level, parts) {
  const id = requestId();
  const text = format(...parts);
  // Among concurrent calls, the worker finds the call of a line by the ID in it.
  const lines = isConcurrent && id !== "-" ? text.split("\n").join(`\n${id}\t`) : text;
  return `${new Date().toISOString()}\t${id}\t${level}\t${lines}`;
}

/** @param {Error} error */
const fieldsOf = (error) => ({
  errorType: error.constructor?.name ?? "UnknownError",
  errorMessage: error.message,
  stackTrace: typeof error.stack === "string" ? error.stack.split("\n") : error.stack,
});

/** @type {(level: string, parts: unknown[]) => string} */
function jsonLine(level, parts) {
  const timestamp = new Date().toISOString();
  const start = { timestamp, level, requestId: requestId(), tenantId: currentTenantId() };
  if (parts.length > 1) {
    const error = parts.slice(isClient4 ? 1 : 0).find((part) => part instanceof Error);
    const fields = error && fieldsOf(error);
    if (fields && !Array.isArray(fields.stackTrace)) fields.stackTrace = [];
    return JSON.stringify({ ...start, message: format(...parts), ...fields });
  }
  try {
    return JSON.stringify({ ...start, message: parts[0] }, (_key, value) =>
      value instanceof Error ? { ...fieldsOf(value), ...Object(value) } : value,
    );
  } catch {
    return JSON.stringify({ ...start, message: format(parts[0]) });
  }
}

/**
 * Node would keep in memory what a full pipe does not take, and print it after the call.
 * @param {"stdout" | "stderr"} name
 */
function makeBlocking(name) {
  const property = Object.getOwnPropertyDescriptor(process, name);
  /** @param {any} stream */
  const blocking = (stream) => (stream._handle?.setBlocking?.(true), stream);
  if (!property?.get) return void blocking(process[name]);
  // Opening a stream takes milliseconds, which a function that prints nothing can save.
  const get = () => blocking(Object.defineProperty(process, name, property)[name]);
  Object.defineProperty(process, name, { ...property, get });
}

/** Loggers such as pino write in the background, so their lines would appear in a later call. */
function makeWritesImmediate() {
  const { write, writeSync } = /** @type {any} */ (fs);
  /** @type {(fd: unknown, ...rest: any[]) => void} */
  const immediate = (fd, ...rest) => {
    const done = rest.at(-1);
    if ((fd !== 1 && fd !== 2) || typeof done !== "function") return write(fd, ...rest);
    try {
      const written = writeSync(fd, ...rest.slice(0, -1));
      // The logger holds its next lines until this callback, which must precede the call's result.
      queueMicrotask(() => done(null, written, rest[0]));
    } catch {
      write(fd, ...rest); // Node reports the error as usual.
    }
  };
  Object(fs).write = Object.defineProperties(immediate, Object.getOwnPropertyDescriptors(write));
}

function patchConsole() {
  makeWritesImmediate();
  makeBlocking("stdout");
  makeBlocking("stderr");
  const line = isJson ? jsonLine : textLine;
  const lowest = LEVELS.indexOf(String(process.env.AWS_LAMBDA_LOG_LEVEL).toUpperCase());
  LEVELS.forEach((level, rank) => {
    /** @type {(message?: unknown, ...more: unknown[]) => void} */
    const log = (message, ...more) =>
      void process.stdout.write(`${line(level, [message, ...more])}\n`);
    Object(console)[level.toLowerCase()] = rank < lowest ? () => {} : log;
  });
  console.log = console.info;
}

/**
 * Logs a failure through the console, which the function may have replaced.
 * @param {string} title such as "Invoke Error".
 * @param {unknown} thrown
 */
function logError(title, thrown) {
  try {
    if (isJson) console.error(asError(thrown));
    else console.error(title, `\t${detail(asError(thrown))}`);
  } catch {
    // The caller must hear of the failure even if it cannot be logged.
  }
}

module.exports = { logError, patchConsole };
