// Prints the cache that compiled.cjs reads, or nothing if a cache would not help. It follows the
// imports that are written as plain strings, from the handler's file on, and runs none of the code.
//
// Arguments: the handler, the function's memory in MB, and the directories of the layers and of the
// default layer, each "-" if there is none.
"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { setFlagsFromString } = require("node:v8");
/** @type {any} */
const Module = require("node:module");
const cache = require("./compiled.cjs");

/** Reading a cache takes about as long as compiling this much, or as this many searches. */
const MIN_SOURCE_BYTES = 256 << 10;
const MIN_SEARCHES = 30;

const MAX_FILES = 5000;
const MAX_SOURCE_BYTES = 32 << 20;
const MAX_CODE_BYTES = 64 << 20;
const IMPORT = /(?:\brequire\s*\(|\bimport\s*\(?|\bfrom)\s*["'`]([^"'`\s]{1,200})["'`]/g;
const SCRIPT = /\.[cm]?js$/;

/** Where V8's cached data has the hash of the options with which it was made. */
const OPTIONS_HASH = { start: 12, end: 16 };

const [handler, memoryMb, layers, defaultLayer] = process.argv.slice(2);
const root = process.cwd();

/** @type {import("./compiled.cjs").Index} */
const index = { found: {}, modules: {} };

/** Code for functions that are never called takes memory too, so it gets only a small share. */
let eagerBytesLeft = (Number(memoryMb) << 20) / 32;

const PROBE = "return import('node:path')";

/** @type {(source: string, file: string) => Buffer} The module's top level. */
const lazyCode = (source, file) =>
  Object(cache.compile(source, file, { produceCachedData: true }).cachedData);

/**
 * Compiles the module's functions too. The option that does so affects nothing else, so the result
 * is marked as made without it.
 * @param {string} source
 * @param {string} file
 * @param {Buffer} sample any code that was made with the usual options.
 */
function eagerCode(source, file, sample) {
  setFlagsFromString("--no-lazy");
  try {
    const code = lazyCode(source, file);
    sample.copy(code, OPTIONS_HASH.start, OPTIONS_HASH.start, OPTIONS_HASH.end);
    return code;
  } finally {
    setFlagsFromString("--lazy");
  }
}

/** Returns a sample of cached code, if this Node can use such code in place of a module. */
async function probe() {
  const sample = lazyCode(PROBE, `${__filename}.lazy`);
  cache.checksum(PROBE, sample); // needs Node 20.15 or 22.2
  // The file names differ, or V8 would answer from its memory.
  const cachedData = eagerCode(PROBE, `${__filename}.eager`, sample);
  const run = cache.compile(PROBE, `${__filename}.cached`, { cachedData });
  if (run.cachedDataRejected) eagerBytesLeft = 0;
  // Node 20 fails here, because it loses the loader for `import()` when it reads cached code.
  await (run.cachedDataRejected ? cache.compile(PROBE, __filename, { cachedData: sample }) : run)();
  return sample;
}

/** Records only files that cannot change while the cache exists, unlike the operator's layer. */
function recordSearches() {
  const findPath = Module._findPath;
  /** @type {(request: string, paths: string[], ...more: unknown[]) => unknown} */
  Module._findPath = (request, paths, ...more) => {
    const file = findPath(request, paths, ...more);
    /** @param {string | undefined} directory */
    const isIn = (directory) => directory && file && file.startsWith(`${directory}/`);
    if ((isIn(root) || isIn(layers)) && !isIn(defaultLayer)) {
      index.found[cache.searchKey(request, paths)] = file;
    }
    return file;
  };
}

/** @type {(from: string, requests: string[]) => string[]} */
function resolveAll(from, requests) {
  const { resolve } = Module.createRequire(from);
  return [...new Set(requests)].flatMap((request) => {
    try {
      const file = resolve(request);
      return path.isAbsolute(file) && SCRIPT.test(file) ? [file] : [];
    } catch {
      return []; // An optional package, or text that only looks like an import.
    }
  });
}

/** Returns every file that the handler may mean. One too many only makes the cache larger. */
function handlerFiles() {
  const parts = path.basename(handler).split(".");
  const stems = parts
    .slice(1)
    .map((_, last) =>
      path.resolve(root, path.dirname(handler), parts.slice(0, last + 1).join(".")),
    );
  const files = stems.flatMap((stem) => [stem, `${stem}.mjs`, `${stem}.cjs`, `${stem}/`]);
  const found = resolveAll(`${root}/`, files);
  return found.length > 0 ? found : resolveAll(`${root}/`, [parts[0]]);
}

/** @type {(source: string, file: string, sample: Buffer) => Buffer | undefined} */
function codeOf(source, file, sample) {
  if (file.endsWith(".mjs")) return undefined;
  try {
    // Code is about twice as large as its source.
    if (2 * source.length > eagerBytesLeft) return lazyCode(source, file);
    const code = eagerCode(source, file, sample);
    eagerBytesLeft -= code.length;
    return code;
  } catch {
    return undefined; // An ES module, or an error that the function gets if it loads the file.
  }
}

/**
 * Returns the parts of the cache.
 * @param {Buffer | undefined} sample from `probe`. Without it, only searches are cached.
 */
function build(sample) {
  recordSearches();
  const files = new Set(handlerFiles());
  const codes = [];
  let sourceBytes = 0;
  let codeBytes = 0;
  for (const file of files) {
    if (fs.statSync(file).size > MAX_SOURCE_BYTES) continue;
    const source = fs.readFileSync(file, "utf8");
    const code = sample && codeOf(source, file, sample);
    if (code && codeBytes + code.length <= MAX_CODE_BYTES) {
      index.modules[file] = [codeBytes, code.length, cache.checksum(source, code)];
      codes.push(code);
      codeBytes += code.length;
      sourceBytes += source.length;
    }
    const requests = Array.from(source.matchAll(IMPORT), (match) => match[1]);
    for (const next of resolveAll(file, requests)) {
      if (files.size < MAX_FILES) files.add(next);
    }
  }
  const json = Buffer.from(JSON.stringify(index));
  const isSmall = sourceBytes < MIN_SOURCE_BYTES && Object.keys(index.found).length < MIN_SEARCHES;
  if (isSmall || json.length > cache.MAX_INDEX_BYTES) return [];
  const header = Buffer.alloc(cache.HEADER_BYTES);
  header.writeUInt32BE(json.length);
  return [header, json, ...codes];
}

async function main() {
  // The sandbox merges both streams, so a warning would damage the cache.
  process.removeAllListeners("warning");
  build(await probe().catch(() => undefined)).forEach((part) => process.stdout.write(part));
}

main();
