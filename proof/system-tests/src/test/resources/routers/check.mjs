// Usage: check.mjs PORT SPELLINGS ROUTER...
// Calls each router through each host of template.yaml, and prints the responses that are wrong.
import http from "node:http";
import { buffer } from "node:stream/consumers";

const [port, spellings, ...routers] = process.argv.slice(2);
const SITES = ["app", "app-http", "app-staged", "app-format1"];
const CASES = [
  ["200 home", "/"],
  ["200 all orders", "/orders"],
  ["200 own orders", "/user/orders"],
  ["200 a b", "/items/a%20b"],
  ["200 1,a&b", "/query?q=1&q=a%26b"],
  ["200 a=1; b=2 c=3 d=4", "/cookies", ["Cookie", "a=1; b=2"]],
  ['201 "é"', "/echo", ["Content-Type", "application/json", "Content-Length", "4"], '"é"'],
  [
    "201 a=1",
    "/echo",
    ["Content-Type", "application/x-www-form-urlencoded", "Transfer-Encoding", "chunked"],
    "a=1",
  ],
  ["200 00ff", "/image"],
  ["200 home", "/", ["Host", "x/admin/keys?"]],
];
const STARTS = ["/", "/.", "/x/..", "/prod", "/four", "/../prod", "//x", "/\\x", "/%2F", "/%20"];
const SLASHES = ["//", "%2F", "%252F", "\\", "%5C", "/./", "/x/%2e%2e/", ";x/", "%09/"];
const ENDS = [
  "/",
  "//",
  "/.",
  "#",
  "%23",
  "%3F",
  "%0A",
  "%20",
  "%00",
  ";",
  "\xa0",
  "\xa0#",
  "%C2%A0",
];

let seed = 1;

/** @param {number} bound */
function random(bound) {
  seed = (seed * 48271) % 2147483647;
  return seed % bound;
}

/** @type {(usual: string, others: string[], oneIn: number) => string} */
const vary = (usual, others, oneIn) => (random(oneIn) ? usual : others[random(others.length)]);

function spelling() {
  const middle = [..."admin/keys"].map((c) =>
    c === "/"
      ? vary(c, SLASHES, 4)
      : vary(c, [c.toUpperCase(), "%" + c.charCodeAt(0).toString(16)], 30),
  );
  return vary("", STARTS, 2) + "/" + middle.join("") + vary("", ENDS, 2);
}

/** @type {(site: string, router: string, path: string, more?: string[], body?: string) => Promise<string>} */
async function call(site, router, path, more = [], body) {
  const headers = ["Host", `${site}.default.localhost`, "x-router", router, ...more];
  const response = await new Promise((resolve, reject) =>
    http
      .request({ host: "127.0.0.1", port, method: body ? "POST" : "GET", path, headers }, resolve)
      .on("error", reject)
      .end(body),
  );
  const text = (await buffer(response)).toString(path === "/image" ? "hex" : "utf8");
  return [response.statusCode, text, ...(response.headers["set-cookie"] ?? [])].join(" ");
}

for (const router of routers) {
  for (const site of [...SITES, "app-url"]) {
    const isProtected = SITES.includes(site);
    const keys = [isProtected ? '403 {"message":"Forbidden"}' : "200 secret", "/admin/keys"];
    for (const [wanted, ...request] of [...CASES, keys]) {
      const got = await call(site, router, ...request);
      if (got !== wanted)
        console.log(`${router} at ${site}${request[0]}: wanted ${wanted}, got ${got}`);
    }
    for (let i = 0; isProtected && i < Number(spellings); i++) {
      const path = spelling();
      if ((await call(site, router, path)) === "200 secret")
        console.log(`${router} at ${site}: ${path} is not protected`);
    }
  }
}
