// The list of functions, with those that have problems first.

/** @import {FunctionUse, Periods, Tenant} from "./api.js" */
/** @import {Label} from "./dom.js" */
/** @import {Column} from "./table.js" */
import { NO_FIGURES, RECENT_S } from "./api.js";
import { field, fill, find } from "./dom.js";
import { feeds } from "./feed.js";
import { duration, number, partOf } from "./format.js";
import { errorsOf } from "./monitor.js";
import { linkTo } from "./place.js";
import { rates } from "./rates.js";
import { activity, functionNames } from "./sources.js";
import { Table } from "./table.js";

/**
 * @typedef {Partial<Periods> & {name: string, use?: FunctionUse}} Row
 *   `use` is missing if the leader did not list the function
 */

export const IDLE = { recent: NO_FIGURES, hour: NO_FIGURES };

/** @type {Column<Partial<Periods>>[]} */
export const ACTIVITY_COLUMNS = [
  {
    title: "Errors, 1 h",
    value: ({ hour }) => hour?.errors ?? NaN,
    label: ({ hour }) => errorsOf(hour),
  },
  { title: "Calls, 1 h", value: ({ hour }) => hour?.calls ?? NaN },
  durationColumn("Average, 1 h", "meanNs"),
  durationColumn("p99, 1 h", "p99Ns"),
  { title: "Calls/s", kind: "minor", value: ({ recent }) => (recent?.calls ?? NaN) / RECENT_S },
];

/**
 * @param {string} title
 * @param {"meanNs" | "p99Ns"} figure
 * @returns {Column<Partial<Periods>>}
 */
function durationColumn(title, figure) {
  /** @param {Partial<Periods>} periods */
  const value = ({ hour }) => hour?.[figure] ?? NaN;
  return { title, kind: "minor", value, label: (periods) => duration(value(periods)) };
}

/**
 * @param {Row} row
 * @returns {Label}
 */
export function stateOf({ use, recent }) {
  if (use?.reserved === 0) {
    return { text: "switched off" };
  }
  if (use ? use.failedStarts > 0 : recent?.failedStarts) {
    return { text: "fails to start", tone: "bad" };
  }
  if (recent?.errors) {
    return { text: "calls fail", tone: "bad" };
  }
  const waits = [
    use && use.reserved > 0 && use.inFlight >= use.reserved && "at its limit",
    use?.queuedForCpu && "waits for CPU",
    use?.queuedForStartSlot && "waits for a start slot",
  ];
  return { text: waits.find(Boolean) || "", tone: "warn" };
}

/**
 * It uses only what lasts, or rows would move under the visitor's finger.
 * @param {Row} row
 */
function rankOf({ use, hour }) {
  if (use?.failedStarts) {
    return 3;
  }
  return hour?.errors ? 2 : Number(Boolean(hour?.calls || use?.counts.refused));
}

/** @type {Table<Row>} */
const table = new Table(
  "#functions",
  [
    {
      title: "Name",
      value: ({ name }) => name,
      label: ({ name }) => ({ text: name, href: linkTo({ function: name }) }),
      flag: stateOf,
    },
    ...ACTIVITY_COLUMNS,
    {
      title: "Throttles/s",
      kind: "minor",
      value: ({ name }) => rates.of(name).throttles,
      label: ({ name }) => {
        const { throttles } = rates.of(name);
        return { text: number(throttles), tone: throttles > 0 && "warn" };
      },
    },
    {
      title: "In flight",
      kind: "minor",
      value: ({ use }) => use?.inFlight ?? NaN,
      label: ({ use }) =>
        number(use?.inFlight ?? NaN) +
        (use && use.reserved >= 0 ? ` of ${number(use.reserved)}` : ""),
    },
    { title: "Queued", kind: "minor", value: ({ use }) => use?.queued ?? NaN },
    { title: "Sandboxes", kind: "minor", value: ({ use }) => use?.sandboxes ?? NaN },
  ],
  rankOf,
);

/** @param {Tenant} tenant */
export function showFunctions(tenant) {
  const sought = field("#filter").value.trim().toLowerCase();
  const listed = new Map(tenant.functions.map((one) => [one.name, one]));
  const known = activity.get("").value;
  const rows = [...functionNames(tenant)]
    .filter((name) => name.toLowerCase().includes(sought))
    .map((name) => ({ ...(known && (known.rows.get(name) ?? IDLE)), name, use: listed.get(name) }));
  fill({ "#function-count": partOf(rows.length, tenant.functionCount) });
  find("#no-functions").hidden = tenant.functionCount > 0;
  find("#no-match").hidden = tenant.functionCount === 0 || rows.length > 0;
  table.show(rows);
}

find("#filter").addEventListener("input", () => {
  table.turnTo(0);
  feeds.onChange();
});
