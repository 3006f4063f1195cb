// The view of one function: its heading, its URLs and the chosen tab.

/** @import {Details, FunctionUse, Tenant} from "./api.js" */
import { LATEST } from "./api.js";
import { showTest } from "./call.js";
import { showCalls } from "./calls.js";
import { fill, find, setAttribute, setLabel, showRows } from "./dom.js";
import { showFailedEvents } from "./events.js";
import { stateOf } from "./functions.js";
import { showLogs } from "./logs.js";
import { showMonitor } from "./monitor.js";
import { current, linkTo } from "./place.js";
import { showRoutesOf } from "./routes.js";
import { showSettings } from "./settings.js";
import { activity, details } from "./sources.js";
import { showVersions } from "./versions.js";

const TABS = new Map([
  ["monitor", "Monitor"],
  ["calls", "Calls"],
  ["logs", "Logs"],
  ["test", "Test"],
  ["settings", "Settings"],
]);

const FAILED_EVENTS = 3;

let lastShape = "";

/**
 * @param {Tenant} tenant
 * @param {string} name
 * @returns {string[]} the IDs of the parts to show
 */
export function showFunction(tenant, name) {
  const use = tenant.functions.find((one) => one.name === name);
  expireDetailsIfChanged(use);
  const reading = details.get(name, LATEST);
  const isMissing = !use && reading.status === 404;
  const tab = TABS.has(current("tab")) ? current("tab") : "monitor";
  fill({ "#function-name": name });
  if (isMissing) {
    return ["function", "no-function"];
  }
  setLabel(
    find("#function-state"),
    stateOf({ name, use, recent: activity.get(name).value?.recent }),
  );
  showUrls(reading.value);
  showRows(find("#tabs"), "#link-row", TABS, (link, text, key) => {
    setLabel(link, { text, href: linkTo({ function: name, tab: key }) });
    setAttribute(link, "aria-current", key === tab && "page");
  });
  const frame = ["function", "function-head"];
  switch (tab) {
    case "calls":
      showCalls(name);
      return [...frame, "calls"];
    case "logs":
      showLogs(name);
      return [...frame, "logs"];
    case "test":
      showTest(name, use);
      return [...frame, "call"];
    case "settings":
      showSettings(name, use);
      return [...frame, "settings"];
    default:
      showMonitor(tenant, name);
      showVersions(name, reading);
      return [
        ...frame,
        "monitor",
        "versions",
        ...(showRoutesOf(tenant, name) ? ["routes"] : []),
        ...(showFailedEvents(name, FAILED_EVENTS) ? ["failures"] : []),
      ];
  }
}

/** @param {FunctionUse | undefined} use */
function expireDetailsIfChanged(use) {
  const { name, versions, aliases, memoryMb, timeoutNs, provisioned } = use ?? {};
  const shape = JSON.stringify([name, versions, aliases, memoryMb, timeoutNs, provisioned]);
  if (shape !== lastShape) {
    lastShape = shape;
    details.expire();
  }
}

/** @param {Details | undefined} known */
function showUrls(known) {
  const withUrl = (known?.qualifiers ?? []).filter(({ urlPath }) => urlPath);
  showRows(
    find("#urls"),
    "#url-row",
    new Map(withUrl.map((one) => [one.name, one])),
    (row, one) => {
      const access = one.isUrlPublic ? "Public URL" : "URL for signed requests";
      const texts = {
        span: one.isAlias ? `${access} of ${one.name}` : access,
        code: new URL(`.${one.urlPath}`, location.href).href,
        a: one.urlOfHost,
      };
      fill(texts, row);
      find("a", row).setAttribute("href", one.urlOfHost);
      find("a", row).hidden = !one.urlOfHost;
    },
  );
}
