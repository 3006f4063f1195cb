// The tenant's queues of events, and the failed events of one of them.

/** @import {EventQueue, Tenant} from "./api.js" */
import { fill, find, setLabel, showRows } from "./dom.js";
import { noteOn } from "./feed.js";
import { counted, dateAndTime, duration, errorText, number } from "./format.js";
import { current, linkTo } from "./place.js";
import { events, functionNames } from "./sources.js";
import { Table } from "./table.js";

/** Starts the name under which the store lists the messages that it sends to an SQS queue. */
const SQS_MARK = "@";

/** @param {string} queue */
export function nameOfQueue(queue) {
  return queue.startsWith(SQS_MARK) ? `SQS queue ${queue.slice(SQS_MARK.length)}` : queue;
}

/** @type {Table<EventQueue & {isFunction: boolean, isDeleted: boolean}>} */
const table = new Table(
  "#queues",
  [
    {
      title: "Target",
      value: ({ name }) => name,
      label: ({ name, isFunction }) => ({
        text: nameOfQueue(name),
        href: isFunction && linkTo({ function: name }),
      }),
      flag: ({ isDeleted, isPaused }) =>
        isDeleted ? "deleted function" : { text: isPaused ? "paused" : "", tone: "warn" },
    },
    {
      title: "Failed",
      value: ({ failed }) => failed,
      label: ({ name, failed }) => ({
        text: number(failed),
        tone: failed > 0 && "bad",
        href: failed > 0 && linkTo({ view: "events", queue: name }),
      }),
    },
    { title: "Waiting", value: ({ waiting }) => waiting },
    {
      title: "Overdue by",
      kind: "minor",
      value: ({ overdueMs }) => overdueMs,
      label: ({ overdueMs }) => duration(overdueMs > 0 ? overdueMs * 1e6 : NaN),
    },
    { title: "Running", value: ({ running }) => running },
  ],
  ({ failed }) => Math.sign(failed),
);

/**
 * @param {Tenant} tenant
 * @returns {string[]} the IDs of the parts to show
 */
export function showEvents(tenant) {
  const reading = events.get("");
  const { hasStore = true, isCut = false, queues = [] } = reading.value ?? {};
  const names = functionNames(tenant);
  const knowsAll = names.size >= tenant.functionCount;
  table.show(
    queues.map((queue) => {
      const isFunction = names.has(queue.name);
      return {
        ...queue,
        isFunction,
        isDeleted: knowsAll && !isFunction && !queue.name.startsWith(SQS_MARK),
      };
    }),
  );
  const notes = [
    noteOn(reading),
    isCut && `These are the first ${number(queues.length)} targets. 'berth events list' shows all.`,
    queues.length === 0 && "No recent events. Send one with 'berth invoke --async'.",
  ];
  fill({ "#event-note": notes.find(Boolean) || "" });
  if (!hasStore) {
    return ["no-store"];
  }
  const chosen = current("queue") || queues.find(({ failed }) => failed > 0)?.name;
  return chosen && showFailedEvents(chosen) ? ["events", "failures"] : ["events"];
}

/**
 * @param {string} queue the name of a function or of an SQS queue
 * @param {number} most how many to show
 * @returns {boolean} whether it has any
 */
export function showFailedEvents(queue, most = Infinity) {
  const { queues = [], failed: known = [] } = events.get(queue).value ?? {};
  const failed = known.slice(0, most);
  setLabel(
    find("#more-failures"),
    known.length > most ? { text: "Show more", href: linkTo({ view: "events", queue }) } : "",
  );
  const all = queues.find(({ name }) => name === queue)?.failed ?? 0;
  const part = all > failed.length ? `the oldest ${failed.length} of ` : "";
  fill({
    "#failures-title": `Failed events of ${nameOfQueue(queue)}`,
    "#failure-count": part + number(all),
  });
  showRows(
    find("#failed"),
    "#failure-row",
    new Map(failed.map((event) => [event.id, event])),
    (row, event) => {
      const target = event.function.startsWith(SQS_MARK) ? "" : event.function;
      const facts = [
        event.condition,
        target,
        counted(event.runs, "run"),
        dateAndTime(event.changedAt),
      ];
      fill({ code: event.id, ".facts": facts.filter(Boolean).join(" · ") }, row);
      setLabel(find(".error", row), {
        text: errorText(event.error) || event.condition,
        tone: "bad",
      });
    },
  );
  return failed.length > 0;
}
