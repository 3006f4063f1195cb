// Loads CommonJS modules from the cache that compiler.cjs has made for this function: the file that
// each `require` leads to, and V8's code for each module. Whatever is missing, damaged or made from
// another source is left to Node.
//
// The cache begins with the length of its index in four bytes. The index follows as JSON, and then
// the code of the modules.
"use strict";

const { closeSync, existsSync, openSync, readSync } = require("node:fs");
const { dirname } = require("node:path");
const vm = require("node:vm");
/** @type {any} The parts of the loader that agents patch have no declared types. */
const Module = require("node:module");

/**
 * @typedef {object} Index
 * @property {Record<string, string>} found the file for each key of `searchKey`.
 * @property {Record<string, [number, number, number]>} modules the offset and length of each file's
 *   code, and the checksum of its source and code.
 */

const { compileFunction } = vm;
const HEADER_BYTES = 4;
const MAX_INDEX_BYTES = 16 << 20;
const PARAMETERS = ["exports", "require", "module", "__filename", "__dirname"];
const LOADER_WARNING = "vm.USE_MAIN_CONTEXT_DEFAULT_LOADER ";

const PENDING = "berth: compiled";

/** Node runs this in a module's place, so it still makes `require` and tracks the module's state. */
const RUN_PENDING = `const { run, filename, directory } = module["${PENDING}"];
delete module["${PENDING}"];
return run.call(this, exports, require, module, filename, directory);`;

/** @type {(request: string, paths: string[] | null) => string} */
const searchKey = (request, paths) => `${request}\0${paths?.join("\0")}`;

/** @type {((data: string | Buffer, before?: number) => number) | undefined} */
let crc32;

/** @type {(source: string, code: Buffer) => number} V8 itself only checks the source's length. */
function checksum(source, code) {
  const sum = (crc32 ??= Object(require("node:zlib")).crc32);
  return sum(code, sum(source));
}

/**
 * Compiles a module as Node does, without running it.
 * @param {string} source
 * @param {string} filename
 * @param {{cachedData?: Buffer, produceCachedData?: boolean}} options
 * @returns {Function & {cachedData?: Buffer, cachedDataRejected?: boolean}}
 */
function compile(source, filename, options) {
  const importModuleDynamically = vm.constants.USE_MAIN_CONTEXT_DEFAULT_LOADER;
  return compileFunction(source, PARAMETERS, { filename, importModuleDynamically, ...options });
}

/** @type {(file: number, offset: number, length: number) => Buffer} */
function read(file, offset, length) {
  const bytes = Buffer.allocUnsafeSlow(length);
  return bytes.subarray(0, readSync(file, bytes, 0, length, offset));
}

/** @param {Index["found"]} found */
function skipSearches(found) {
  const findPath = Module._findPath;
  // A further extension, such as .ts, can change what a search finds.
  const extensions = () => Object.keys(Module._extensions).join();
  const usual = extensions();
  /** @type {(this: unknown, request: string, paths: string[], ...more: unknown[]) => unknown} */
  Module._findPath = function (request, paths, ...more) {
    const file = found[searchKey(request, paths)];
    if (file && extensions() === usual && existsSync(file)) return file;
    return findPath.call(this, request, paths, ...more);
  };
}

/** @param {(source: string, filename: string) => Function | undefined} fromCache */
function skipCompiling(fromCache) {
  const { prototype, wrap } = Module;
  const { _compile } = prototype;
  const wrapper = wrap("");
  /** @type {(source: string) => boolean} Only Node applies a wrapper or registers a source map. */
  const needsNode = (source) =>
    Module.wrap !== wrap ||
    wrap("") !== wrapper ||
    (process.sourceMapsEnabled && source.includes("sourceMappingURL"));
  /** @type {(this: any, source: string, filename: string, ...more: unknown[]) => unknown} */
  prototype._compile = function (source, filename, ...more) {
    const isScript = typeof source === "string" && (more[0] ?? "commonjs") === "commonjs";
    const run = isScript && !needsNode(source) && fromCache(source, filename);
    if (!run) return _compile.call(this, source, filename, ...more);
    this[PENDING] = { run, filename, directory: dirname(filename) };
    return _compile.call(this, RUN_PENDING, __filename, ...more);
  };
}

/** Node would warn, at the first `import()` of a cached module, of an option that only we use. */
function hideLoaderWarning() {
  const { emitWarning } = process;
  /** @type {(this: unknown, ...args: unknown[]) => void} */
  process.emitWarning = function (...args) {
    if (typeof args[0] === "string" && args[0].startsWith(LOADER_WARNING)) return;
    Reflect.apply(emitWarning, this, args);
  };
}

/** @param {string} path the cache. Node's loader must not have been patched yet. */
function use(path) {
  /** @type {Index} */
  let index;
  let file = -1;
  let start = HEADER_BYTES;
  try {
    file = openSync(path, "r");
    const header = read(file, 0, HEADER_BYTES);
    const json = read(file, HEADER_BYTES, Math.min(header.readUInt32BE(0), MAX_INDEX_BYTES));
    index = JSON.parse(json.toString());
    if (!index.found || !index.modules) return closeSync(file);
    start += json.length;
  } catch {
    return file < 0 ? undefined : closeSync(file);
  }
  skipSearches(index.found);
  if (Object.keys(index.modules).length === 0) return closeSync(file);
  hideLoaderWarning();
  skipCompiling((source, filename) => {
    try {
      if (!index.modules[filename]) return undefined;
      const [offset, length, expected] = index.modules[filename];
      const cachedData = read(file, start + offset, length);
      if (checksum(source, cachedData) !== expected) return undefined;
      // If V8 rejects the code, it compiles the source.
      return compile(source, filename, { cachedData });
    } catch {
      return undefined;
    }
  });
}

module.exports = { HEADER_BYTES, MAX_INDEX_BYTES, checksum, compile, searchKey, use };
