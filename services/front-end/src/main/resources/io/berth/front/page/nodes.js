// The health of the nodes.

/** @import {NodeHealth, Nodes} from "./api.js" */
/** @import {Label} from "./dom.js" */
import { fill } from "./dom.js";
import { noteOn } from "./feed.js";
import { bytes, counted, number } from "./format.js";
import { nodes } from "./sources.js";
import { Table } from "./table.js";

/** @type {Table<{name: string, health?: NodeHealth}>} */
const table = new Table("#node-table", [
  { title: "Node", value: ({ name }) => name },
  {
    title: "Health",
    kind: "text",
    value: ({ health }) => stateOf(health).text,
    label: ({ health }) => stateOf(health),
  },
  { title: "Role", kind: "text", value: ({ health }) => roleOf(health) },
  { title: "Term", kind: "minor", value: ({ health }) => health?.term ?? NaN },
  {
    title: "Log position",
    kind: "minor",
    value: ({ health }) => health?.commitPosition ?? NaN,
    label: ({ health }) => bytes(health?.commitPosition ?? NaN),
  },
]);

/**
 * @param {NodeHealth | undefined} health
 * @returns {Label}
 */
function stateOf(health) {
  if (!health) {
    return { text: "no response", tone: "bad" };
  }
  return health.problem
    ? { text: `not ready: ${health.problem}`, tone: "warn" }
    : { text: "healthy", tone: "good" };
}

/** @param {NodeHealth | undefined} health */
function roleOf(health) {
  if (health?.isLeader) {
    return "leader";
  }
  return health && !health.problem ? "follower" : "–";
}

/**
 * @param {Nodes} known
 * @returns {Label}
 */
export function summaryOfNodes({ count, responding }) {
  const healthy = responding.filter(({ problem }) => !problem).length;
  const tone = healthy >= count ? "good" : healthy > count / 2 ? "warn" : "bad";
  return { text: `${number(healthy)} of ${counted(count, "node")} healthy`, tone };
}

export function showNodes() {
  const reading = nodes.get();
  const { count = 0, responding = [] } = reading.value ?? {};
  table.show(
    Array.from({ length: count }, (_, id) => ({
      name: `node ${id}`,
      health: responding.find(({ node }) => node === id),
    })),
  );
  fill({
    "#node-note":
      noteOn(reading) ||
      `The cluster needs ${counted(Math.floor(count / 2) + 1, "healthy node")} to place calls.`,
  });
}
