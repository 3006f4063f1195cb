// Values as people read them.

const FINE = new Intl.NumberFormat("en", { maximumSignificantDigits: 2 });
const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const NAMES = new Intl.Collator("en", { numeric: true });
const NOT_KNOWN = "–";
const MOST_SHOWN = 100_000;
const MOST_INDENT = 20;

/** @param {number} value NaN: not known */
export function number(value) {
  return Number.isFinite(value) ? (value < 10 ? FINE : WHOLE).format(value) : NOT_KNOWN;
}

/** @param {number} ns NaN: not known */
export function duration(ns) {
  if (!Number.isFinite(ns)) {
    return NOT_KNOWN;
  }
  if (ns > 0 && ns < 1e5) {
    return `${number(ns / 1e3)}\u00a0µs`;
  }
  return ns < 1e9 ? `${number(ns / 1e6)}\u00a0ms` : `${number(ns / 1e9)}\u00a0s`;
}

/**
 * What a histogram says of a percentile.
 * @param {number} bucket -1: not known
 * @param {number[]} boundsNs
 */
export function bound(bucket, boundsNs) {
  if (bucket < 0) {
    return NOT_KNOWN;
  }
  return bucket < boundsNs.length
    ? `≤ ${duration(boundsNs[bucket])}`
    : `> ${duration(boundsNs[bucket - 1])}`;
}

/**
 * @param {number} shown
 * @param {number} all
 */
export function partOf(shown, all) {
  return shown === all ? number(all) : `${number(shown)} of ${number(all)}`;
}

/**
 * @template {{name: string}} T
 * @param {T[]} items
 * @returns {Map<string, T>} in the order of the names, worker-2 before worker-10
 */
export function byName(items) {
  const sorted = [...items].sort((a, b) => NAMES.compare(a.name, b.name));
  return new Map(sorted.map((item) => [item.name, item]));
}

/** @param {string} text what a function has printed for a terminal */
export function withoutColours(text) {
  return text.replace(/(?!\s)\p{Cc}\[[\d;]*m/gu, "");
}

/**
 * Indents JSON token by token: a parsed value would have its large numbers rounded.
 * @param {string} body
 */
export function readable(body) {
  if (body.length > MOST_SHOWN) {
    return `${body.slice(0, MOST_SHOWN)}\n… and ${number(body.length - MOST_SHOWN)} more characters`;
  }
  try {
    JSON.parse(body);
  } catch {
    return body;
  }
  let depth = 0;
  const newLine = (by = 0) => "\n" + "  ".repeat(Math.min((depth += by), MOST_INDENT));
  return body.replace(/"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case "{":
      case "[":
        return token + newLine(1);
      case "}":
      case "]":
        return newLine(-1) + token;
      case ",":
        return token + newLine();
      case ":":
        return ": ";
      default:
        return token.trim();
    }
  });
}
