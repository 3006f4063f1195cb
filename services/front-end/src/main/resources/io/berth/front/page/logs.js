// Follows and searches the log of the chosen function.

/** @import {LogLine, LogPage, LogQuery} from "./api.js" */
import { readLogs, reasonOf } from "./api.js";
import { copyOf, field, fill, find } from "./dom.js";
import { feeds } from "./feed.js";
import { counted } from "./format.js";
import { current } from "./place.js";

const MOST_LINES = 500;
const MOST_CHARS = 4_000;
const TYPING_MS = 250;
const INTERVAL_MS = 800;
const TIME = new Intl.DateTimeFormat("en-GB", {
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  fractionalSecondDigits: 3,
});

const log = find("#log");
const call = field("#log-call");
const text = field("#log-text");
const level = field("#log-level");

/** @type {LogQuery | undefined} */
let query;

/** @type {LogQuery | undefined} */
let underWay;
let askedAtMs = 0;
let cutNote = "";
let lastDay = "";
let typing = 0;

/** Makes the next look at the logs start again from the address. */
export function closeLogs() {
  clearTimeout(typing);
  query = undefined;
}

/** @param {string} name of the function */
export function showLogs(name) {
  if (!query) {
    call.value = current("call");
    level.value = ["INFO", "WARN", "ERROR"].includes(current("level")) ? current("level") : "";
    text.value = "";
    search(name);
  } else if (!feeds.isPaused && performance.now() - askedAtMs >= INTERVAL_MS) {
    refresh(query);
  }
}

/** @param {string} name */
function search(name = current("function")) {
  query = {
    function: name,
    call: call.value.trim(),
    text: text.value.trim(),
    level: level.value,
    cursor: {},
  };
  cutNote = "";
  lastDay = new Date().toDateString();
  log.replaceChildren();
  log.dataset.empty = "Loading logs…";
  fill({ "#log-note": "" });
  refresh(query);
}

/** Whoever has scrolled up is reading, and the lines stay where they are. */
function isAtEnd() {
  return log.scrollHeight - log.scrollTop - log.clientHeight < 40;
}

/** @param {LogQuery} asked */
async function refresh(asked) {
  if (underWay === asked) {
    return;
  }
  if (!isAtEnd()) {
    fill({ "#log-note": "Scroll to the end for new lines." });
    return;
  }
  underWay = asked;
  askedAtMs = performance.now();
  const answer = await readLogs(asked).catch(reasonOf);
  if (asked !== query) {
    return;
  }
  underWay = undefined;
  if (typeof answer === "string") {
    log.dataset.empty = "";
    fill({ "#log-note": answer });
  } else if (isAtEnd()) {
    asked.cursor = answer.cursor;
    show(answer, asked);
  }
}

/**
 * @param {LogPage} page
 * @param {LogQuery} asked
 */
function show(page, asked) {
  const isSearch = Boolean(asked.text || asked.level);
  if (page.cut) {
    log.replaceChildren(); // they would not join up
    cutNote =
      isSearch && page.lines.length < MOST_LINES
        ? `The search covers the newest ${counted(page.searched, "line")}.`
        : "These are the newest lines. 'berth logs' shows more.";
  }
  for (const line of page.lines.filter(({ shown }) => shown.length > 0)) {
    log.append(rowOf(line, asked.text));
  }
  while (log.childElementCount > MOST_LINES) {
    log.firstElementChild?.remove();
  }
  log.scrollTop = log.scrollHeight;
  log.dataset.empty = isSearch || asked.call ? "No lines match." : "No logs yet.";
  const notes = Object.entries(page.unanswered).map(
    ([worker, reason]) => `Worker ${worker} did not respond: ${reason}`,
  );
  fill({ "#log-note": [...notes, cutNote].filter(Boolean).join("\n") });
}

/**
 * @param {LogLine} line
 * @param {string} sought
 */
function rowOf(line, sought) {
  const row = copyOf("#line-row");
  const day = new Date(line.timeMs).toDateString();
  if (day !== lastDay) {
    row.dataset.day = lastDay = day;
  }
  row.classList.add(line.level);
  fill({ time: TIME.format(line.timeMs), button: line.requestId.slice(0, 8) }, row);
  row.title = `${line.function} on ${line.worker}`;
  const message = line.shown.join("\n");
  find("span", row).append(
    ...marked(message.slice(0, MOST_CHARS), sought),
    message.length > MOST_CHARS ? "…" : "",
  );
  const button = find("button", row);
  if (line.requestId) {
    button.title = `Show only request ${line.requestId}`;
    button.tabIndex = -1; // hundreds of stops; the field above does the same
    button.addEventListener("click", () => {
      call.value = line.requestId;
      text.value = level.value = "";
      search();
    });
  } else {
    button.remove();
  }
  return row;
}

/**
 * @param {string} message
 * @param {string} sought
 * @returns {(string | Node)[]}
 */
function marked(message, sought) {
  if (!sought) {
    return [message];
  }
  const pattern = new RegExp(`(${sought.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")})`, "i");
  return message
    .split(pattern)
    .map((part, i) =>
      i % 2 ? Object.assign(document.createElement("mark"), { textContent: part }) : part,
    );
}

for (const input of [call, text]) {
  input.addEventListener("input", () => {
    clearTimeout(typing);
    typing = window.setTimeout(() => search(), TYPING_MS);
  });
}
level.addEventListener("change", () => search());
// The log can be scrolled to its end only once it shows.
new ResizeObserver(() => log.scrollTo(0, log.scrollHeight)).observe(log);
