// The totals and the last hour of a tenant or of one function.

/** @import {Activity, Figures, Tenant} from "./api.js" */
/** @import {Label} from "./dom.js" */
import { RECENT_S } from "./api.js";
import { showCharts, showTiles } from "./charts.js";
import { fill, find } from "./dom.js";
import { noteOn } from "./feed.js";
import { counted, duration, longDuration, number, percent } from "./format.js";
import { rates } from "./rates.js";
import { activity } from "./sources.js";

const MINUTE_MS = 60_000;
const LEAST_CALLS = 10;
const LEAST_DURATION_NS = 10e6;
const CLOCK = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" });

/**
 * @param {Figures | undefined} figures
 * @returns {Label}
 */
export function errorsOf(figures) {
  return figures?.errors
    ? { text: `${number(figures.errors)} (${percent(figures.errors, figures.calls)})`, tone: "bad" }
    : { text: number(figures ? 0 : NaN) };
}

/**
 * @param {Tenant} tenant
 * @param {string} name of a function, or empty for all
 */
export function showMonitor(tenant, name) {
  const reading = activity.get(name);
  const silent = Object.keys(reading.value?.unanswered ?? {});
  const note = silent.length > 0 ? `The figures of ${silent.join(", ")} are missing.` : "";
  fill({ "#history-note": noteOn(reading) || note });
  showTotals(tenant, name, reading.value);
  find("#charts").hidden = !reading.value;
  if (reading.value) {
    showHistory(reading.value, reading.seenAtMs);
  }
}

/**
 * @param {Tenant} tenant
 * @param {string} name
 * @param {Activity | undefined} known
 */
function showTotals(tenant, name, known) {
  const { recent, hour } = known ?? {};
  const one = tenant.functions.find((listed) => listed.name === name);
  const { inFlight = NaN, queued = NaN } = (name ? one : tenant) ?? {};
  const { throttles, waitNs } = rates.of(name);
  const limit =
    one && one.reserved >= 0
      ? `${number(one.reserved)} reserved`
      : `tenant's limit ${number(tenant.limit)}`;
  showTiles(find("#tiles"), {
    "Errors in the last hour": {
      value: { text: number(hour?.errors ?? NaN), tone: Boolean(hour?.errors) && "bad" },
      detail: hour?.calls
        ? `${percent(hour.errors, hour.calls)} of ${counted(hour.calls, "call")}`
        : "",
    },
    "Calls per second": {
      value: number((recent?.calls ?? NaN) / RECENT_S),
      detail: recent?.calls ? `${percent(recent.errors, recent.calls)} errors` : "",
    },
    "Throttles per second": {
      value: { text: number(throttles), tone: throttles > 0 && "warn" },
      detail: "calls that did not run",
    },
    "Average duration": {
      value: duration(recent?.meanNs ?? NaN),
      detail: recent?.calls ? `p99 ${duration(recent.p99Ns)}` : "",
    },
    "In flight": { value: number(inFlight), detail: tenant.limit < 0 ? "" : limit },
    Queued: {
      value: number(queued),
      detail: waitNs >= 0 ? `average wait ${duration(waitNs)}` : "",
    },
  });
}

/**
 * The three counts share a scale, so that their bars can be compared.
 * @param {Activity} known
 * @param {number} nowMs
 */
function showHistory({ minutes, hour }, nowMs) {
  const times = minutes.map((_, i) => CLOCK.format(nowMs - (minutes.length - 1 - i) * MINUTE_MS));
  const peak = Math.max(
    LEAST_CALLS,
    ...minutes.flatMap(({ calls, coldStarts }) => [calls, coldStarts]),
  );
  const counts = { times, format: number, least: peak };
  showCharts(find("#charts"), {
    Errors: {
      ...counts,
      values: minutes.map(({ errors }) => errors),
      summary: `${number(hour.errors)}, including ${counted(hour.timeouts, "timeout")}`,
      isBad: true,
    },
    Calls: {
      ...counts,
      values: minutes.map(({ calls }) => calls),
      summary: `${number(hour.calls)}, using ${longDuration(hour.cpuNs)} of CPU time`,
    },
    "Average duration": {
      times,
      format: duration,
      least: LEAST_DURATION_NS,
      values: minutes.map(({ meanNs }) => meanNs),
      summary: hour.calls ? `${duration(hour.meanNs)}, p99 ${duration(hour.p99Ns)}` : "no calls",
    },
    "Cold starts": {
      ...counts,
      values: minutes.map(({ coldStarts }) => coldStarts),
      summary: `${number(hour.coldStarts)}, and ${counted(hour.failedStarts, "failed start")}`,
    },
  });
}
