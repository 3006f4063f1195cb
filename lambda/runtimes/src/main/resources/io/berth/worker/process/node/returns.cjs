// Decides what it means if a handler returns something other than a promise. Lambda ignores it up
// to Node 22, and waits for context.succeed. Berth takes it as the result where that does no harm.
"use strict";

const { isClient4, isConcurrent } = require("./settings.cjs");

/** @typedef {"never" | "maybe" | "surely"} Chance */

/** @type {WeakMap<Function, Chance>} */
const chances = new WeakMap();

/**
 * Reads from a handler's source whether it ends calls through its context or its callback. It is
 * "never" only if the handler cannot reach them, or does no more than use the context's fields.
 * @param {Function} handler
 * @returns {Chance}
 */
function readChance(handler) {
  const source = Function.prototype.toString.call(handler);
  if (/\barguments\b|\[native code]/.test(source)) return "maybe";
  if (/^[\w$]+\s*=>/.test(source)) return "never";
  const parameters = /^[^(]*\(([^()/"'`]*)\)/.exec(source)?.[1] ?? "...";
  const [first, second = "", ...more] = parameters.replace(/{[^{}]*}/, "_").split(",");
  const name = second.trim();
  if (/[.{[]/.test(first) || more.join("").trim() || !/^\w*$/.test(name)) return "maybe";
  if (!name) return "never";
  if (new RegExp(`\\b${name}\\.(succeed|fail|done)\\b`).test(source)) return "surely";
  return source.match(new RegExp(`\\b${name}\\b(?!\\.\\w)`, "g"))?.length === 1 ? "never" : "maybe";
}

/**
 * Tells a result from what an arrow function returns by accident, such as a timer or a server.
 * @param {any} value
 */
function isData(value) {
  if (typeof value !== "object" || value === null) {
    return value !== undefined && typeof value !== "function";
  }
  if (Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype) return true;
  if (typeof value.on === "function" || typeof value.unref === "function") return false;
  try {
    return Boolean(JSON.stringify(value));
  } catch {
    return false;
  }
}

/**
 * @param {Function} handler
 * @param {unknown} returned
 * @returns {{result: unknown, isFinal: boolean}} the result if nothing else ends the call, and
 *     whether to send it at once instead of when the event loop is empty.
 */
function interpret(handler, returned) {
  if (handler.length >= 3) return { result: null, isFinal: false };
  let chance = chances.get(handler);
  if (!chance) chances.set(handler, (chance = readChance(handler)));
  if (isData(returned)) {
    // Among concurrent calls the wait would never end.
    const waits = !isConcurrent && (chance === "surely" || (chance === "maybe" && !isClient4));
    return { result: returned, isFinal: !waits };
  }
  // Among concurrent calls, the event loop is never empty.
  const isFinal =
    chance === "never"
      ? isClient4 || isConcurrent
      : chance === "maybe" && isConcurrent && returned === undefined;
  return { result: null, isFinal };
}

module.exports = { interpret };
