// Finds and loads the function that _HANDLER names.
"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { runtimeError } = require("./errors.cjs");
const { compiled, isClient4 } = require("./settings.cjs");

/** @typedef {(url: string) => Promise<any>} Import */

const ROOT = String(process.env.LAMBDA_TASK_ROOT);
const ENDINGS = ["", ".js", ".mjs", ".cjs"];

/** @param {string} file */
const isFile = (file) => fs.existsSync(file) && !fs.existsSync(`${file}/`);

/** @param {string} file */
function isEsModule(file) {
  if (!file.endsWith(".js")) return file.endsWith(".mjs");
  let directory = file;
  while (directory !== "/" && !(directory = path.dirname(directory)).endsWith("/node_modules")) {
    const manifest = path.join(directory, "package.json");
    if (!fs.existsSync(manifest)) continue;
    try {
      return JSON.parse(fs.readFileSync(manifest, "utf8").trimStart()).type === "module";
    } catch {
      break; // Node reports the damaged file when it loads the module.
    }
  }
  return false;
}

/**
 * @param {string} file
 * @param {Import} importUrl
 * @returns {Promise<unknown[]>} the objects in which to look for the handler.
 */
async function loadFile(file, importUrl) {
  const packages = (process.env.NODE_PATH ?? "")
    .split(":")
    .filter((directory) => /\/node_modules\/?$/.test(directory) && fs.existsSync(directory));
  const isModule = isEsModule(file);
  if (packages.length > 0) {
    require("./layers.cjs").openToImports(packages, isModule ? file : undefined, ROOT);
  }
  try {
    if (!isModule) {
      const exported = require(file);
      // Client 4 imports every file, which makes module.exports its default export.
      return isClient4 ? [exported, { default: exported }] : [exported];
    }
  } catch (problem) {
    // Node has found the syntax of an ES module in a file that does not declare itself as one.
    if (Object(problem).code !== "ERR_REQUIRE_ASYNC_MODULE") throw problem;
  }
  const exported = await importUrl(require("node:url").pathToFileURL(file).href);
  return isClient4 ? [exported, exported.default] : [exported];
}

/**
 * Gives a failure to load Lambda's name for it.
 * @param {unknown} problem
 */
function named(problem) {
  if (problem instanceof SyntaxError) {
    const place = /^.*\/(.+:\d+)\n/.exec(String(problem.stack));
    return runtimeError("UserCodeSyntaxError", `${problem}${place ? ` (${place[1]})` : ""}`);
  }
  return Object(problem).code === "MODULE_NOT_FOUND"
    ? runtimeError("ImportModuleError", problem)
    : problem;
}

/**
 * Lists the files that a handler may mean, each with the path of the export in it. Lambda ends the
 * file's name at the first dot; Berth also tries the later ones.
 * @param {string} directory
 * @param {string[]} parts
 * @returns {{file: string, keys: string[]}[]}
 */
function candidates(directory, parts) {
  const found = [];
  for (let length = 1; length < parts.length; length++) {
    const stem = path.resolve(directory, parts.slice(0, length).join("."));
    const ending =
      ENDINGS.find((each) => isFile(stem + each)) ??
      ["/package.json", "/index.js"].find((each) => isFile(stem + each));
    if (ending === undefined) continue;
    // Without the slash, Node would prefer a file such as app.json to the directory app.
    const file = ending === "/package.json" ? require.resolve(`${stem}/`) : stem + ending;
    found.push({ file, keys: parts.slice(length) });
  }
  if (found.length > 0) return found;
  return [{ file: require.resolve(parts[0], { paths: [ROOT, directory] }), keys: parts.slice(1) }];
}

/**
 * @param {string} name such as dir/file.export.
 * @param {Import} importUrl
 * @returns {Promise<Function>}
 */
async function load(name, importUrl) {
  const parts = path.basename(name).split(".");
  if (parts.length < 2) {
    throw runtimeError("MalformedHandlerName", `Bad handler '${name}': expected file.export`);
  }
  if (compiled) require("./compiled.cjs").use(compiled);
  if (process.env.BERTH_OLD_SDK_ENDPOINTS === "true") require("./sdk-v2.cjs");
  let handler;
  try {
    for (const { file, keys } of candidates(path.resolve(ROOT, path.dirname(name)), parts)) {
      for (const exported of await loadFile(file, importUrl)) {
        handler = keys.reduce((object, key) => Object(object)[key], exported) || handler;
        if (typeof handler === "function") return handler;
      }
    }
  } catch (problem) {
    throw named(problem);
  }
  const fault = handler ? "is not a function" : "is undefined or not exported";
  throw runtimeError("HandlerNotFound", `${name} ${fault}`);
}

module.exports = { load };
