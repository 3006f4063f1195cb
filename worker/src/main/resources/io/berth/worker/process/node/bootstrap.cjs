// Loads the files of Berth's Node bootstrap, which begins in main.cjs. Node's own loader would make
// each start slower, and would put them in a cache that functions and agents change.
"use strict";

const { readFileSync } = require("node:fs");
const { compileFunction } = require("node:vm");

/** @type {Map<string, {exports: unknown}>} */
const loaded = new Map();

/**
 * Serves as `require` in the other files.
 * @param {string} name
 * @returns {any}
 */
function load(name) {
  if (!name.startsWith("./")) return require(name);
  let part = loaded.get(name);
  if (!part) {
    loaded.set(name, (part = { exports: {} }));
    const filename = __dirname + name.slice(1);
    const scope = { require: load, module: part, __dirname, __filename: filename };
    const run = compileFunction(readFileSync(filename, "utf8"), Object.keys(scope), { filename });
    run(...Object.values(scope));
  }
  return part.exports;
}
load.resolve = require.resolve;

// Only a file that Node has loaded can import.
load("./main.cjs").start((/** @type {string} */ url) => import(url));
