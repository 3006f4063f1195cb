// A call from the browser.

/** @import {Alias, FunctionUse} from "./api.js" */
import { Refusal, invoke, reasonOf } from "./api.js";
import { field, fill, find, setText, showRows } from "./dom.js";
import { duration, readable, withoutColours } from "./format.js";

const LATEST = "$LATEST";
const payload = field("#payload");
const qualifier = field("#qualifier");

/**
 * By function, so that nothing is lost by a look at another one.
 * @type {Map<string, ReturnType<typeof newForm>>}
 */
const forms = new Map();
let form = newForm("");

/** @param {string} name */
function newForm(name) {
  return {
    name,
    payload: "{}",
    qualifier: LATEST,
    isRunning: false,
    outcome: "",
    result: "",
    tail: "",
  };
}

/** @param {string} name of the function */
export function openCall(name) {
  form.payload = payload.value;
  form = forms.get(name) ?? newForm(name);
  forms.set(name, form);
  payload.value = form.payload;
  qualifier.replaceChildren();
  show();
}

/** @param {FunctionUse | undefined} one */
export function showQualifiers(one) {
  const options = new Map([[LATEST, LATEST]]);
  one?.aliases.forEach((alias) => options.set(alias.name, describe(alias)));
  one?.versions.forEach((version) => options.set(String(version), `version ${version}`));
  // What was chosen stays, so that no call goes to other code unnoticed.
  if (!options.has(form.qualifier)) {
    options.set(form.qualifier, `${form.qualifier} (not listed)`);
  }
  showRows(qualifier, "#option-row", options, (option, text, value) => {
    if (!option.hasAttribute("value")) {
      option.setAttribute("value", value);
      option.toggleAttribute("selected", value === form.qualifier);
    }
    setText(option, text);
  });
}

/** @param {Alias} alias */
function describe({ name, route }) {
  const second = route.secondVersion
    ? `, ${route.secondWeight / 1e4} % to ${route.secondVersion}`
    : "";
  return `${name} → ${route.version || LATEST}${second}`;
}

function show() {
  fill({ "#outcome": form.outcome, "#result": form.result, "#tail": form.tail });
  find("#send").setAttribute("aria-disabled", String(form.isRunning));
  find("#answer").hidden = !form.result;
  find("#printed").hidden = !form.tail;
}

/** @param {Event} event */
async function submit(event) {
  event.preventDefault();
  const called = form;
  if (called.isRunning) {
    return;
  }
  Object.assign(called, { isRunning: true, outcome: "Running…", result: "", tail: "" });
  show();
  Object.assign(called, await call(`${called.name}:${qualifier.value}`), { isRunning: false });
  show();
}

/** @param {string} name */
async function call(name) {
  const startMs = performance.now();
  try {
    const answer = await invoke(name, payload.value.trim());
    const took = duration((performance.now() - startMs) * 1e6);
    const version = answer.version === LATEST ? "" : ` · version ${answer.version}`;
    return {
      outcome: `${answer.hasFailed ? "✗ Function error after" : "✓ Succeeded in"} ${took}${version}`,
      result: readable(answer.body) || "(empty)",
      tail: withoutColours(answer.tail),
    };
  } catch (problem) {
    const outcome =
      problem instanceof Refusal
        ? `✗ No result (HTTP ${problem.status})`
        : "✗ No response; it may have run";
    return { outcome, result: reasonOf(problem) };
  }
}

find("#call").addEventListener("submit", submit);
qualifier.addEventListener("change", () => (form.qualifier = qualifier.value));
payload.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
    submit(event);
  }
});
