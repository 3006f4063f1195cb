// The workers, with a mark for each sandbox that the tenant has there.

/** @import {Tenant, WorkerUse} from "./api.js" */
import { fill, find, showRows } from "./dom.js";
import { byName, number, partOf } from "./format.js";

const MOST_MARKS = 60;

/** @param {Tenant} tenant */
export function showWorkers(tenant) {
  fill({ "#worker-count": partOf(tenant.workers.length, tenant.workerCount) });
  showRows(find("#workers"), "#worker-row", byName(tenant.workers), showWorker);
}

/**
 * @param {HTMLElement} row
 * @param {WorkerUse} worker
 */
function showWorker(row, worker) {
  const states = Object.entries(worker.sandboxes).sort();
  const functions = Object.entries(worker.functions);
  const all = states.reduce((sum, [, count]) => sum + count, 0);
  const unnamed = functions.reduce((rest, [, count]) => rest - count, all);
  const names = functions.map(([name, count]) => `${name}\u00a0×${number(count)}`).join(", ");
  const texts = {
    h3: worker.name,
    ".flag": worker.state === "ACTIVE" ? "" : worker.state.toLowerCase(),
    ".zone": `zone ${worker.zone}`,
    ".memory": `${number(worker.usedMb)} of ${number(worker.memoryMb)} MB`,
    ".states":
      states.map(([state, count]) => `${number(count)} ${state.toLowerCase()}`).join(", ") ||
      "No sandboxes",
    ".names": unnamed ? `${names} and ${number(unnamed)} more` : names,
  };
  fill(texts, row);
  find(".gauge div", row).style.width = `${(100 * worker.usedMb) / worker.memoryMb}%`;
  // Of many sandboxes, the marks show the proportions.
  const perMark = Math.ceil(all / MOST_MARKS);
  const marks = states.flatMap(([state, count]) => Array(Math.ceil(count / perMark)).fill(state));
  showRows(find(".marks", row), "#mark-row", marks.entries(), (mark, state) => {
    mark.className = `mark ${state}`;
  });
}
