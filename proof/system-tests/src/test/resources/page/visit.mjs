// A visitor of the console, in Chromium. LogsAndPageTest has set the cluster up.

import assert from "node:assert/strict";
import {
  alter,
  canReadIt,
  cell,
  follow,
  invoke,
  leaderPid,
  otherTicket,
  page,
  see,
  takeSteps,
  texts,
  ticket,
  url,
} from "./browser.mjs";
import { computesRates, readsErrorsThatAreCutAnywhere } from "./modules.mjs";

const MARKUP = "<img src=x>";
const NAMES = "#functions tbody th a";
const headers = { Authorization: `Bearer ${ticket}` };

/**
 * @param {string} name
 * @param {string} tab
 */
async function choose(name, tab) {
  await follow("Functions", name, tab);
  await see("#tabs [aria-current]", tab);
}

/** @param {string} payload */
async function call(payload) {
  await page.fill("#payload", payload);
  await page.click("#send");
}

/** @param {string} selector */
function look(selector) {
  return page.locator(selector).evaluate((element) => ({
    colour: getComputedStyle(element).color,
    symbol: getComputedStyle(element, "::before").content,
  }));
}

async function seesOnlyTheOwnTenant() {
  await page.goto(url);
  await see("#problems", "berth front-end link");
  assert.equal(await page.locator("[data-part]:visible").count(), 0);

  await page.goto(`${url}/#ticket=${otherTicket}&view=cluster`);
  await see("#workers", "hidden");
  await page.goto(`${url}/#ticket=${ticket}`);
  await see("#tenant", "Tenant default");
  assert.doesNotMatch(page.url(), /ticket/);
  // A tenant without applications starts from its functions.
  await see("#function-count:visible", "4");
  assert.deepEqual(await texts(NAMES), [MARKUP, "broken", "off", "talk"]);

  const body = JSON.stringify({ tenant: "shop", function: "hidden", call: "", cursor: {} });
  const answers = await Promise.all([
    fetch(`${url}/page/logs?text=first`, { method: "POST", body, headers }),
    fetch(`${url}/page/logs`, { method: "POST", body }),
    fetch(`${url}/page/logs`, { method: "POST", body: "{}", headers }),
    fetch(`${url}/page/PageFiles.class`),
    fetch(`${url}/page/..%2Fpage%2Fmain.js`),
  ]);
  assert.deepEqual(
    answers.map((answer) => answer.status),
    [404, 403, 400, 404, 404],
  );

  await page.goto(`${url}/#function=hidden`);
  await see("#no-function", "no such function");
}

async function testsAFunction() {
  await choose("off", "Test");
  await see("#function-state", "switched off");
  await call("{}");
  await see("#outcome", "Throttled (HTTP 429)");

  await choose("talk", "Test");
  const sent = page.waitForRequest(/\/invocations$/);
  await call("{no json");
  assert.match((await sent).headers()["amz-sdk-invocation-id"], /^[\d-]+$/);
  await see("#outcome", "HTTP 400");
  await call('{"fail": "on purpose"}');
  await see("#outcome", "Function error");
  await see("#result", "on purpose");
  const failed = await look("#outcome");

  await page.selectOption("#sample", "Function URL, POST");
  await page.click("#send");
  await see("#result", '"method": "POST"');
  const succeeded = await look("#outcome");
  assert.notEqual(succeeded.colour, failed.colour);
  assert.notEqual(succeeded.symbol, failed.symbol);

  await page.selectOption("#qualifier", "live");
  await choose("off", "Test");
  await choose("talk", "Test");
  await call(`{"say": "${MARKUP} grüßt", "id": [12345678901234567890]}`);
  await see("#outcome", /Succeeded in .* version 1/);
  assert.equal((await page.textContent("#result"))?.split("\n")[3], "    12345678901234567890");
  await see("#tail", `${MARKUP} grüßt`);
  await canReadIt("test");
}

async function seesErrorsFirst() {
  await invoke("broken", {});
  await follow("Functions");
  await see("#problems", /Cannot start:\s*broken.*No module named 'marked'/s);
  await see("#problems", /Errors in the last hour:\s*talk \(33\s%\)/);
  await see(
    "#tiles > :first-child",
    /Errors, last hour\s*\d+\s*33\s% of 3 calls, \d+ failed start/,
  );
  await see(`${cell("broken", "Errors, 1 h")} [data-tone=bad]`, /\d\sfailed start/);
  await see(`${cell("talk", "Errors, 1 h")} [data-tone=bad]`, "1 (33");
  assert.deepEqual(await texts(NAMES), ["broken", "talk", "off", MARKUP]);
  await canReadIt("functions");

  await page.getByRole("button", { name: "Name" }).click();
  assert.deepEqual(await texts(NAMES), [MARKUP, "broken", "off", "talk"]);
  await page.getByRole("button", { name: "Name" }).click();
  assert.deepEqual(await texts(NAMES), ["talk", "off", "broken", MARKUP]);
  await page.getByRole("button", { name: "Calls, 1 h" }).click();
  assert.equal((await texts(NAMES))[0], "talk");
}

async function searchesLogs() {
  await page.locator("#problems a", { hasText: "talk" }).click();
  await see("#log .ERROR", "ValueError: on purpose");
  await see("#log .ERROR", "raise ValueError");
  assert.equal(await page.locator("#log .line:not(.ERROR)").count(), 0);

  await page.selectOption("#log-level", "");
  await see("#log", "nothing");
  await canReadIt("logs");
  await page.fill("#log-text", " <IMG src ");
  await see("#log mark", "<img src");
  assert.deepEqual(await texts("#log span"), [`${MARKUP} grüßt`]);
  assert.equal(await page.locator("main img").count(), 0);

  await page.click("#log button");
  await see("#log", "END RequestId");
  assert.doesNotMatch(await page.innerText("#log"), /nothing/);
}

async function readsRecentCalls() {
  await follow("Calls");
  await see("#call-list", "Failed");
  assert.deepEqual(await texts("#call-list .outcome"), ["Succeeded", "Succeeded", "Failed"]);
  await page.locator("#call-list summary", { hasText: "version 1 · cold start" }).click();
  await see("#call-list [open]", /why cold\s*the function had no sandbox/);
  await canReadIt("calls");
  await follow("Show its logs");
  await see("#log", "grüßt");
  assert.doesNotMatch(await page.innerText("#log"), /nothing/);

  await choose("off", "Calls");
  await see("#call-list summary", /Throttled.*default\/off is disabled/s);
}

async function seesVersionsAndSettings() {
  await invoke("talk:2", { fail: "in an event" }, "Event");
  await choose("talk", "Monitor");
  await see("#failed", "ValueError: in an event");
  await see(cell("2", "Errors, 1 h"), "1 (100");
  await see(cell("1", "Aliases"), /canary\s\(90\s%\)/);
  await see(cell("1", "Calls, 1 h"), /^\s*1\s*$/);
  await see(cell("canary", "Sends calls to"), /90\s% to version\s1, 10\s% to version\s2/);
  await canReadIt("function");

  // The history is there when the page opens, and two errors do not fill a chart.
  await page.reload();
  await see("#charts [data-key=Errors]", "2, including 0 timeouts");
  assert.equal(await page.locator("#charts [data-key=Errors] i").count(), 60);
  assert.equal(await page.innerText("#charts [data-key=Errors] .top"), "10");
  const heights = await page
    .locator("#charts [data-key=Errors] i")
    .evaluateAll((bars) =>
      bars.map((bar) => parseFloat(getComputedStyle(bar, "::before").height) / bar.clientHeight),
    );
  assert.equal(heights.reduce((sum, height) => sum + height).toFixed(1), "0.2");
  await see("#urls a", /^http:\/\/[\w-]+\.default\.localhost:\d+\/$/);
  const shownUrl = await page.locator("#urls code").innerText();
  assert.equal((await (await fetch(shownUrl)).json()).requestContext.http.method, "GET");

  await follow("1");
  await see("#limit-facts", /Memory\s*128 MB/);
  await page.selectOption("#settings-version", "$LATEST");
  await see("#limit-facts", /Memory\s*256 MB.*Reserved concurrency\s*2/s);
  await see("#code-facts", /python.*talk\.handler.*bytes.*Deployed\s*\d.*TOKEN/s);
  const details = await fetch(`${url}/page/function?function=talk`, { headers });
  assert.doesNotMatch(await details.text(), /classified/);
  await canReadIt("settings");
}

async function seesRoutes() {
  await follow("Routes");
  await see("#route-count", /^4$/);
  assert.deepEqual(await texts("#route-table tbody th a"), [
    "ANY /admin/{proxy+}",
    "GET /old",
    "GET /items/{id}",
    "POST /orders",
  ]);
  await see(cell("web /admin/{proxy+} ANY", "Access"), `Closed: ${MARKUP}`);
  await see(cell("web /old GET", "Function"), "deleted");
  await canReadIt("routes");

  await follow("web");
  await see("#site-hosts", "www.example.com is not served");
  const link = await page.getAttribute("#site-hosts [href]", "href");
  assert.equal(link, `${url.replace("127.0.0.1", "web.default.localhost")}/`);
  await follow("Authorizer: off");
  await see("#function-name", "off");
  await see("#route-count:visible", /^1$/);
  assert.deepEqual(await texts("#route-table tbody th a"), ["POST /orders"]);
}

async function seesEvents() {
  await follow("Functions", "talk (1)");
  await see(`${cell("talk", "Failed")} [data-tone=bad]`, "1");
  await see("#failed", "ValueError: in an event");

  await alter("failures", ({ groups }) => groups.forEach((group) => (group.error = MARKUP)));
  await alter("events", ({ queues }) => {
    const queue = { isPaused: false, waiting: 1200, running: 2, failed: 0, overdueMs: 4000 };
    queues.push({ ...queue, name: "@orders", isPaused: true }, { ...queue, name: "gone" });
    queues[0].failed = 30;
  });
  await see("#failed", MARKUP);
  await see("#failure-count", "1 of 30");
  await see("#queues tbody th", /SQS queue orders\s*paused/);
  await see("#queues tbody th", /gone\s*deleted function/);
  assert.deepEqual(await texts("#queues th a[href]"), ["talk"]);
  await canReadIt("events");
  await page.unrouteAll({ behavior: "wait" });
}

async function seesUsage() {
  await follow("Usage");
  await see(cell("talk", "Requests"), /^\s*5\s*$/);
  await see("#usage-tiles [data-key=Requests]", /Requests\s*5\s*$/);
  assert.equal(await page.isVisible("#gaps"), false);

  await alter("usage", ({ gaps }) => gaps.push({ worker: "killed", lastReportMs: Date.now() }));
  await page.selectOption("#period", "week");
  await see("#gaps", "killed stopped reporting after");
  assert.equal(await page.locator("#usage-charts [data-key=Requests] i").count(), 7);
  await canReadIt("usage");

  await alter("usage", (report) => (report.hasStore = false));
  await page.selectOption("#period", "month");
  await see("#no-store:visible", "no event store");
  await page.unrouteAll({ behavior: "wait" });
}

async function seesLoad() {
  let isLoading = true;
  const callers = ["talk", "talk", "talk", "talk", "off"].map(async (name) => {
    while (isLoading) {
      await invoke(name, { sleep: 0.05 });
      await invoke("talk", { sleep: 0.05 });
    }
  });
  try {
    await follow("Functions");
    await page.locator("#filter").focus();
    await see(cell("talk", "In flight"), "2 of 2");
    await see("tr[data-key=talk] .flag", "at its limit");
    await see(cell("talk", "Queued"), /[123]/);
    await see(cell("talk", "Calls/s"), /^\s*[1-9]/);
    await see(`${cell("off", "Throttles/s")} [data-tone=warn]`, /[1-9]/);
    await see("#tiles", /average wait [1-9]/);
    assert.equal(await page.getAttribute(":focus", "id"), "filter");
    await follow("Cluster");
    await see("#workers .states", /[12] busy/);
    await see("#workers .load", /^CPU load \d/);
    await see("#workers .cores", /other programs use [\d.]+ of [\d.]+ cores/);
  } finally {
    isLoading = false;
    await Promise.all(callers);
  }
}

async function seesServers() {
  const healthy = {
    function: "talk",
    state: "HEALTHY",
    slots: 4,
    busy: 3,
    calls: 1200,
    failedAgoMs: -1,
    problem: "",
  };
  const failing = { ...healthy, state: "FAILING", busy: 0, failedAgoMs: 300, problem: MARKUP };
  await alter("overview", (overview) => {
    overview.tenant.functions.forEach((one) => one.name === "talk" && (one.kind = "SERVER"));
    overview.servers = [
      { ...healthy, name: "server-1" },
      { ...failing, name: "server-2" },
    ];
  });
  await follow("Functions", "server-2 of talk");
  await see("#function-state", "a server fails");
  assert.deepEqual(await texts("#servers tbody th a"), ["server-2", "server-1"]);
  await see(cell("server-2", "Last failure"), MARKUP);
  await see(cell("server-1", "Busy"), "3");
  await canReadIt("servers");
  await page.unrouteAll({ behavior: "wait" });
}

async function seesTroubledWorkers() {
  const healthy = { cores: 4000, available: 3000, demand: 1500, slow: false, faulty: false };
  const loads = {
    busy: healthy,
    crowded: { ...healthy, available: 1000, demand: 2500, slow: true },
    broken: { ...healthy, demand: 0, faulty: true },
    older: undefined,
  };
  await alter("overview", ({ tenant }) => {
    const [first] = tenant.workers;
    tenant.workers = Object.entries(loads).map(([name, cpu]) => ({ ...first, name, cpu }));
    tenant.workerCount = tenant.workers.length;
    for (const one of tenant.functions) {
      Object.assign(one, { inFlight: 0, queuedForCpu: one.name === "talk" ? 3 : 0 });
      one.queuedForStartSlot = one.name === MARKUP ? 1 : 0;
    }
  });
  await see("#problems", "A host problem prevents processes from starting on broken.");
  assert.deepEqual(await texts("#workers .flag"), ["faulty", "", "slow, saturated", ""]);
  assert.deepEqual(await texts("#workers .load"), [
    "CPU load 0\u00a0%",
    "CPU load 50\u00a0%",
    "CPU load 250\u00a0%",
    "CPU load is not reported",
  ]);
  await see("li[data-key=crowded] .cores", "other programs use 3 of 4 cores");
  assert.equal(await page.getAttribute("li[data-key=crowded] .others", "style"), "width: 75%;");
  assert.equal(await page.isVisible("li[data-key=older] .cpu"), false);
  await see(cell("member 0", "Role"), "leader");
  await see("#front-end-table tbody", /front-end.*ready/s);
  await canReadIt("cluster");

  await follow("Functions");
  await see("tr[data-key=talk] .flag", "waits for CPU");
  await see("#functions .flag", "waits for a start slot");
  const waiting = await look("#functions [data-key=talk] th .flag");
  const failing = await look("#functions [data-key=broken] th .flag");
  assert.notEqual(waiting.colour, failing.colour);
  assert.notEqual(waiting.symbol, failing.symbol);
  await page.unrouteAll({ behavior: "wait" });
}

async function outlivesLeaderAndConnection() {
  await follow("Cluster");
  await see("#health", "3 of 3 nodes healthy");
  const leader = await page
    .locator("#node-table tr", { hasText: "leader" })
    .getAttribute("data-key");
  process.kill(Number(leaderPid), "SIGKILL");
  await see(cell(leader, "Health"), "no response");
  await see("#problems", "Only 2 of 3 nodes healthy.");
  await see("#node-table", "leader");
  await see("#state", "Live");

  await page.context().setOffline(true);
  await see("#state", "As of");
  await see("#problems", "The front end is not responding.");
  await page.context().setOffline(false);
  await see("#state", "Live");
}

async function pausesWithAnAnswerUnderWay() {
  /** @type {import("playwright-core").Route} */
  const held = await new Promise((hold) => page.route("**/page/overview?*", hold, { times: 1 }));
  await page.click("#pause");
  await see("#state", "Paused");
  const delivered = page.waitForEvent("requestfinished", (request) => request === held.request());
  await held.fulfill({ json: { tenant: { name: "late", functions: [], workers: [] } } });
  await delivered;
  await follow("Functions");
  await see("#function-count:visible", "4");
  assert.equal(await page.innerText("#tenant"), "Tenant default");
  await page.click("#pause");
}

async function leavesNothingToTheNextTenant() {
  await choose("talk", "Test");
  await page.fill("#payload", "private");
  await page.evaluate(() => sessionStorage.clear());
  await see("#problems", "berth front-end link");
  assert.equal(await page.locator("[data-part]:visible").count(), 0);
  await page.goto(`${url}/#ticket=${otherTicket}&function=hidden&tab=test`);
  await see("#tenant", "Tenant shop");
  assert.equal(await page.inputValue("#payload"), "{}");
}

async function findsOneOfManyFunctions() {
  await follow("Functions");
  await see("#functions .range", "1–25 of 521");
  await page.click("#functions .next");
  await see("#functions .range", "26–50 of 521");
  await page.fill("#filter", " MANY-52");
  await see("#function-count", "2 of 521");
  await follow("many-520", "Settings");
  await see("#limit-facts", /Queue limit\s*1,000/);
}

async function findsOneOfManyRoutes() {
  await follow("Routes");
  await see("#route-table .range", "1–25 of 2,000");
  await page.fill("#route-filter", " get /PAGES/1999");
  await see("#route-count", "1 of 2,000");
  await follow("hidden:live");
  await see("#function-name", "hidden");
  await see("#route-table .range:visible", "1–25 of 2,000");
}

await takeSteps([
  seesOnlyTheOwnTenant,
  testsAFunction,
  seesErrorsFirst,
  searchesLogs,
  readsRecentCalls,
  seesVersionsAndSettings,
  seesRoutes,
  seesEvents,
  seesUsage,
  seesServers,
  seesLoad,
  seesTroubledWorkers,
  outlivesLeaderAndConnection,
  pausesWithAnAnswerUnderWay,
  leavesNothingToTheNextTenant,
  findsOneOfManyFunctions,
  findsOneOfManyRoutes,
  computesRates,
  readsErrorsThatAreCutAnywhere,
]);
