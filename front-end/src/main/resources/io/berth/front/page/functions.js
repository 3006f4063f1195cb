// The table of functions, and the settings of the chosen one.

/** @import {FunctionUse, Tenant} from "./api.js" */
/** @import {Rates} from "./rates.js" */
import { field, fill, find, showRows } from "./dom.js";
import { bound, byName, duration, number, partOf } from "./format.js";

/** @param {FunctionUse} one */
function flagOf(one) {
  if (one.reserved === 0) {
    return "switched off";
  }
  if (one.failedStarts > 0) {
    return "fails to start";
  }
  if (one.reserved > 0 && one.inFlight >= one.reserved) {
    return "at its limit";
  }
  if (one.queuedForCpu) {
    return "waits for CPU";
  }
  return one.queuedForStartSlot ? "waits for a start slot" : "";
}

/**
 * @param {Tenant} tenant
 * @param {Rates} rates
 * @param {string} chosen
 */
export function showFunctions(tenant, rates, chosen) {
  const sought = field("#filter").value.trim().toLowerCase();
  const shown = tenant.functions.filter((one) => one.name.toLowerCase().includes(sought));
  fill({ "#function-count": partOf(shown.length, tenant.functionCount) });
  find("#no-functions").hidden = tenant.functionCount > 0;
  find("#function-table").hidden = shown.length === 0;
  showRows(find("#functions"), "#function-row", byName(shown), (row, one) => {
    const rate = rates.of(one.name);
    row.classList.toggle("resting", !(rate.calls || rate.refused || one.inFlight || one.queued));
    row.setAttribute("aria-current", String(one.name === chosen));
    find("a", row).setAttribute("href", `#${new URLSearchParams({ function: one.name })}`);
    const cells = {
      a: one.name,
      ".flag": flagOf(one),
      ".calls": number(rate.calls),
      ".mean": duration(rate.runNs),
      ".slow": bound(rate.p99Bucket, tenant.boundsNs),
      ".flight": number(one.inFlight) + (one.reserved < 0 ? "" : ` of ${number(one.reserved)}`),
      ".queued": number(one.queued),
      ".refused": number(rate.refused),
      ".sandboxes": number(one.sandboxes),
    };
    fill(cells, row);
  });
}

/**
 * @param {FunctionUse | undefined} one undefined: it is not among those that the leader told
 * @param {Rates} rates
 */
export function showFacts(one, rates) {
  const facts = one && {
    Kind: one.kind.toLowerCase(),
    Memory: `${number(one.memoryMb)} MB`,
    Timeout: duration(one.timeoutNs),
    Concurrency: one.reserved < 0 ? "shared" : `${number(one.reserved)} reserved`,
    "Queue limit": number(one.maxQueued),
    Provisioned: number(one.provisioned),
    "Calls per sandbox": number(one.perSandbox),
    "Average wait": duration(rates.of(one.name).waitNs),
  };
  showRows(find("#facts"), "#fact-row", Object.entries(facts ?? {}), (row, dd, dt) =>
    fill({ dt, dd }, row),
  );
}
