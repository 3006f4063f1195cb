// A visitor of applications and the manual. LogsAndPageTest has deployed "store" twice, split the
// alias of store-items between two versions, and given store-report code that cannot load.

import assert from "node:assert/strict";
import { get } from "node:http";
import {
  alter,
  canReadIt,
  cell,
  follow,
  invoke,
  otherTicket,
  page,
  see,
  takeSteps,
  texts,
  ticket,
  url,
} from "./browser.mjs";

const MARKUP = "<img src=x>";

/** @param {string} path of a request to the application's site */
function visit(path) {
  return new Promise((resolve, reject) => {
    const headers = { Host: "store.apps.localhost" };
    get(url, { path, headers }, (response) => resolve(response.resume().statusCode)).on(
      "error",
      reject,
    );
  });
}

/**
 * @param {string} route below /page/
 * @param {string} bearer a ticket
 * @param {object} [body]
 */
function ask(route, bearer, body) {
  return fetch(`${url}/page/${route}`, {
    method: body ? "POST" : "GET",
    headers: { Authorization: `Bearer ${bearer}` },
    body: JSON.stringify(body),
  });
}

async function startsFromApplications() {
  const statuses = [];
  for (const path of ["/items/1", "/items/<b>", "/items/lost", "/items/bad", "/nowhere"]) {
    statuses.push(await visit(path));
  }
  assert.deepEqual(statuses.slice(0, 4), [200, 200, 404, 500]);
  await invoke("store-report", {});
  for (const to of ["ada", "bob", MARKUP]) {
    await invoke("store-mail", { to, fail: "no such mailbox" }, "Event");
  }
  await invoke("store-mail", { to: "eve", fail: "mailbox is full" }, "Event");

  await page.goto(`${url}/#ticket=${ticket}`);
  await see("#tenant", "Tenant apps");
  await see("#views [aria-current]", "Applications");
  await see(cell("store", "Release"), /^\s*2\s*rollout at 25\s%/s);
  await see(cell("store", "5xx, 1 h"), /1 \(25\s%\)/);
  await see(cell("store", "Failed events"), "4");
  await see("tr[data-key=store] th .flag", "fails to start");
  await see("#functions-title", "Functions outside applications");
  assert.deepEqual(await texts("#functions tbody th a"), ["loner"]);
  await see("#problems", /5xx in the last hour:\s*store-items \(25\s%\)/);
  await see("#problems", /Cannot start:\s*store-report.*No module named 'marked'/s);
  await see("#problems", /Failed events:\s*store-mail \(4\)/);
  for (const line of await page.locator("#problems li").all()) {
    assert.ok((await line.boundingBox()).height < 40, await line.innerText());
  }
  await canReadIt("applications");
}

async function seesAnApplication() {
  await follow("store");
  await see("#application-release", "Release 2");
  await see("#application-urls", "store.apps.localhost");
  await see("#rollout-list", /store-items:live.*25\s% to version 2.*75\s% to version 1/s);
  await see("#tiles", /5xx, last hour\s*1\s*25\s% of 4 requests/);
  await see(cell("store-report", "Errors, 1 h"), /\d\sfailed start/);
  assert.deepEqual(await texts("#functions tbody th a"), [
    "store-report",
    "store-items",
    "store-mail",
  ]);
  await see("#deployments", /store release 2 \(\d\d:\d\d\), store release 1/);
  await page.locator('#charts [data-key="5xx responses"] i[title*=": 1"]').waitFor();
  await page.locator('#charts [data-key=Calls] .deployed[title*="store release 2"]').waitFor();
  await canReadIt("application");

  await page.selectOption("#range", "week");
  await see("#charts [data-key=Calls] .summary", /^8$/);
  assert.equal(await page.locator("#charts [data-key=Calls] i").count(), 56);
  await follow("store-items");
  await see("#charts [data-key=Calls] .summary", /^4$/);
  await page.selectOption("#range", "hour");
  await see("#trigger-table", /store\s*HTTP routes.*for GET \/items\/\{id\}/s);
  await see("#http-table [data-label='5xx, 1 h'] [data-tone=bad]", /^1 /);
  await page.locator("#function-owner a").click();

  await follow("Releases");
  await see(
    "#release-list li:first-child",
    /Release 2\s*current.*Changed functions\s*store-items\s*Parameters\s*Password/s,
  );
  await see(
    "#release-list li:last-child",
    /Release 1\s*previous.*3 functions, 1 route, 1 other trigger/s,
  );
  await alter("applications", ({ applications: [store] }) => {
    store.state = "deployment interrupted";
    store.unfinished = [{ ...store.current, number: 3, deployedAtMs: 0, functions: [MARKUP] }];
  });
  await alter("activity", ({ rows }) =>
    rows.push({ name: "store-mail:0", recent: {}, hour: { failedStarts: 2 } }),
  );
  await page.reload();
  await see("#problems", /Failed a start check in the last hour:\s*store-mail/);
  await see(
    "#release-list li:first-child",
    /Release 3\s*interrupted.*Added functions\s*<img src=x>/s,
  );
  await see("#problems", /Interrupted deployments:\s*store/);
  await see("#rollback", /berth apps rollback store\s*returns to release 2/);
  await canReadIt("releases");
  await page.unrouteAll({ behavior: "wait" });
}

async function seesTriggersAndLogs() {
  await alter("triggers", ({ mappings }) =>
    mappings.push({
      id: "1",
      function: "store-mail",
      kind: "SQS",
      source: "letters",
      batchSize: 10,
      isEnabled: true,
      problem: MARKUP,
    }),
  );
  await page.reload();
  await follow("Triggers");
  await see(cell("schedule store-once", "Calls it"), "cron(0 3 1 1 ? 2099) in UTC");
  await see(cell("mapping 1", "State"), MARKUP);
  await see("#problems", /Blocked mappings:\s*letters to store-mail/);
  await see(cell("store /items/{id} GET", "4xx, 1 h"), /^\s*1\s*$/);
  await see(cell("store /items/{id} GET", "Requests, 1 h"), /^\s*4\s*$/);
  await see("#route-note", "1 request matched no route");
  await canReadIt("triggers");
  await page.unrouteAll({ behavior: "wait" });

  await follow("Logs");
  await see("#log .line", /store-items.*looking for item bad/s);
  await see("#log .line", /store-mail.*mailing ada/s);
  await page.selectOption("#log-function", "store-mail");
  await see("#log", "mailing ada");
  assert.doesNotMatch(await page.innerText("#log"), /looking for/);

  for (const route of ["applications", "triggers"]) {
    assert.doesNotMatch(await (await ask(route, ticket)).text(), /classified/);
    assert.doesNotMatch(await (await ask(`${route}?tenant=apps`, otherTicket)).text(), /store/);
  }
}

async function followsErrors() {
  await follow("Errors");
  await see(cell("store-report", "Why it cannot start"), "No module named 'marked'");
  await see("#request-table tbody", /GET \/items\/bad\s*500/);
  assert.equal(await page.locator("#request-table tbody tr").count(), 1);
  await see("#failed details:last-child", "ValueError: mailbox is full");
  assert.deepEqual(await texts("#failed .count"), ["3 events", "1 event"]);
  await page.locator("#failed summary").first().click();
  const id = await page.locator("#failed [open] code", { hasText: "-" }).innerText();
  await see("#failed [open] pre", '"fail": "no such mailbox"');
  await canReadIt("errors");

  const refused = await Promise.all([
    ask(`payload?id=${id}`, otherTicket),
    ask(`payload?id=${id}`, "none"),
    ask("replay", "none", { ids: [id] }),
    ask("replay", ticket, { ids: ["x"] }),
    ask("replay", ticket, { ids: [] }),
    ask("replay", ticket, { ids: Array(501).fill(id) }),
    ask("failures", ticket),
  ]);
  assert.deepEqual(
    refused.map(({ status }) => status),
    [404, 403, 403, 400, 400, 400, 400],
  );
  const foreign = await ask("replay", otherTicket, { ids: [id] });
  assert.deepEqual(await foreign.json(), { replayed: 0, skipped: 1 });

  page.once("dialog", (question) => question.accept());
  await page.getByRole("button", { name: "Replay all 3" }).click();
  await see("#replayed", "Replayed 3 events.");
  await page.waitForFunction(() => {
    const groups = [...document.querySelectorAll("#failed details")];
    groups.forEach((group) => (group.open = true));
    return groups.some(({ textContent }) => /3 events.*1 replay/s.test(textContent));
  });
  await page.locator("#failed details", { hasText: "is full" }).getByRole("link").click();
  await see("#log", "mailing eve");
  assert.doesNotMatch(await page.innerText("#log"), /mailing ada/);
}

async function seesRequestsAndTestsARoute() {
  await follow("store", "store-items", "Calls");
  await see("#request-table", /GET \/items\/lost\s*404/);
  await see("#request-table", "GET /items/<b>");
  await canReadIt("requests");
  await page.locator("#request-table tr", { hasText: "/items/bad" }).getByRole("link").click();
  await see("#log", "looking for item bad");
  assert.doesNotMatch(await page.innerText("#log"), /item lost/);

  await follow("Test");
  await page.selectOption("#sample", "Its route GET /items/{id}");
  await page.click("#send");
  await see("#result", '"body": "/items/1"');
  await page.fill(
    "#payload",
    (await page.inputValue("#payload")).replace('"id": "1"', '"id": "bad"'),
  );
  await page.click("#send");
  await see("#outcome[data-tone=bad]", "Status 500");
  await page.selectOption("#sample", "Schedule");
  assert.match(await page.inputValue("#payload"), /"detail-type": "Scheduled Event"/);
}

async function readsTheManual() {
  await follow("Manual", "web console");
  await see("h1", "Web console");
  await canReadIt("manual");

  await follow("Contents", "the Lambda platform", "examples", "shop");
  await see("pre", "AWS::Serverless::Function");
  await follow("Contents", "Overview and quick start");
  await page.waitForFunction(() => document.querySelector("[src*=diagrams]")?.naturalWidth > 0);
  await page.getByRole("searchbox").fill("Life of a SANDBOX");
  await page.keyboard.press("Enter");
  await see("h1", "Search");
  await canReadIt("search");
  await follow("Architecture › Life of a sandbox");
  await see("h2:target", "Life of a sandbox");
}

await takeSteps([
  startsFromApplications,
  seesAnApplication,
  seesTriggersAndLogs,
  followsErrors,
  seesRequestsAndTestsARoute,
  readsTheManual,
]);
