// What the environment says about the way to run the function.
"use strict";

const { env } = process;
// The version that the function was written for counts, even if another one runs it.
const runtimes = `${env._BERTH_RUNTIME} ${env.AWS_EXECUTION_ENV}`;
const version = /nodejs(\d+)/.exec(runtimes)?.[1] ?? process.versions.node;
const callsAtOnce = Number(env.AWS_LAMBDA_MAX_CONCURRENCY ?? 1);
const compiled = env._BERTH_COMPILED;
delete env._BERTH_COMPILED;
delete env._BERTH_RUNTIME;

module.exports = {
  callsAtOnce,
  /** The file with the cache of the function's modules, once the worker has made it. */
  compiled,
  isConcurrent: callsAtOnce > 1,
  /** Lambda would use version 4 of its runtime client, not version 3. */
  isClient4: parseInt(version) >= 24 || callsAtOnce > 1,
};
