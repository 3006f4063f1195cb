// Makes rates and latencies of the leader's counters, which only grow.

/** @import {Counts, Overview} from "./api.js" */

const WINDOW_MS = 10_000;

/** @type {Counts} */
const NOTHING = { runs: 0, runNs: 0, runBuckets: [], waitNs: 0, cold: 0, refused: 0 };

/**
 * @param {Counts} a
 * @param {Counts} b
 * @param {number} sign
 * @returns {Counts}
 */
function add(a, b, sign = 1) {
  const length = Math.max(a.runBuckets.length, b.runBuckets.length);
  return {
    runs: a.runs + sign * b.runs,
    runNs: a.runNs + sign * b.runNs,
    runBuckets: Array.from(
      { length },
      (_, i) => (a.runBuckets[i] ?? 0) + sign * (b.runBuckets[i] ?? 0),
    ),
    waitNs: a.waitNs + sign * b.waitNs,
    cold: a.cold + sign * b.cold,
    refused: a.refused + sign * b.refused,
  };
}

/** The last seconds of a tenant. */
export class Rates {
  /** @type {Overview | undefined} */
  #last;

  /** @type {{fromMs: number, growth: Map<string, Counts>}[]} */
  #steps = [];

  /** @param {Overview} now */
  add(now) {
    const last = this.#last;
    this.#last = now;
    // Another leader has other counters and another clock.
    if (
      last?.term !== now.term ||
      last.tenant.name !== now.tenant.name ||
      now.timeMs < last.timeMs
    ) {
      this.#steps = [];
      return;
    }
    const before = new Map(last.tenant.functions.map((one) => [one.name, one.counts]));
    const growth = new Map();
    for (const { name, counts } of now.tenant.functions) {
      const more = add(counts, before.get(name) ?? NOTHING, -1);
      // Counters fall where a function or a version was deleted.
      if (
        Object.values(more)
          .flat()
          .every((count) => count >= 0)
      ) {
        growth.set(name, more);
      }
    }
    this.#steps.push({ fromMs: last.timeMs, growth });
    this.#steps = this.#steps.filter((step) => now.timeMs - step.fromMs <= WINDOW_MS);
  }

  /**
   * What is not known is NaN.
   * @param {string} [name] of a function; without it, all together
   */
  of(name) {
    const sum = this.#steps
      .flatMap(({ growth }) => (name ? (growth.get(name) ?? []) : [...growth.values()]))
      .reduce((a, b) => add(a, b), NOTHING);
    const seconds = ((this.#last?.timeMs ?? NaN) - (this.#steps[0]?.fromMs ?? NaN)) / 1000;
    let seen = 0;
    return {
      calls: sum.runs / seconds,
      cold: sum.cold / seconds,
      refused: sum.refused / seconds,
      runNs: sum.runNs / sum.runs,
      waitNs: sum.waitNs / sum.runs,
      p99Bucket: sum.runBuckets.findIndex(
        (count) => count > 0 && (seen += count) >= 0.99 * sum.runs,
      ),
    };
  }
}
