// Shows the view that the address names, and redraws it while somebody looks at the page.

/** @import {Overview} from "./api.js" */
/** @import {Reading} from "./feed.js" */
/** @import {Problem} from "./problems.js" */
import { useTicket } from "./api.js";
import { showApplication } from "./application.js";
import { showApplications } from "./applications.js";
import { fill, find, setLabel, showTabs } from "./dom.js";
import { showEvents } from "./events.js";
import { feeds } from "./feed.js";
import { showFunction } from "./function.js";
import { showFunctions } from "./functions.js";
import { closeLogs } from "./logs.js";
import { showMonitor } from "./monitor.js";
import { showNodes, summaryOfNodes } from "./nodes.js";
import { current, forget, linkTo } from "./place.js";
import { hasPlatform } from "./platform.js";
import {
  problemsOfApplications,
  problemsOfCluster,
  problemsOfFunctions,
  showProblems,
} from "./problems.js";
import { rates } from "./rates.js";
import { deploymentsOf, functionsOf } from "./releases.js";
import { showRoutes } from "./routes.js";
import { showServices } from "./services.js";
import { applications, nodes, noticeDeployments, overviews } from "./sources.js";
import { showUsage } from "./usage.js";
import { showWorkers } from "./workers.js";

const INTERVAL_MS = 1_000;
const LISTED_FUNCTIONS = 256;
const FORBIDDEN = 403;
const VIEWS = new Map([
  ["applications", "Applications"],
  ["functions", "Functions"],
  ["routes", "Routes"],
  ["events", "Events"],
  ["usage", "Usage"],
  ["cluster", "Cluster"],
]);
if (!hasPlatform) {
  ["applications", "events", "usage"].forEach((view) => VIEWS.delete(view));
}

/** @type {Reading<Overview>} */
let last = { failure: "", status: 0, seenAtMs: 0 };
let isPlanned = false;

/** Names the chosen function only if the leader might omit it, because browsers share the rest. */
function readOverview() {
  const isPartial = (last.value?.tenant.functionCount ?? 0) > LISTED_FUNCTIONS;
  const reading = overviews.get(isPartial ? current("function") : "");
  // The figures of the previous view stay until those of this one arrive.
  last = {
    ...(reading.seenAtMs < last.seenAtMs ? last : reading),
    failure: reading.failure,
    status: reading.status,
  };
  return last.status === FORBIDDEN ? undefined : last.value;
}

/** @param {Overview | undefined} overview */
function stateText(overview) {
  if (!overview) {
    return last.failure ? "Not connected" : "Connecting";
  }
  if (last.failure) {
    return `As of ${new Date(last.seenAtMs).toLocaleTimeString("en-GB")}`;
  }
  return feeds.isPaused ? "Paused" : "Live";
}

/**
 * @param {Overview | undefined} overview
 * @param {string} view
 */
function showHeader(overview, view) {
  const known = last.status === FORBIDDEN ? undefined : nodes.get();
  fill({
    "#state": stateText(overview),
    "#pause": feeds.isPaused ? "Resume" : "Pause",
    "#tenant": overview ? `Tenant ${overview.tenant.name}` : "",
    title: [
      current("function") || current("application") || VIEWS.get(view),
      overview?.tenant.name,
      "Berth",
    ]
      .filter(Boolean)
      .join(" · "),
  });
  find("#state").classList.toggle("live", stateText(overview) === "Live");
  setLabel(
    find("#health"),
    known?.value && !known.failure
      ? { ...summaryOfNodes(known.value), href: linkTo({ view: "cluster" }) }
      : "",
  );
  showTabs(find("#views"), VIEWS, view, (key) => linkTo({ view: key }));
}

/**
 * @param {Overview | undefined} overview
 * @param {string} view
 * @returns {string[]} the IDs of the parts to show
 */
function showView(overview, view) {
  if (view === "cluster" && last.status !== FORBIDDEN) {
    showNodes();
    showServices();
    if (overview) {
      showWorkers(overview.tenant);
    }
    return ["nodes", "services", ...(overview ? ["worker-card"] : [])];
  }
  if (!overview || !view) {
    return [];
  }
  const { tenant } = overview;
  if (view === "routes") {
    return showRoutes(tenant);
  }
  if (view === "events") {
    return showEvents(tenant);
  }
  if (view === "usage") {
    return showUsage(tenant);
  }
  if (view === "applications") {
    return current("application")
      ? showApplication(tenant, current("application"))
      : showApplications(tenant);
  }
  if (current("function")) {
    return showFunction(tenant, current("function"));
  }
  const deployments = applications.get().value?.applications.flatMap(deploymentsOf) ?? [];
  showMonitor(tenant, { name: "", deployments });
  showFunctions(tenant, "Functions");
  return ["monitor", "function-list"];
}

/**
 * @param {Overview | undefined} overview
 * @param {string} view
 * @returns {Problem[]}
 */
function problemsOf(overview, view) {
  if (last.failure || !overview) {
    return last.failure ? [{ text: last.failure, tone: "bad" }] : [];
  }
  const { tenant } = overview;
  const ofCluster = problemsOfCluster(tenant, view === "cluster");
  if (view === "functions") {
    const only = current("function") ? [current("function")] : undefined;
    return [...ofCluster, ...problemsOfFunctions(tenant, only)];
  }
  if (view === "applications") {
    const name = current("application");
    const chosen = applications.get().value?.applications.filter((one) => one.name === name) ?? [];
    return [
      ...ofCluster,
      ...problemsOfApplications(name),
      ...problemsOfFunctions(tenant, name ? chosen.flatMap(functionsOf) : undefined),
    ];
  }
  return ofCluster;
}

/**
 * Returns the view that the address names. Without one, the console starts from the applications
 * if there are any, and the view is empty until that is known.
 * @param {Overview | undefined} overview
 */
function chosenView(overview) {
  if (VIEWS.has(current("view"))) {
    return current("view");
  }
  if (current("function") || current("application")) {
    return current("function") ? "functions" : "applications";
  }
  const { value, failure } = overview ? applications.get() : { value: undefined, failure: "" };
  if (value?.applications.length) {
    return "applications";
  }
  return value || failure ? "functions" : "";
}

function show() {
  const overview = readOverview();
  if (overview) {
    rates.add(overview);
    noticeDeployments(overview.tenant);
  }
  const view = chosenView(overview);
  showHeader(overview, view);
  showProblems(problemsOf(overview, view));
  const shown = showView(overview, view);
  for (const part of document.querySelectorAll("[data-part]")) {
    part.toggleAttribute("hidden", !shown.includes(part.id));
  }
  find("main").classList.toggle("stale", last.failure !== "");
}

/** Responses often arrive together, and one drawing serves them all. */
function planToShow() {
  if (!isPlanned) {
    isPlanned = true;
    requestAnimationFrame(() => {
      isPlanned = false;
      show();
    });
  }
}

function navigate() {
  if (current("ticket") && last.value) {
    location.reload(); // it may be another tenant's
    return;
  }
  if (current("ticket")) {
    useTicket(current("ticket"));
    forget("ticket");
    overviews.expire();
    nodes.expire();
  }
  closeLogs();
  show();
}

feeds.onChange = planToShow;
window.addEventListener("hashchange", () => {
  navigate();
  window.scrollTo(0, 0);
  // The link that led here may be gone, which would leave a keyboard without a place.
  if (!document.activeElement?.checkVisibility() || document.activeElement === document.body) {
    find("main").focus({ preventScroll: true });
  }
});
find("#pause").addEventListener("click", () => {
  feeds.isPaused = !feeds.isPaused;
  show();
});
navigate();
// A hidden page gets no animation frames, so it requests nothing.
setInterval(planToShow, INTERVAL_MS);
