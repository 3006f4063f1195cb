// Runs the framework's command on each project. They share one process, so its libraries load once.
import assert from "node:assert";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import { createRequire } from "node:module";
import os from "node:os";
import path from "node:path";
import zlib from "node:zlib";
import { projects } from "./projects.mjs";

/** @typedef {import("./projects.mjs").Project} Project */

const CHECK_EVERY = 30;
const [framework, recording] = process.argv.slice(2);
const load = createRequire(`${framework}/`);
const command = load.resolve("serverless/bin/serverless.js");
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "berth-record"));
const environment = {
  PATH: process.env.PATH,
  HOME: scratch,
  SLS_TELEMETRY_DISABLED: "1",
  SLS_NOTIFICATIONS_MODE: "off",
  AWS_ACCESS_KEY_ID: "dummy",
  AWS_SECRET_ACCESS_KEY: "dummy",
  AWS_EC2_METADATA_DISABLED: "true",
  npm_config_offline: "true",
  npm_config_update_notifier: "false",
};

/** @param {Record<string, string>} more */
function resetEnvironment(more) {
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, environment, more);
}

/** For a layer, the framework asks CloudFormation about the previous deployment. */
async function mockCloudFormation() {
  const server = http.createServer((_request, response) =>
    response
      .writeHead(400, { connection: "close" })
      .end(
        "<ErrorResponse><Error><Code>ValidationError</Code><Message>It does not exist</Message></Error></ErrorResponse>",
      ),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.unref().address());
  load("aws-sdk").config.update({ endpoint: `http://127.0.0.1:${port}` });
}

/** @param {string[]} args */
async function runHere(args) {
  // The framework's own modules keep state.
  for (const file of Object.keys(load.cache)) {
    if (/node_modules\/(serverless\/|@serverless\/dashboard-plugin\/(?!node_modules))/.test(file))
      delete load.cache[file];
  }
  process.argv = [process.execPath, command, ...args];
  createRequire(command)(command);
  await once(process, "beforeExit");
  process.removeAllListeners();
  const status = process.exitCode;
  process.exitCode = 0;
  return !status;
}

/** @param {string[]} args */
async function runAlone(args) {
  return spawnSync(process.execPath, [command, ...args]).status === 0;
}

/** @param {string} key */
async function filesOf(key) {
  const zip = await load("jszip").loadAsync(fs.readFileSync(`.serverless/${path.basename(key)}`));
  /** @type {Record<string, string>} */
  const files = {};
  for (const [name, entry] of Object.entries(zip.files)) {
    // A pattern can include the output directory, whose content depends on timing.
    if (name.includes(".serverless/")) continue;
    files[name] =
      (entry.unixPermissions & 0o100 ? "executable " : "") + (await entry.async("string"));
  }
  return files;
}

/**
 * Returns the files and variables of each function and layer, or null if the command fails.
 * @param {Project} project
 * @param {typeof runHere} run
 */
async function resultOf(project, run) {
  const directory = path.join(fs.mkdtempSync(`${scratch}/`), "services/app");
  for (const [name, text] of Object.entries(project.files)) {
    const file = path.join(directory, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    if (text.startsWith("-> ")) fs.symlinkSync(text.slice(3), file);
    else fs.writeFileSync(file, text, { mode: name.endsWith(".sh") ? 0o755 : 0o644 });
  }
  process.chdir(directory);
  resetEnvironment(project.environment ?? {});
  const args = [
    "package",
    ...Object.entries(project.parameters ?? {}).flatMap((pair) => ["--param", pair.join("=")]),
  ];
  if (!(await run(project.stage ? [...args, "--stage", project.stage] : args))) return null;
  const stack = JSON.parse(
    fs.readFileSync(".serverless/cloudformation-template-update-stack.json", "utf8"),
  );
  /** @type {Record<string, object>} */
  const result = {};
  for (const { Type: type, Properties: one } of Object.values(stack.Resources)) {
    if (type === "AWS::Lambda::Function") {
      result[one.FunctionName] = {
        files: await filesOf(one.Code.S3Key),
        variables: one.Environment?.Variables,
      };
    } else if (type === "AWS::Lambda::LayerVersion") {
      result[one.LayerName] = { files: await filesOf(one.Content.S3Key) };
    }
  }
  return result;
}

const known = fs.existsSync(recording)
  ? zlib.gunzipSync(fs.readFileSync(recording)).toString().split("\n")
  : [];
const lines = [];
try {
  resetEnvironment({});
  await mockCloudFormation();
  for (const [index, project] of projects.entries()) {
    const start = `{"project":${JSON.stringify(project)},`;
    let line = known.find((one) => one.startsWith(start));
    if (!line) {
      console.log(`Recording ${project.name}`);
      const result = await resultOf(project, runHere);
      if (index % CHECK_EVERY === CHECK_EVERY - 1 && !project.name.startsWith("layers")) {
        assert.deepStrictEqual(await resultOf(project, runAlone), result);
        console.log(`The plain command agrees on ${project.name}`);
      }
      line = JSON.stringify({ project, result });
    }
    lines.push(line);
  }
  fs.writeFileSync(recording, zlib.gzipSync(lines.join("\n"), { level: 9 }));
} finally {
  fs.rmSync(scratch, { recursive: true });
}
