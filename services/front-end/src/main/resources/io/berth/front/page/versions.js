// A function's versions and aliases, each with its figures.

/** @import {Activity, Details, Periods, Qualifier} from "./api.js" */
/** @import {Reading} from "./feed.js" */
import { LATEST, NO_FIGURES } from "./api.js";
import { fill, find } from "./dom.js";
import { noteOn } from "./feed.js";
import { bytes, dateAndTime, routeText } from "./format.js";
import { ACTIVITY_COLUMNS, IDLE } from "./functions.js";
import { current, linkTo } from "./place.js";
import { activity } from "./sources.js";
import { Table } from "./table.js";

/** @typedef {Qualifier & Partial<Periods> & {shares: string}} Row */

const ALL = 1e6;

/** @type {Table<Row>} */
const versions = new Table(
  "#version-table",
  [
    {
      title: "Version",
      value: ({ name }) => name,
      label: ({ name }) => ({
        text: name,
        href: linkTo({ function: current("function"), tab: "settings", version: name }),
      }),
    },
    {
      title: "Aliases",
      kind: "text",
      value: ({ shares }) => shares,
      label: ({ shares }) => shares || "–",
    },
    ...ACTIVITY_COLUMNS,
    {
      title: "Peak memory",
      kind: "minor",
      value: ({ hour }) => hour?.peakMemoryBytes ?? NaN,
      label: ({ hour }) => bytes(hour?.peakMemoryBytes ?? NaN),
    },
    {
      title: "Deployed",
      kind: "text",
      value: (one) => one.changedAtMs,
      label: (one) => dateAndTime(one.changedAtMs),
    },
  ],
  ({ route, shares, hour }) =>
    route.version === 0 ? Infinity : route.version + (shares || hour?.calls ? 2 ** 32 : 0),
);

/** @type {Table<Qualifier & Partial<Periods>>} */
const aliases = new Table("#alias-table", [
  { title: "Alias", value: ({ name }) => name },
  { title: "Sends calls to", kind: "text", value: ({ route }) => routeText(route) },
  ...ACTIVITY_COLUMNS.slice(0, 2).map((column) => ({
    ...column,
    title: `Its versions' ${column.title.toLowerCase()}`,
  })),
  {
    title: "Changed",
    kind: "text",
    value: (one) => one.changedAtMs,
    label: (one) => dateAndTime(one.changedAtMs),
  },
]);

/**
 * @param {Qualifier} alias
 * @returns {[string, number][]} the names of its versions, with their weights in millionths
 */
function weightsOf({ route: { version, secondVersion, secondWeight } }) {
  /** @type {[string, number]} */
  const first = [version ? String(version) : LATEST, ALL - secondWeight];
  return secondVersion ? [first, [String(secondVersion), secondWeight]] : [first];
}

/**
 * Workers count by version and do not know which alias a call named.
 * @param {Qualifier} alias
 * @param {Activity} known
 */
function hourOf(alias, known) {
  const hour = { ...NO_FIGURES };
  for (const [version] of weightsOf(alias)) {
    hour.calls += known.rows.get(version)?.hour.calls ?? 0;
    hour.errors += known.rows.get(version)?.hour.errors ?? 0;
  }
  return hour;
}

/**
 * @param {string} name
 * @param {Reading<Details>} reading
 */
export function showVersions(name, reading) {
  const known = activity.get(name).value;
  const all = reading.value?.qualifiers ?? [];
  const named = all.filter(({ isAlias }) => isAlias);
  /** @param {string} version */
  const sharesOf = (version) =>
    named
      .flatMap((alias) =>
        weightsOf(alias)
          .filter(([target]) => target === version)
          .map(([, weight]) => `${alias.name}\u00a0(${weight / 1e4}\u00a0%)`),
      )
      .join(", ");
  versions.show(
    all
      .filter(({ isAlias }) => !isAlias)
      .map((one) => ({
        ...(known && (known.rows.get(one.name) ?? IDLE)),
        ...one,
        shares: sharesOf(one.name),
      })),
  );
  aliases.show(named.map((one) => ({ ...one, hour: known && hourOf(one, known) })));
  find("#aliases").hidden = named.length === 0;
  fill({ "#version-note": noteOn(reading) });
}
