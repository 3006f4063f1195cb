// Follows and searches the logs of a function, or of the functions of an application.

/** @import {LogLine, LogPage, LogQuery} from "./api.js" */
import { readLogs, reasonOf } from "./api.js";
import { copyOf, field, fill, find, showOptions } from "./dom.js";
import { feeds } from "./feed.js";
import { mostActive } from "./figures.js";
import { counted } from "./format.js";
import { current } from "./place.js";

const MOST_LINES = 500;
const MOST_CHARS = 4_000;
const TYPING_MS = 250;
const INTERVAL_MS = 800;

/** Each function takes a query of its own, and adds this much to the interval. */
const MOST_FUNCTIONS = 12;
const FUNCTION_MS = 200;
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
const chosen = field("#log-function");

/** @type {string[]} */
let functions = [];

/** @type {LogQuery[] | undefined} */
let queries;

/** @type {LogQuery[] | undefined} */
let underWay;
let askedAtMs = 0;
let cutNote = "";
let lastDay = "";
let typing = 0;

/** Makes the next look at the logs start again from the address. */
export function closeLogs() {
  clearTimeout(typing);
  queries = undefined;
}

/**
 * @param {string[]} names of the functions
 * @param {boolean} isApplication
 */
export function showLogs(names, isApplication) {
  const isChanged = names.join() !== functions.join();
  functions = names;
  chosen.hidden = !isApplication;
  log.classList.toggle("several", isApplication);
  showOptions(
    chosen,
    [["", "All functions"], ...names.map((name) => /** @type {const} */ ([name, name]))],
    queries ? chosen.value : "",
  );
  if (!queries) {
    call.value = current("call");
    level.value = ["INFO", "WARN", "ERROR"].includes(current("level")) ? current("level") : "";
    text.value = "";
  }
  if (!queries || isChanged) {
    search();
  } else if (
    !feeds.isPaused &&
    performance.now() - askedAtMs >= INTERVAL_MS + (queries.length - 1) * FUNCTION_MS
  ) {
    refresh(queries);
  }
}

function search() {
  const names = chosen.value ? [chosen.value] : functions;
  const first = names.length > MOST_FUNCTIONS ? mostActive(names) : [];
  queries = [...new Set([...first, ...names])].slice(0, MOST_FUNCTIONS).map((name) => ({
    function: name,
    call: call.value.trim(),
    text: text.value.trim(),
    level: level.value,
    cursor: {},
  }));
  cutNote = "";
  lastDay = new Date().toDateString();
  log.replaceChildren();
  log.dataset.empty = "Loading logs…";
  fill({ "#log-note": "" });
  refresh(queries);
}

/** Whoever has scrolled up is reading, and the lines stay where they are. */
function isAtEnd() {
  return log.scrollHeight - log.scrollTop - log.clientHeight < 40;
}

/** @param {LogQuery[]} asked */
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
  const answers = await Promise.all(asked.map((query) => readLogs(query).catch(reasonOf)));
  if (asked !== queries) {
    return;
  }
  underWay = undefined;
  if (isAtEnd()) {
    answers.forEach((answer, i) => typeof answer === "string" || (asked[i].cursor = answer.cursor));
    show(
      answers.filter((answer) => typeof answer !== "string"),
      answers.filter((answer) => typeof answer === "string"),
      asked[0],
    );
  }
}

/**
 * @param {LogPage[]} pages
 * @param {string[]} failures why other functions have no page
 * @param {LogQuery | undefined} asked one of the queries
 */
function show(pages, failures, asked) {
  const isSearch = Boolean(asked?.text || asked?.level);
  const lines = pages.flatMap((page) => page.lines).filter(({ shown }) => shown.length > 0);
  const cut = pages.find((page) => page.cut);
  if (cut) {
    log.replaceChildren(); // they would not join up
    cutNote =
      isSearch && lines.length < MOST_LINES
        ? `The search covers the newest ${counted(cut.searched, "line")}.`
        : "These are the newest lines. 'berth logs' shows more.";
  }
  if (pages.length > 1) {
    lines.sort((a, b) => a.timeMs - b.timeMs);
  }
  log.append(...lines.slice(-MOST_LINES).map((line) => rowOf(line, asked?.text ?? "")));
  while (log.childElementCount > MOST_LINES) {
    log.firstElementChild?.remove();
  }
  log.scrollTop = log.scrollHeight;
  const absence = isSearch || asked?.call ? "No lines match." : "No logs yet.";
  log.dataset.empty = failures.length > 0 ? "" : absence;
  const gone = [...new Set(pages.flatMap((page) => Object.keys(page.gone)))];
  const notes = [
    ...failures,
    ...pages
      .flatMap((page) => Object.entries(page.unanswered))
      .map(([worker, reason]) => `Worker ${worker} did not respond: ${reason}`),
    gone.length > 0 &&
      `Lines may be missing, because these workers have left the cluster with their logs: ${gone.join(", ")}`,
    cutNote,
    !chosen.value &&
      functions.length > MOST_FUNCTIONS &&
      `These are the lines of ${MOST_FUNCTIONS} functions, the most active first. Choose another above.`,
  ];
  fill({ "#log-note": [...new Set(notes.filter(Boolean))].join("\n") });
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
  fill(
    { time: TIME.format(line.timeMs), button: line.requestId.slice(0, 8), b: line.function },
    row,
  );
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
level.addEventListener("change", search);
chosen.addEventListener("change", search);
// The log can be scrolled to its end only once it shows.
new ResizeObserver(() => log.scrollTo(0, log.scrollHeight)).observe(log);
