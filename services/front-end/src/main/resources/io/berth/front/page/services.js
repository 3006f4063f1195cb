// The health of the event store's members and of the tenant's front ends.

/** @import {FrontEnd, StoreMember} from "./api.js" */
/** @import {Label} from "./dom.js" */
import { fill, find } from "./dom.js";
import { noteOn } from "./feed.js";
import { total } from "./figures.js";
import { counted, number } from "./format.js";
import { hasPlatform } from "./platform.js";
import { events, services } from "./sources.js";
import { Table } from "./table.js";

/** @type {Table<StoreMember>} */
const memberTable = new Table("#member-table", [
  { title: "Member", value: ({ name }) => name },
  {
    title: "Health",
    kind: "text",
    value: ({ role }) => role,
    label: ({ role }) =>
      role === "SILENT" ? { text: "no response", tone: "bad" } : { text: "responds", tone: "good" },
  },
  {
    title: "Role",
    kind: "text",
    value: ({ role }) => (role === "SILENT" ? "–" : role.toLowerCase()),
  },
]);

/** @type {Table<FrontEnd & {keyName: string}>} */
const frontEndTable = new Table("#front-end-table", [
  { title: "Key", value: ({ keyName }) => keyName },
  { title: "Health", kind: "text", value: (one) => healthOf(one).text, label: healthOf },
]);

/**
 * @param {FrontEnd} frontEnd
 * @returns {Label}
 */
function healthOf({ isConnected, isReady }) {
  if (!isConnected) {
    return { text: "no contact", tone: "bad" };
  }
  return isReady ? { text: "ready", tone: "good" } : { text: "not ready", tone: "warn" };
}

/** Returns what the tenant has in the event store. */
function backlog() {
  const { queues, isCut } = events.get().value ?? {};
  if (!queues || isCut) {
    return "";
  }
  const waiting = total(queues, (queue) => queue.waiting);
  const failed = total(queues, (queue) => queue.failed);
  return `This tenant has ${number(waiting)} waiting and ${counted(failed, "failed event")}.`;
}

export function showServices() {
  const reading = services.get();
  const { members = [], frontEnds = [] } = reading.value ?? {};
  memberTable.show(members);
  // Several front ends may share a key.
  frontEndTable.show(frontEnds.map((one, i) => ({ ...one, keyName: one.name, name: String(i) })));
  find("#members").hidden = !hasPlatform;
  find("#no-members").hidden = !reading.value || members.length > 0;
  fill({
    "#member-note": noteOn(reading) || (members.length > 0 ? backlog() : ""),
    "#front-end-note":
      noteOn(reading) ||
      (frontEnds.length > 0 ? "Those that serve this tenant." : "No leader has listed them."),
  });
}
