// Follows the log of the chosen function.

/** @import {LogLine, LogPage, LogQuery} from "./api.js" */
import { readLogs, reasonOf } from "./api.js";
import { copyOf, field, fill, find } from "./dom.js";
import { withoutColours } from "./format.js";

const MOST_LINES = 500;
const MOST_CHARS = 4_000;
const TYPING_MS = 250;
const TIME = new Intl.DateTimeFormat("en-GB", {
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  fractionalSecondDigits: 3,
});

const log = find("#log");
const call = field("#log-call");

/** @type {LogQuery} */
let query = { function: "", call: "", cursor: {} };

/** @type {LogQuery | undefined} */
let underWay;
let lastSource = "";
let typing = 0;

/**
 * @param {string} name of the function; empty: none
 * @param {string} id of one call; empty: all
 */
export function openLogs(name, id = "") {
  query = { function: name, call: id.trim(), cursor: {} };
  call.value = id;
  lastSource = "";
  log.replaceChildren();
  log.dataset.empty = "Loading logs…";
  fill({ "#log-note": "" });
  refreshLogs();
}

/** Whoever has scrolled up is reading, and the lines stay where they are. */
function isAtEnd() {
  return log.scrollHeight - log.scrollTop - log.clientHeight < 40;
}

export async function refreshLogs() {
  const asked = query;
  if (!asked.function || underWay === asked) {
    return;
  }
  if (!isAtEnd()) {
    fill({ "#log-note": "Scroll to the end for new lines." });
    return;
  }
  underWay = asked;
  const answer = await readLogs(asked).catch(reasonOf);
  if (asked !== query) {
    return;
  }
  underWay = undefined;
  if (typeof answer === "string") {
    log.dataset.empty = "";
    fill({ "#log-note": answer });
  } else if (isAtEnd()) {
    query.cursor = answer.cursor;
    show(answer);
  }
}

/** @param {LogPage} page */
function show(page) {
  if (page.cut) {
    log.replaceChildren(); // they would not join up
    lastSource = "";
  }
  log.append(...page.lines.map(rowOf));
  while (log.childElementCount > MOST_LINES) {
    log.firstElementChild?.remove();
  }
  log.scrollTop = log.scrollHeight;
  log.dataset.empty = query.call ? "No logs for this call." : "No logs yet.";
  const notes = Object.entries(page.unanswered).map(
    ([worker, reason]) => `Worker ${worker} did not respond: ${reason}`,
  );
  if (page.cut || log.childElementCount === MOST_LINES) {
    notes.push("These are the newest lines. 'berth logs' shows more.");
  }
  fill({ "#log-note": notes.join("\n") });
}

/**
 * Where a line comes from is said when that changes.
 * @param {LogLine} line
 */
function rowOf(line) {
  const row = copyOf("#line-row");
  const day = new Date(line.timeMs).toDateString();
  const source = [
    day !== new Date().toDateString() && day,
    line.function,
    line.worker,
    line.requestId.replace(/^(\w{8})-.*/, "$1"),
  ]
    .filter(Boolean)
    .join(" · ");
  const text =
    withoutColours(line.text.slice(0, MOST_CHARS)) + (line.text.length > MOST_CHARS ? "…" : "");
  fill({ button: source, time: TIME.format(line.timeMs), span: text }, row);
  const button = find("button", row);
  if (source + line.requestId === lastSource) {
    button.remove();
  } else if (line.requestId) {
    button.title = `Show only call ${line.requestId}`;
    button.tabIndex = -1; // hundreds of stops; the field above does the same
    button.addEventListener("click", () => openLogs(query.function, line.requestId));
  } else {
    button.setAttribute("disabled", "");
  }
  lastSource = source + line.requestId;
  return row;
}

call.addEventListener("input", () => {
  clearTimeout(typing);
  typing = window.setTimeout(() => openLogs(query.function, call.value), TYPING_MS);
});
