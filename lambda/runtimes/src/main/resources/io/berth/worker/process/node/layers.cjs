// Lets `import` find the packages of layers. Lambda's build of Node searches NODE_PATH for them,
// but other builds do so only for `require`.
"use strict";

const fs = require("node:fs");
const Module = require("node:module");
const { pathToFileURL } = require("node:url");

/** @typedef {(specifier: string, context: object) => any} Resolve */

/** An `import()` of anything but a built-in module, which may lead to a package. */
const IMPORTS_PACKAGE = /\bimport\s*\((?!\s*["'`]node:)/;
/** The same for the declarations of an ES module. */
const DECLARES_IMPORT = /\b(import|from)\s*(["'](?!node:)|\/[*/])/;

/** @type {string[]} */
let directories = [];

/**
 * Repeats a failed search from the first directory that has the package.
 * @param {unknown} problem
 * @param {string} specifier
 * @param {object} context
 * @param {Resolve} next
 */
function searchLayers(problem, specifier, context, next) {
  const name = /^(@[^/]+\/)?[^./#][^/:]*(?=\/|$)/.exec(specifier)?.[0];
  const isMissing = name && Object(problem).code === "ERR_MODULE_NOT_FOUND";
  const directory = isMissing && directories.find((each) => fs.existsSync(`${each}/${name}`));
  if (!directory) throw problem;
  return next(specifier, { ...context, parentURL: pathToFileURL(`${directory}/../index.js`).href });
}

/** @type {(specifier: string, context: object, next: Resolve) => any} Node's hook, in both forms. */
function resolve(specifier, context, next) {
  /** @param {unknown} problem */
  const retry = (problem) => searchLayers(problem, specifier, context, next);
  try {
    const found = next(specifier, context);
    return found instanceof Promise ? found.catch(retry) : found;
  } catch (problem) {
    return retry(problem);
  }
}

/** @param {string[]} packages Node calls this in the thread that runs the hook. */
function initialize(packages) {
  directories = packages;
}

/**
 * @param {string[]} packages the directories named node_modules in NODE_PATH.
 * @param {string | undefined} esModule the handler's file, if it is an ES module.
 * @param {string} root the directory of the function's code.
 */
function openToImports(packages, esModule, root) {
  if (directories.length > 0) return;
  initialize(packages);
  const { register, registerHooks, prototype } = Object(Module);
  if (registerHooks) return void registerHooks({ resolve });
  // Before Node 22.15 a hook needs a thread, so it is registered only for code that imports.
  let isRegistered = false;
  const registerOnce = () => {
    if (!isRegistered) register?.(pathToFileURL(__filename), { data: packages });
    isRegistered = true;
  };
  const entry = esModule ? fs.readFileSync(esModule, "latin1") : "";
  if (DECLARES_IMPORT.test(entry) || IMPORTS_PACKAGE.test(entry)) return registerOnce();
  const compile = prototype._compile;
  /** @type {(this: unknown, source: string, file: string, ...more: unknown[]) => unknown} */
  prototype._compile = function (source, file, ...more) {
    if (!isRegistered && file.startsWith(root) && IMPORTS_PACKAGE.test(source)) registerOnce();
    return compile.call(this, source, file, ...more);
  };
}

module.exports = { initialize, openToImports, resolve };
