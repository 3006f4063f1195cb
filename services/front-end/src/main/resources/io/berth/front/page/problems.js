// The banners above every view, each with its reason and a link. They report only what lasts,
// because what comes and goes would move the page under the visitor's finger.

/** @import {Tenant} from "./api.js" */
/** @import {Label} from "./dom.js" */
import { LATEST } from "./api.js";
import { find, setAttribute, setLabel, showRows } from "./dom.js";
import { nameOfQueue } from "./events.js";
import { counted, number, percent } from "./format.js";
import { summaryOfNodes } from "./nodes.js";
import { linkTo } from "./place.js";
import { activity, details, events, functionNames, nodes } from "./sources.js";

/** @typedef {Label & {link?: string}} Problem its link has the text `link` */

/** The share of failed calls from which a function gets a banner. */
const FAILING_SHARE = 0.05;
const MOST_OF_A_KIND = 3;

/** @param {Problem[]} problems */
export function showProblems(problems) {
  showRows(
    find("#problems"),
    "#problem-row",
    problems.entries(),
    (row, { text, tone, href, link }) => {
      setAttribute(row, "class", tone);
      setLabel(find("span", row), { text, tone });
      setLabel(find("a", row), { text: link ?? "", href });
    },
  );
}

/**
 * @param {string[]} names
 */
function listOf(names) {
  const more = names.length - MOST_OF_A_KIND;
  return names.slice(0, MOST_OF_A_KIND).join(", ") + (more > 0 ? ` and ${number(more)} more` : "");
}

/**
 * @param {Tenant} tenant
 * @returns {Problem[]}
 */
export function problemsOfCluster({ workers, workerCount }) {
  const away = workers
    .filter(({ state }) => ["DISCONNECTED", "DEAD"].includes(state))
    .map(({ name }) => name);
  const faulty = workers.filter(({ cpu }) => cpu?.faulty).map(({ name }) => name);
  const known = nodes.get().value;
  const summary = known && summaryOfNodes(known);
  /** @type {(Label | false | undefined)[]} */
  const problems = [
    workerCount === 0 && { text: "The cluster has no workers, so no call can run.", tone: "bad" },
    faulty.length > 0 && {
      text: `A host problem prevents processes from starting on ${listOf(faulty)}.`,
      tone: "bad",
    },
    away.length > 0 && { text: `No contact with ${listOf(away)}.`, tone: "warn" },
    summary && summary.tone !== "good" && { ...summary, text: `Only ${summary.text}.` },
  ];
  return problems.flatMap((one) =>
    one ? { ...one, href: linkTo({ view: "cluster" }), link: "Show the cluster" } : [],
  );
}

/**
 * @param {Tenant} tenant
 * @param {string} only the name of a function, or empty for all
 * @returns {Problem[]}
 */
export function problemsOfFunctions(tenant, only) {
  return [
    ...failedStarts(tenant, only),
    ...failedCalls(tenant, only),
    ...(only ? [] : failedEvents()),
  ];
}

/**
 * Describes the first few, and counts the others.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => Problem} describe
 * @param {string} what the others are
 * @returns {Problem[]}
 */
function firstOf(items, describe, what) {
  const problems = items.slice(0, MOST_OF_A_KIND).map(describe);
  const more = items.length - problems.length;
  return more > 0 ? [...problems, { text: `${what}: ${number(more)}.`, tone: "bad" }] : problems;
}

/**
 * @param {Tenant} tenant
 * @param {string} only
 */
function failedStarts(tenant, only) {
  const failing = tenant.functions.filter(
    (one) => one.failedStarts > 0 && (!only || one.name === only),
  );
  return firstOf(
    failing,
    ({ name }) => {
      const version = String(activity.get("").value?.rows.get(name)?.failingVersion || LATEST);
      const reason = details.get(name, version).value?.settings.startProblem.replace(/^\S+: /, "");
      return {
        text: `${name}${version === LATEST ? "" : `:${version}`} fails to start${reason ? `: ${reason}` : "."}`,
        tone: "bad",
        href: linkTo({ function: name, tab: "logs" }),
        link: "Show its logs",
      };
    },
    "Other functions that fail to start",
  );
}

/**
 * @param {Tenant} tenant
 * @param {string} only
 */
function failedCalls(tenant, only) {
  const known = activity.get(only).value;
  const names = only ? new Set([only]) : functionNames(tenant);
  const rows = !known ? [] : only ? [{ name: only, hour: known.hour }] : [...known.rows.values()];
  const failing = rows
    .filter(
      ({ name, hour }) =>
        names.has(name) && hour.errors > 0 && hour.errors >= FAILING_SHARE * hour.calls,
    )
    .sort((a, b) => b.hour.errors - a.hour.errors);
  return firstOf(
    failing,
    ({ name, hour: { errors, calls } }) => ({
      text: `${name} failed ${number(errors)} of ${counted(calls, "call")} (${percent(errors, calls)}) in the last hour.`,
      tone: "bad",
      href: linkTo({ function: name, tab: "logs", level: "ERROR" }),
      link: "Show its errors",
    }),
    "Other functions with many errors",
  );
}

/** @returns {Problem[]} */
function failedEvents() {
  const queues = events.get("").value?.queues.filter(({ failed }) => failed > 0) ?? [];
  const count = queues.reduce((sum, { failed }) => sum + failed, 0);
  const text = `${counted(count, "event")} failed for ${listOf(queues.map(({ name }) => nameOfQueue(name)))}.`;
  return count > 0
    ? [{ text, tone: "bad", href: linkTo({ view: "events" }), link: "Show failed events" }]
    : [];
}
