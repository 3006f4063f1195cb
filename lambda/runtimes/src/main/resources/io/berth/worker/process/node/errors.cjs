// Turns whatever a function throws into Lambda's error documents.
"use strict";

const { types } = require("node:util");
const { isClient4 } = require("./settings.cjs");

/** @typedef {{errorType: string, errorMessage: string, trace?: string[]}} ErrorDocument */

const UNREADABLE =
  "callback called with Error argument, but there was a problem while retrieving one or more of its message, name, and stack";

/**
 * Makes one of the runtime's own errors. As in Lambda, its name is not a property of its own.
 * @param {string} kind such as "HandlerNotFound".
 * @param {unknown} message
 * @returns {Error}
 */
function runtimeError(kind, message) {
  const { [kind]: Type } = { [kind]: class extends Error {} };
  Type.prototype.name = `Runtime.${kind}`;
  const error = new Type(/** @type {string} */ (message));
  return isClient4 ? Object.assign(error, { name: error.name }) : error;
}

/** @type {(text: string) => string} Callers are not shown the worker's directory. */
const publishable = (text) =>
  text?.replaceAll("\x7F", "%7F").replaceAll(`${__dirname}/`, "/var/runtime/");

/** @param {any} thrown */
function isError(thrown) {
  if (isClient4) return thrown instanceof Error;
  return (
    types.isNativeError(thrown) ||
    [thrown.name, thrown.message, thrown.stack].every((part) => part && typeof part === "string")
  );
}

/**
 * Describes a failure for the caller.
 * @param {any} thrown
 * @returns {ErrorDocument}
 */
function describe(thrown) {
  try {
    if (!isError(thrown)) {
      return { errorType: typeof thrown, errorMessage: String(thrown), trace: [] };
    }
    const errorType = publishable(thrown.name);
    const errorMessage = publishable(thrown.message);
    const stack = publishable(thrown.stack);
    return { errorType, errorMessage, trace: isClient4 && !stack ? [] : stack.split("\n") };
  } catch {
    return { errorType: "handled", errorMessage: UNREADABLE, trace: isClient4 ? [] : undefined };
  }
}

/** @type {(key: string, value: any) => unknown} */
function withDetails(_key, value) {
  if (!(value instanceof Error)) return value;
  const { name, message, code, stack } = Object(value);
  const lines = typeof stack === "string" ? { stack: stack.split("\n") } : {};
  return { errorType: name, errorMessage: message, code, ...Object(value), ...lines };
}

/**
 * Describes an error for the log, with its own properties and the errors among them.
 * @param {Error} error
 */
function detail(error) {
  try {
    return JSON.stringify(error, withDetails);
  } catch {
    return JSON.stringify(describe(error));
  }
}

/** @param {unknown} thrown */
function asError(thrown) {
  if (thrown instanceof Error) return thrown;
  try {
    return new Error(String(thrown));
  } catch {
    return new Error(UNREADABLE);
  }
}

module.exports = { asError, describe, detail, runtimeError };
