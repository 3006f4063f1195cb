// The servers that run a function's calls in place of sandboxes.

/** @import {FunctionUse, Lane, Server} from "./api.js" */
/** @import {Label, Tone} from "./dom.js" */
import { find } from "./dom.js";
import { longDuration } from "./format.js";
import { Table } from "./table.js";

/** @type {Record<string, Tone>} */
const TONES = {
  HEALTHY: "good",
  FAILING: "bad",
  RESTING: "bad",
  PENDING: "warn",
  DRAINING: "warn",
};
const NS_PER_S = 1e9;

/** @type {Table<Server>} */
const table = new Table(
  "#server-table",
  [
    { title: "Server", width: 14, value: ({ name }) => name },
    {
      title: "State",
      kind: "text",
      width: 12,
      value: ({ state }) => state,
      label: ({ state }) => ({ text: state.toLowerCase(), tone: TONES[state] }),
    },
    { title: "Models", kind: "text", width: 20, value: ({ models }) => models || "any" },
    { title: "Slots", value: ({ slots }) => slots },
    { title: "Busy", value: ({ busy }) => busy },
    { title: "Calls", value: ({ calls }) => calls },
    { title: "Last failure", kind: "text", width: 30, value: failureOf },
  ],
  ({ state }) => Number(state === "FAILING"),
);

/** @type {Table<Lane & {name: string}>} */
const lanes = new Table(
  "#lane-table",
  [
    { title: "Team", width: 14, value: ({ team }) => team || "no team" },
    { title: "Model", kind: "text", width: 20, value: ({ model }) => model || "any" },
    { title: "Slots held", value: ({ held }) => held },
    { title: "Waiting", value: ({ waiting }) => waiting },
    { title: "Longest wait, s", value: ({ longestMs }) => Math.round(longestMs / 1000) },
    { title: "Why", kind: "text", width: 30, value: ({ why }) => why },
  ],
  ({ waiting }) => waiting,
);

/** @param {Server} server */
function failureOf({ state, failedAgoMs, problem }) {
  const isPast = failedAgoMs >= 0 && (state !== "FAILING" || !problem);
  const when = isPast && `${longDuration(Math.ceil(failedAgoMs / 1000) * NS_PER_S)} ago`;
  return [when, problem].filter(Boolean).join(": ");
}

/**
 * @param {FunctionUse | undefined} use
 * @returns {Label | undefined} what is wrong with the function's servers, if anything
 */
export function troubleOfServers(use) {
  if (use?.kind !== "SERVER") {
    return undefined;
  }
  if (use.servers.every(({ state }) => state !== "HEALTHY")) {
    return { text: "no healthy server", tone: "bad" };
  }
  const isFailing = use.servers.some(({ state }) => state === "FAILING");
  return isFailing ? { text: "a server fails", tone: "warn" } : undefined;
}

/**
 * @param {FunctionUse | undefined} use
 * @returns {boolean} whether servers run the function
 */
export function showServers(use) {
  table.show(use?.servers ?? []);
  lanes.show((use?.lanes ?? []).map((one) => ({ ...one, name: `${one.team} ${one.model}` })));
  find("#lane-table").hidden = !use?.lanes.length;
  find("#no-servers").hidden = Boolean(use?.servers.length);
  return use?.kind === "SERVER";
}
