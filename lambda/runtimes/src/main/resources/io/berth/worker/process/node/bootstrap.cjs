// Loads the files of Berth's Node bootstrap, which begins in main.cjs. Node's own loader would make
// each start slower, and would put them in a cache that functions and agents change.
"use strict";

const { readFileSync } = require("node:fs");
const { compileFunction } = require("node:vm");

/** @type {Map<string, {exports: unknown}>} */
const loaded = new Map();
/** @type {Map<string, Function>} */
const compiled = new Map();

/** @param {string} name */
function compile(name) {
  const filename = __dirname + name.slice(1);
  const scope = ["require", "module", "__dirname", "__filename"];
  return compileFunction(readFileSync(filename, "utf8"), scope, { filename });
}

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
    const run = compiled.get(name) ?? compile(name);
    compiled.set(name, run);
    run(load, part, __dirname, __dirname + name.slice(1));
  }
  return part.exports;
}
load.resolve = require.resolve;

// Only a file that Node has loaded can import.
const importUrl = (/** @type {string} */ url) => import(url);

function start() {
  // The files read the environment when they run, and a spare has run them without the function's.
  loaded.clear();
  load("./main.cjs").start(importUrl);
}

if (process.env._BERTH_SPARE) load("./spare.cjs").awaitFunction(importUrl, start);
else start();
