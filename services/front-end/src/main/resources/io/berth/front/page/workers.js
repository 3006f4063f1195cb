// The workers, with their load and a mark for each sandbox that the tenant has there.

/** @import {CpuFigures, Tenant, WorkerUse} from "./api.js" */
/** @import {Label} from "./dom.js" */
import { fill, find, setLabel, showRows } from "./dom.js";
import { byName, number, partOf } from "./format.js";

const MOST_MARKS = 60;
const MILLICORES = 1000;

/** @param {Tenant} tenant */
export function showWorkers(tenant) {
  fill({ "#worker-count": partOf(tenant.workers.length, tenant.workerCount) });
  showRows(find("#workers"), "#worker-row", byName(tenant.workers), showWorker);
}

/**
 * @param {WorkerUse} worker
 * @returns {Label}
 */
function flagOf({ state, cpu }) {
  const flags = [
    state !== "ACTIVE" && state.toLowerCase(),
    cpu?.faulty && "faulty",
    cpu?.slow && "slow",
    cpu && cpu.demand > cpu.available && "saturated",
  ];
  const isDown = cpu?.faulty || state === "DEAD";
  return { text: flags.filter(Boolean).join(", "), tone: isDown ? "bad" : "warn" };
}

/**
 * The gauge spans all cores: demand from the left, and other programs from the right.
 * @param {HTMLElement} row
 * @param {CpuFigures | undefined} cpu
 */
function showLoad(row, cpu) {
  find(".gauge.cpu", row).hidden = !cpu?.cores;
  if (!cpu?.cores) {
    fill({ ".load": "CPU load is not reported", ".cores": "" }, row);
    return;
  }
  const { cores, available, demand } = cpu;
  const texts = {
    ".load": `CPU load ${number(Math.round((100 * demand) / available))}\u00a0%`,
    ".cores": `· other programs use ${number((cores - available) / MILLICORES)} of ${number(cores / MILLICORES)} cores`,
  };
  fill(texts, row);
  find(".demand", row).style.width = `${(100 * Math.min(demand, available)) / cores}%`;
  find(".others", row).style.width = `${(100 * (cores - available)) / cores}%`;
}

/**
 * @param {HTMLElement} row
 * @param {WorkerUse} worker
 */
function showWorker(row, worker) {
  const { booked = 0, sandboxes } = worker;
  // The balancer counts a booked sandbox as busy, even while nothing runs in it.
  const counts = { ...sandboxes, BUSY: (sandboxes.BUSY ?? 0) - booked, BOOKED: booked };
  const states = Object.entries(counts)
    .filter(([, count]) => count > 0)
    .sort();
  const functions = Object.entries(worker.functions);
  const all = states.reduce((sum, [, count]) => sum + count, 0);
  const unnamed = functions.reduce((rest, [, count]) => rest - count, all);
  const names = functions.map(([name, count]) => `${name}\u00a0×${number(count)}`).join(", ");
  const texts = {
    h3: worker.name,
    ".zone": `zone ${worker.zone}`,
    ".memory": `${number(worker.usedMb)} of ${number(worker.memoryMb)} MB used by this tenant`,
    ".states":
      states.map(([state, count]) => `${number(count)} ${state.toLowerCase()}`).join(", ") ||
      "No sandboxes",
    ".names": unnamed ? `${names} and ${number(unnamed)} more` : names,
  };
  fill(texts, row);
  setLabel(find(".flag", row), flagOf(worker));
  showLoad(row, worker.cpu);
  find(".gauge .used", row).style.width = `${(100 * worker.usedMb) / worker.memoryMb}%`;
  // Of many sandboxes, the marks show the proportions.
  const perMark = Math.ceil(all / MOST_MARKS);
  const marks = states.flatMap(([state, count]) => Array(Math.ceil(count / perMark)).fill(state));
  showRows(find(".marks", row), "#mark-row", marks.entries(), (mark, state) => {
    mark.className = `mark ${state}`;
  });
}
