// What the console asks of its front end. The types mirror the responses of the routes in Java.

import { hasPlatform } from "./platform.js";

/**
 * @typedef {{leader: number, term: number, nodes: number, timeMs: number, tenant: Tenant}} Overview
 * @typedef {{name: string, inFlight: number, limit: number, reserved: number, queued: number,
 *   boundsNs: number[], functionCount: number, functions: FunctionUse[], workerCount: number,
 *   workers: WorkerUse[]}} Tenant
 * @typedef {{name: string, kind: string, memoryMb: number, timeoutNs: number, reserved: number,
 *   provisioned: number, perSandbox: number, maxQueued: number, inFlight: number, queued: number,
 *   queuedForCpu?: number, queuedForStartSlot?: number, sandboxes: number, failedStarts: number,
 *   versions: number[], aliases: Alias[], counts: Counts, servers: Server[], lanes: Lane[]}} FunctionUse
 * @typedef {{team: string, model: string, held: number, waiting: number, longestMs: number,
 *   why: string}} Lane
 * @typedef {{function: string, name: string, state: string, slots: number, busy: number,
 *   calls: number, failedAgoMs: number, problem: string, models?: string}} Server
 * @typedef {{version: number, secondVersion: number, secondWeight: number}} Route
 * @typedef {{name: string, route: Route}} Alias
 * @typedef {{runs: number, runNs: number, runBuckets: number[], waitNs: number, cold: number,
 *   refused: number}} Counts
 * @typedef {{name: string, state: string, zone: number, memoryMb: number, usedMb: number,
 *   sandboxes: Record<string, number>, functions: Record<string, number>, cpu?: CpuFigures,
 *   booked?: number}} WorkerUse
 * @typedef {{cores: number, available: number, demand: number, slow: boolean,
 *   faulty: boolean}} CpuFigures in millicores
 * @typedef {{timeMs: number, worker: string, function: string, requestId: string, level: string,
 *   shown: string[]}} LogLine
 * @typedef {{function: string, call: string, text: string, level: string,
 *   cursor: Record<string, number>}} LogQuery
 * @typedef {{lines: LogLine[], cut: boolean, searched: number, cursor: Record<string, number>,
 *   unanswered: Record<string, string>, gone: Record<string, number>}} LogPage
 * @typedef {{hasStore: boolean, isCut: boolean, queues: EventQueue[]}} Events
 * @typedef {{name: string, isPaused: boolean, waiting: number, running: number, failed: number,
 *   overdueMs: number}} EventQueue
 * @typedef {{function: string, condition: string, error: string, events: FailedEvent[]}} FailureGroup
 * @typedef {{id: string, failedAtMs: number, runs: number, replays: number,
 *   payloadBytes: number}} FailedEvent
 * @typedef {typeof NO_FIGURES} Figures
 * @typedef {{recent: Figures, hour: Figures}} Periods the last 10 seconds and the last hour
 * @typedef {Periods & {name: string, failingVersion: number}} ActivityRow
 * @typedef {Periods & {rows: Map<string, ActivityRow>, minutes: Figures[],
 *   unanswered: Record<string, string>}} Activity
 * @typedef {{settings: Settings, qualifiers: Qualifier[]}} Details
 * @typedef {{version: string, kind: string, description: string, runtime: string, handler: string,
 *   codeBytes: number, logFormat: string, memoryMb: number, timeoutNs: number, keepAliveNs: number,
 *   labels: string, perSandbox: number, startProblem: string, variables: string[],
 *   layers: string[], isolatesTenantIds: boolean, image?: Image}} Settings
 * @typedef {{uri: string, digest: string, architecture: string, status: string,
 *   config: {entryPoint: string[], command: string[], workingDirectory: string}}} Image
 * @typedef {{name: string, isAlias: boolean, changedAtMs: number, provisioned: number,
 *   description: string, urlPath: string, urlOfHost: string, isUrlPublic: boolean,
 *   route: Route}} Qualifier
 * @typedef {{id: string, function: string, state: string, reason: string, placement: string,
 *   ageNs: number, waitedNs: number, runNs: number, bookedCalls: number,
 *   explanation: Record<string, string>}} Call
 * @typedef {{count: number, responding: NodeHealth[]}} Nodes
 * @typedef {{node: number, isLeader: boolean, problem: string, term: number,
 *   commitPosition: number}} NodeHealth
 * @typedef {{name: string, requests: number, durationUs: number, gbSeconds: number,
 *   cpuSeconds: number, provisionedGbSeconds: number}} UsageSum
 * @typedef {{hasStore: boolean, functions: UsageSum[], hours: UsageSum[],
 *   gaps: {worker: string, lastReportMs: number}[]}} Usage
 * @typedef {{name: string, application: string, urls: string[], unassignedHosts: string[],
 *   routes: HttpRoute[]}} Site
 * @typedef {{method: string, path: string, function: string, format: string, isStreamed: boolean,
 *   hasCors: boolean, access: "public" | "iam" | "authorizer" | "jwt" | "closed", detail: string}} HttpRoute
 * @typedef {{name: string, state: string, current: Release | null, previous: Release | null,
 *   unfinished: Release[]}} Application
 * @typedef {{number: number, deployedAtMs: number, isDamaged: boolean, functions: string[],
 *   changed: string[], routes: number, triggers: number, parameters: string[]}} Release
 * @typedef {{name: string, function: string, expression: string, zone: string, isEnabled: boolean,
 *   nextMs: number, lastMs: number, missed: number}} Schedule
 * @typedef {{id: string, function: string, kind: "SQS" | "KAFKA", source: string, batchSize: number,
 *   isEnabled: boolean, problem: string, processed: number, failed: number}} Mapping
 * @typedef {{name: string, role: "LEADER" | "FOLLOWER" | "SILENT"}} StoreMember
 * @typedef {{name: string, isConnected: boolean, isReady: boolean}} FrontEnd
 * @typedef {typeof NO_HTTP} HttpFigures
 * @typedef {{recent: HttpFigures, hour: HttpFigures}} HttpPeriods
 * @typedef {HttpPeriods & {site: string, route: string, function: string}} RouteFigures
 * @typedef {HttpPeriods & {rows: Map<string, HttpPeriods & {name: string}>, routes: RouteFigures[],
 *   minutes: HttpFigures[], unanswered: Record<string, string>}} Http
 * @typedef {{requestId: string, call: string, method: string, path: string, function: string,
 *   version: string, status: number, tookNs: number, ageNs: number}} HttpRequest
 */

export const LATEST = "$LATEST";

/** Ends the name of the temporary function in which a deployment starts new code. */
export const TRIAL = ":0";

/** The period of `recent` figures. */
export const RECENT_S = 10;

export const NO_FIGURES = {
  calls: 0,
  errors: 0,
  timeouts: 0,
  coldStarts: 0,
  failedStarts: 0,
  meanNs: NaN,
  p99Ns: NaN,
  cpuNs: 0,
  peakMemoryBytes: NaN,
};

export const NO_HTTP = {
  requests: 0,
  clientErrors: 0,
  serverErrors: 0,
  meanNs: NaN,
  p50Ns: NaN,
  p95Ns: NaN,
  p99Ns: NaN,
};

const PATIENCE_MS = 24_000;

const TICKET = "berth-ticket";

/** The front end has said no. */
export class Refusal extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** @param {string} text of `berth front-end link` */
export function useTicket(text) {
  sessionStorage.setItem(TICKET, text);
}

/** @param {unknown} problem what a request has thrown */
export function reasonOf(problem) {
  return problem instanceof Refusal ? problem.message : "The front end is not responding.";
}

/**
 * @param {string} path
 * @param {RequestInit} options
 */
async function send(path, options) {
  const headers = new Headers(options.headers);
  const ticket = sessionStorage.getItem(TICKET);
  if (ticket) {
    headers.set("Authorization", `Bearer ${ticket}`);
  }
  const response = await fetch(path, { ...options, headers });
  if (!response.ok) {
    const body = await response.json().catch(() => ({}));
    const message = body.message ?? body.Message ?? `The response is HTTP ${response.status}.`;
    throw new Refusal(response.status, body.Reason ? `${message} (${body.Reason})` : message);
  }
  return response;
}

/**
 * @param {string} route below /page/
 * @param {Record<string, string>} query
 */
async function read(route, query = {}, patienceMs = PATIENCE_MS) {
  const signal = AbortSignal.timeout(patienceMs);
  return (await send(`page/${route}?${new URLSearchParams(query)}`, { signal })).json();
}

/**
 * @param {string} route below /page/
 * @param {object} body
 * @param {Record<string, string>} query
 */
async function post(route, body, query = {}) {
  const options = {
    method: "POST",
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(PATIENCE_MS),
  };
  return (await send(`page/${route}?${new URLSearchParams(query)}`, options)).json();
}

/**
 * @param {string} name of a function that must be listed; may be empty
 * @returns {Promise<Overview>}
 */
export async function readOverview(name) {
  /** @type {Overview & {servers?: Server[], pools?: {function: string, lanes: Lane[]}[]}} */
  const {
    servers = [],
    pools = [],
    ...overview
  } = await read("overview", { function: name }, PATIENCE_MS / 3);
  for (const use of overview.tenant.functions) {
    use.servers = use.kind === "SERVER" ? servers.filter((one) => one.function === use.name) : [];
    use.lanes = pools.find((one) => one.function === use.name)?.lanes ?? [];
  }
  return overview;
}

/** @returns {Promise<{names: string[]}>} */
export function readNames() {
  return read("names");
}

/** @param {Partial<Figures>} figures without those that are 0 */
function completed(figures) {
  return { ...NO_FIGURES, ...figures };
}

/**
 * @template {Periods} T
 * @param {T} periods
 */
function withBothCompleted(periods) {
  return { ...periods, recent: completed(periods.recent), hour: completed(periods.hour) };
}

/**
 * @param {string} name of a function, for a row per version; empty for a row per function
 * @returns {Promise<Activity>}
 */
export async function readActivity(name) {
  /** @type {Omit<Activity, "rows"> & {rows: ActivityRow[]}} */
  const activity = await read("activity", { function: name });
  return {
    ...withBothCompleted(activity),
    rows: new Map(activity.rows.map((row) => [row.name, withBothCompleted(row)])),
    minutes: activity.minutes.map(completed),
  };
}

/**
 * @param {string} name
 * @param {string} version whose settings are wanted
 * @returns {Promise<Details>}
 */
export function readDetails(name, version) {
  return read("function", { function: name, version });
}

/**
 * @param {string} name
 * @returns {Promise<{calls: Call[]}>}
 */
export function readCalls(name) {
  return read("calls", { function: name });
}

/**
 * @param {string} name of the function whose routes are wanted; empty for all routes
 * @returns {Promise<{sites: Site[]}>}
 */
export function readSites(name) {
  return read("sites", { function: name });
}

/** @returns {Promise<Nodes>} */
export function readNodes() {
  return read("nodes");
}

/** @returns {Promise<{members: StoreMember[], frontEnds: FrontEnd[]}>} */
export function readServices() {
  return read("services");
}

/** @returns {Promise<{applications: Application[]}>} */
export async function readApplications() {
  return hasPlatform ? read("applications") : { applications: [] };
}

/** @returns {Promise<{isCut: boolean, schedules: Schedule[], mappings: Mapping[]}>} */
export async function readTriggers() {
  return hasPlatform ? read("triggers") : { isCut: false, schedules: [], mappings: [] };
}

/**
 * @template {HttpPeriods} T
 * @param {T} periods without the figures that are 0
 */
function withHttpCompleted(periods) {
  const { recent, hour } = periods;
  return { ...periods, recent: { ...NO_HTTP, ...recent }, hour: { ...NO_HTTP, ...hour } };
}

/**
 * @param {string} name of a function, for a row per version; empty for a row per function
 * @returns {Promise<Http>}
 */
export async function readHttp(name) {
  /** @type {Omit<Http, "rows"> & {rows: (HttpPeriods & {name: string})[]}} */
  const http = await read("http", { function: name });
  return {
    ...withHttpCompleted(http),
    rows: new Map(http.rows.map((row) => [row.name, withHttpCompleted(row)])),
    routes: http.routes.map(withHttpCompleted),
    minutes: http.minutes.map((minute) => ({ ...NO_HTTP, ...minute })),
  };
}

/**
 * @param {string} name of a function
 * @returns {Promise<{requests: HttpRequest[]}>}
 */
export function readRequests(name) {
  return read("requests", { function: name });
}

/**
 * @param {number} fromMs
 * @param {number} toMs
 * @param {string[] | null} functions null for all
 * @returns {Promise<Usage>}
 */
export function readUsage(fromMs, toMs, functions) {
  const period = { from: String(fromMs), to: String(toMs) };
  return functions ? post("usage", { functions }, period) : read("usage", period);
}

/**
 * @param {LogQuery} query
 * @returns {Promise<LogPage>}
 */
export function readLogs({ text, level, ...body }) {
  return post("logs", body, { text, level });
}

/** @returns {Promise<Events>} */
export async function readEvents() {
  return hasPlatform ? read("events") : { hasStore: false, isCut: false, queues: [] };
}

/**
 * @param {string} name of a function or of an SQS queue
 * @returns {Promise<{groups: FailureGroup[]}>}
 */
export function readFailures(name) {
  return read("failures", { function: name });
}

/**
 * @param {string} id of a failed event
 * @returns {Promise<{text: string, isCut: boolean}>}
 */
export function readPayload(id) {
  return read("payload", { id });
}

/**
 * @param {string[]} ids of failed events
 * @returns {Promise<{replayed: number, skipped: number}>}
 */
export function replay(ids) {
  return post("replay", { ids });
}

/**
 * Calls by Lambda's Invoke, as any client does.
 * @param {string} name with its qualifier
 * @param {string} payload
 * @param {string} tenantId or nothing
 */
export async function invoke(name, payload, tenantId) {
  const response = await send(`2015-03-31/functions/${encodeURIComponent(name)}/invocations`, {
    method: "POST",
    headers: {
      "X-Amz-Log-Type": "Tail",
      // A browser may resend a request after a broken connection. With an ID, it still runs once.
      "amz-sdk-invocation-id": crypto.getRandomValues(new Uint32Array(4)).join("-"),
      ...(tenantId && { "X-Amz-Tenant-Id": tenantId }),
    },
    body: payload,
  });
  const tail = atob(response.headers.get("X-Amz-Log-Result") ?? "");
  return {
    body: await response.text(),
    hasFailed: response.headers.has("X-Amz-Function-Error"),
    version: response.headers.get("X-Amz-Executed-Version"),
    tail: new TextDecoder().decode(Uint8Array.from(tail, (byte) => byte.charCodeAt(0))),
  };
}
