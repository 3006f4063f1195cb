// Generates Serverless projects, the same ones in every run.
import { createHash } from "node:crypto";

/**
 * @typedef {object} Project
 * @property {string} [name]
 * @property {Record<string, string>} files Text by path. "-> x" is a link, and *.sh is executable.
 * @property {Record<string, string>} [environment]
 * @property {Record<string, string>} [parameters]
 * @property {string} [stage]
 */

/** @type {(Project & {name: string})[]} */
export const projects = [];
let seed = "";

/** @param {number} bound */
function random(bound) {
  seed = createHash("sha256").update(seed).digest("hex");
  return parseInt(seed.slice(0, 8), 16) % bound;
}

/** @type {<T>(items: T[]) => T} */
const pick = (items) => items[random(items.length)];
/** @type {<T>(count: number, create: (index: number) => T) => T[]} */
const times = (count, create) => Array.from({ length: count }, (_, index) => create(index));
/**
 * Splits a table whose cells are at least two spaces apart. A § stands for a dollar sign.
 * @param {TemplateStringsArray} table
 */
const cells = (table) =>
  table.raw[0]
    .trim()
    .replaceAll("§", "$")
    .split(/\s{2,}/);
/** @param {string[]} names */
const tree = (names) => Object.fromEntries(names.map((name) => [name, name]));

/** @type {(kind: string, count: number, create: (index: number) => Project) => void} */
function add(kind, count, create) {
  for (let index = 0; index < count; index++) {
    seed = `${kind}-${index}`;
    projects.push({ name: seed, ...create(index) });
  }
}

const FILES = tree(cells`
  h.js  a.js  b.ts  README.md  Makefile  run.sh  .hidden  .env  .env.prod  .gitignore  npm-debug.log  yarn-error.log  .git/HEAD
  lib/a.js  lib/a.js.map  lib/a.test.js  lib/.env  lib/deep/b.js  lib/deep/c.json  lib/docs/x.md  docs/a.md  docs/img/1.png  docs/img/12.png
  pages/[id]/p.js  pages/i/p.js  pages/(shop)/p.js  pages/shop/p.js  my files/é.txt  c++/a$b.txt  .config/x.json  test
  node_modules/lodash.map/index.js  node_modules/@s/p/index.js  node_modules/@s/p/test/t.js  node_modules/sdk/README.md`);
const PATTERNS = cells`
  **  *  ./**  ./*  **/*  */**  */*  *.*  **/*.*  .*  **/.*  **.js  **.md  **.{js,ts}  *.js  **/*.js  ./**/*.js  **/*.map  **/*.test.*  ***
  lib  lib/  lib/*  lib/**  lib/**/*  lib/**.js  lib**  lib/*/**  lib/**/b.js  ./lib  ./lib/**  ./lib/a.js  lib/a.js  lib//a.js  lib/deep  l*
  docs  docs/**  **/docs  **/docs/**  **/docs/  */docs  docs/img/?.png  docs/img/{1..3}.png  docs/*/[0-9]*  **/[[:digit:]].png  DOCS/**
  {lib,docs}  {lib,docs}/**  *.{js,ts}  **/*.{md,js{,on}}  {a.js,lib/deep/**}  {a}.js  [ab].*  [!a].*  [^a].*  ?.?s  *.@(js|md)  +(a|b).*
  **/a?(.test).js  **/*.js*(.map)  lib/!(deep)/**  lib/!(a.js)  lib/!(*.test).js  node_modules/!(sdk|@s)/**  (lib|docs)/**  **/*.(md|png)
  pages/[id]/**  pages/[id]/p.js  pages/\[id\]/**  pages/(shop)/**  pages/(shop)/p.js  pages/\(shop\)/**  my files/**  **/é.*  c++/**  **/a§b.txt
  node_modules  node_modules/**  node_modules/@s/**  node_modules/**/test/**  **/test/**  **/test  .env  .env*  .gitignore  .config/**  absent/**`;
const OUTSIDE = tree(
  cells`../shared/rates.json  ../shared/a.md  ../shared/deep/d.js  ../shared/tool.sh  ../one.js  ../../common/c.js  ../lib/a.js`,
);
const PARENTS = cells`
  ../shared/**  ../shared/*  ../shared  ../shared/deep  ../shared/**/*.js  ../shared/rates.json  ./../shared/**  ../*.js  ../one.js  ../lib/**
  ../../common/**  ../{shared,lib}/**  ../s*/*.md  ../**/d.js  ../absent/**  ../app/lib/**  **/*.md  **/deep/**  shared/**  **`;
const LINKS = {
  "l.js": "-> a.js",
  chain: "-> l.js",
  alias: "-> lib",
  "lib/up": "-> ../docs",
  out: "-> ../shared",
  tool: "-> ../shared/tool.sh",
  broken: "-> nothing",
  "node_modules/own": "-> ../../../common",
  "node_modules/p": "-> @s/p",
  "node_modules/.bin/p": "-> ../@s/p/index.js",
};
const LINKED = cells`**  *  a.js  l.js  chain  alias  alias/**  alias/deep/*  lib/**  docs  out  out/**  out/*.md  **/*.js  broken  */up/**
  node_modules/@s/**  node_modules/p/test  node_modules/p/**  node_modules/own/**`;

/** @type {(pool: string[], most: number) => string[]} */
const some = (pool, most) => times(random(most + 1), () => pick(["", "!"]) + pick(pool));

/** @param {string[]} pool */
function selection(pool) {
  return random(4)
    ? { patterns: [...pick([[], [], ["!**"], ["!./**"]]), ...some(pool, 5), "h.js"] }
    : { exclude: some(pool, 4), include: some(pool, 2), patterns: ["h.js"] };
}

/** @type {(files: Project["files"], packages: object[], more?: object) => Project} */
function packaged(files, packages, more) {
  const functions = Object.fromEntries(
    packages.map((own, i) => [
      `f${i}`,
      { handler: "h.h", package: { individually: true, ...own } },
    ]),
  );
  const service = {
    service: "app",
    provider: { name: "aws", runtime: "nodejs20.x" },
    functions,
    ...more,
  };
  return { files: { ...files, "serverless.yml": JSON.stringify(service) } };
}

add("single", 15, (index) =>
  packaged(
    FILES,
    PATTERNS.filter((_, i) => i % 15 === index).flatMap((one) => [
      { patterns: [`!${one}`, "h.js"] },
      { patterns: ["!**", one, "h.js"] },
      { exclude: [one], include: ["h.js"] },
    ]),
  ),
);
add("patterns", 45, () =>
  packaged(FILES, [...times(4, () => selection(PATTERNS)), { individually: false }], {
    useDotenv: pick([true, undefined]),
    plugins: pick([undefined, { localPath: "./lib", modules: [] }]),
    package: { exclude: some(PATTERNS, 1), patterns: [...some(PATTERNS, 2), "Makefile"] },
  }),
);
const PARTS = cells`**  **  **  *  *  lib  docs  deep  {lib,docs}  {*,deep}  d*  *s  *.js  **.md  a.*  .*  [a-l]*  ???  @(lib|img)  *.!(js)  node_modules`;
add("composed", 8, () =>
  packaged(
    FILES,
    times(15, () => selection(times(5, () => times(1 + random(3), () => pick(PARTS)).join("/")))),
  ),
);
add("parents", 20, () =>
  packaged(
    { ...FILES, ...OUTSIDE },
    times(4, () => selection(PARENTS)),
  ),
);
add("links", 20, () =>
  packaged(
    { ...FILES, ...OUTSIDE, ...LINKS },
    times(4, () => selection(LINKED)),
  ),
);
add("layers", 8, (index) =>
  packaged({ ...FILES, ...OUTSIDE }, [{}, selection(PATTERNS)], {
    package: { patterns: some(cells`**/*.map  deep/**  lib/**  *.md`, 2) },
    layers: {
      tools: {
        path: cells`lib  ./lib  lib/  ../shared`[index % 4],
        package: { patterns: [...some(PATTERNS, 3), "a.*"] },
      },
    },
  }),
);

/**
 * Returns the files of an npm project with a random graph of installed packages.
 * @type {(prefix: string, more?: object) => Project["files"]}
 */
function installed(prefix, more) {
  const names = cells`a  b  c  d  e  f  g  i  @s/j  @s/k  lodash.map`;
  const needs = (/** @type {number} */ count) =>
    Object.fromEntries(times(count, () => [pick(names), "*"]));
  const files = {
    [`${prefix}package.json`]: JSON.stringify({
      dependencies: needs(2),
      devDependencies: needs(4),
      [pick(["optionalDependencies", "peerDependencies"])]: needs(random(2)),
      ...more,
    }),
  };
  for (const name of names) {
    const directory = `${prefix}node_modules/${name}`;
    const command = name.replace("@s/", "");
    const bin = pick([undefined, "cli.sh", { [command]: "cli.sh" }]);
    const field = pick(
      cells`dependencies  dependencies  optionalDependencies  peerDependencies  devDependencies`,
    );
    const needed = needs(random(3));
    files[`${directory}/package.json`] = JSON.stringify({
      name,
      version: "1.0.0",
      bin,
      [field]: needed,
    });
    files[`${directory}/cli.sh`] = name;
    if (bin) files[`${prefix}node_modules/.bin/${command}`] = `-> ../${name}/cli.sh`;
    for (const inner of Object.keys(needed).filter(() => field === "dependencies" && !random(3))) {
      files[`${directory}/node_modules/${inner}/package.json`] = JSON.stringify({
        name: inner,
        version: "2.0.0",
      });
    }
  }
  return files;
}

const MODULES = cells`node_modules/**  node_modules/a/**  ./node_modules/b/**  node_modules/@s  node_modules/.bin/*  **/*.sh`;
add("development", 14, (index) =>
  packaged(
    { "h.js": "", ...installed(""), ...(index % 5 ? {} : installed("api/")) },
    [{}, { patterns: [MODULES[0]] }, selection(MODULES)],
    { package: { excludeDevDependencies: index === 1 ? false : undefined } },
  ),
);
add("workspaces", 2, () =>
  packaged(
    {
      ...installed("", { workspaces: ["packages/*"] }),
      "node_modules/w": "-> ../packages/w",
      "packages/w/package.json": JSON.stringify({
        name: "w",
        version: "1.0.0",
        dependencies: { a: "*", b: "*" },
        devDependencies: { c: "*", d: "*" },
      }),
    },
    [{}],
  ),
);
add("linked-packages", 2, (index) => {
  const home = (/** @type {string} */ name) =>
    index ? `.pnpm/${name}@1.0.0/node_modules/${name}` : `../../${name}`;
  const entries = ["a", "b"].flatMap((name) => [
    [`node_modules/${name}`, `-> ${home(name)}`],
    [`node_modules/${home(name)}/package.json`, JSON.stringify({ name, version: "1.0.0" })],
  ]);
  return packaged(
    {
      ...Object.fromEntries(entries),
      "package.json": JSON.stringify({ dependencies: { a: "*" }, devDependencies: { b: "*" } }),
    },
    [{}],
  );
});
add("layers-development", 2, (index) =>
  packaged({ "h.js": "", ...installed(["tools/", "tools/nodejs/"][index]) }, [{}], {
    layers: { tools: { path: "tools" } },
  }),
);

/** @type {(values: string[], rest: string, provider?: string) => string} */
const service = (values, rest, provider = "") => `service: app
provider: {name: aws, runtime: nodejs20.x, ${provider}}
${rest}
functions:
  f:
    handler: h.h
    environment:
${values.map((value, i) => `      V${i}: ${value}\n`).join("")}`;

const PIECES = [
  ...cells`pa\§sword9  C:\temp  ab#cd  a #b  \n  \r  \\  \"  '  "  =  é  §  §§  §A  §{A}  §AB  §{LAST}  §SET  §{NONE}  §{NONE:-x y}
  §{EMPTY:-§{A}}  §{A-x}  §{A  \§{A}  §PRICE  {"k": 1}  word  1.10  “q”`,
  "`",
  " ",
  "\t",
  "\n",
];

function dotenv() {
  const lines = times(30, (i) => {
    const quote = pick(["", "", '"', '"', "'", "`"]);
    return [
      pick(["", "", "", "export ", "  ", "# ", "stray text\n", "\n"]),
      `E${random(10) ? i : random(30)}`,
      pick(["=", "=", "=", " = ", ": "]),
      quote,
      ...times(random(4), () => pick(PIECES)),
      quote,
      pick(["", "", "", " ", " # it's a note"]),
    ].join("");
  });
  const text = [
    "A=a",
    "AB=${A}b",
    "EMPTY=",
    "SET=file",
    "PRICE=5\\$",
    "a.b-c=dots",
    ...lines,
    "LAST=$A-last",
  ].join("\n");
  return pick(["", "\uFEFF"]) + text.replaceAll("\n", pick(["\n", "\n", "\r\n", "\r"]));
}

add("dotenv", 35, (index) => ({
  stage: pick([undefined, "prod"]),
  environment: { SET: "set", E3: pick(["real", "", "re$A"]) },
  files: {
    "h.js": "",
    ".env": dotenv(),
    [pick([".env.dev", ".env.prod", ".env.local"])]: dotenv(),
    "serverless.yml": service(
      [...times(30, (i) => `E${i}`), "a.b-c"].map((name) => `\${env:${name}, 'unset'}`),
      index ? "useDotenv: true" : "",
      pick(["", "stage: prod", `stage: "\${opt:stage, 'local'}"`]),
    ),
  },
}));

const SCALARS = cells`1.10  1.0  007  089  0o17  0x1F  -0b11  1_000  1e3  1E-7  12e34  1e999  .5  -.5  +1  5.  -0  0.000001  12345678901234567890  2e23  12:30
  1.2.3  yes  No  on  OFF  y  True  FALSE  tRue  '1.10'  !!str 1.10  !!int '07'  2024-01-05  2024-1-5  2024-02-31  2024-01-05T01:02:03Z
  2024-1-5 1:02:03.4567 +2  2024-01-05T01:02:03-05:30  ~  null  ''  .inf  .nan  "a\tb\u00e9"  a#b  a #b`;
const VARIABLES = cells`§{self:service}  §{sls:stage}  §{aws:region}  §{opt:stage, 'none'}  §{opt:region, self:provider.region, 'none'}
  §{self:provider.stage, 'none'}  §{self:custom.by.§{sls:stage}}  §{self:custom.list.1}  §{self:custom.list.9, 0}  §{self:custom.list.length}
  §{self:custom.zero, 1}  §{self:custom.off, true}  §{self:custom.nothing, 'x'}  §{self:custom.version}  §{self:custom.7}  §{self:custom.merged.dev}
  §{self:custom.all.b}  §{self:'custom.zero'}  §{env:SET}  §{env:SET }  §{env:EMPTY, 'x'}  §{env:NONE, env:SET}  §{env:NONE,''}  §{env:INNER}
  §{env:NONE, 1.10}  §{env:NONE, -007}  §{env:NONE, 1e3}  §{env:NONE, false}  §{env:NONE, "a\"\n\u00e9"}  §{env:NONE, 'a\n, }'}
  §{env:NONE, '§{self:service}-x'}  §{param:size}  §{param:colour}  §{param:none, 'x'}  §{file(c.yml):a}  §{file(./c.yml):b}  §{file('c.yml'):a}
  §{file(c.yml):yes}  §{file(c.yml):none, 2}  §{file(../c.json):n}  §{file(../c.json):list.0.k}  §{file(none.yml):a, 'x'}  §{file(t.txt)}
  §{file(sub/d.yml):a}  §{strToBool(§{env:FLAG})}  §{strToBool(False)}  §{AWS::Region}  §{Name}  §{a.b}  §{!Text}  §{A§{sls:stage}}  §x  a\b  -
  \§{self:service}  \\§{self:service}  \\\§{self:service}  \§{Name}`;
const ODD = cells`§{env:NONE}  §{env:NONE, null}  a§{env:NONE, null}  §{self:custom.none}  §{self:functions.f.environment.V0}  §{env:SET  §{env:NONE, word}
  a§{self:custom.by}  §{strToBool(yes)}  §{other:x}  §{self:custom.escaped}  §{self:provider.stage}  §{self:provider.region}  §{ env:SET}  §{env:NONE, §{env:SET}}
  §{file(c.yml):day}`;
const CUSTOM = `params: {default: {size: 1.50, colour: grey}, prod: {colour: 'red-\${sls:stage}'}}
custom:
  by: &by {dev: small, prod: large}
  merged: {<<: *by, prod: other}
  list: [a, b]
  zero: 0
  off: false
  nothing:
  version: 3.10
  007: agent
  escaped: \\\${sls:stage}
  all: \${file(c.yml)}`;

/** @type {(values: string[], provider?: string) => Project} */
const resolving = (values, provider) => ({
  stage: pick([undefined, "prod"]),
  parameters: random(2) ? {} : { size: pick(["2.50", "${self:service}"]) },
  environment: { SET: "set", EMPTY: "", FLAG: "1", INNER: "in-${self:service}" },
  files: {
    "serverless.yml": service(values, CUSTOM, provider),
    "c.yml": "a: 2.50\nb: ${self:service}-b\nday: 2024-01-05\nyes: no\n",
    "sub/d.yml": "a: ${file(c.yml):a}",
    "../c.json": '{"n": 1.0, "list": [{"k": 1e2}]}',
    "t.txt": pick(["one\n", "one\r\ntwo\r\n", "${sls:stage}"]),
  },
});

add("scalars", 3, (index) => resolving(SCALARS.filter((_, i) => i % 3 === index)));
add("variables", 35, () =>
  resolving(
    times(12, () => JSON.stringify(times(1 + random(2), () => pick(VARIABLES)).join(""))),
    pick([
      "",
      "stage: prod",
      "region: eu-west-1",
      `stage: "\${opt:stage, 'dev'}"`,
      "environment: {V0: shared, W: 1.0}",
    ]),
  ),
);
add("odd", ODD.length, (index) => resolving([ODD[index]]));
