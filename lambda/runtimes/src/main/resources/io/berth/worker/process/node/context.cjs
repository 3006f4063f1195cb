// What a function learns about its call: the context, awslambda.InvokeStore and the trace ID.
"use strict";

const { header } = require("./connection.cjs");
const { isClient4, isConcurrent } = require("./settings.cjs");

/** @typedef {Record<string | symbol, unknown>} Values */
/** @typedef {{succeed: Function, fail: Function, done: Function}} Endings */

const { env } = process;
const ENDINGS = /** @type {const} */ (["succeed", "fail", "done"]);

/** The keys that the package `@aws/lambda-invoke-store` reserves. */
const KEYS = {
  REQUEST_ID: Symbol.for("_AWS_LAMBDA_REQUEST_ID"),
  X_RAY_TRACE_ID: Symbol.for("_AWS_LAMBDA_X_RAY_TRACE_ID"),
  TENANT_ID: Symbol.for("_AWS_LAMBDA_TENANT_ID"),
  TRACEPARENT: Symbol.for("_AWS_LAMBDA_TRACEPARENT"),
  TRACESTATE: Symbol.for("_AWS_LAMBDA_TRACESTATE"),
  BAGGAGE: Symbol.for("_AWS_LAMBDA_BAGGAGE"),
};

/** Values that belong to the running call. Powertools and the AWS SDK keep their state here. */
class InvokeStore {
  static PROTECTED_KEYS = KEYS;
  PROTECTED_KEYS = KEYS;

  /** @type {import("node:async_hooks").AsyncLocalStorage<Values> | undefined} */
  #storage = isConcurrent ? new (require("node:async_hooks").AsyncLocalStorage)() : undefined;
  /** @type {Values | undefined} Storage would slow down every promise of a single call. */
  #latest;

  /** @type {<T>(values: Values, work: () => T) => T} */
  run = (values, work) => {
    if (this.#storage) return this.#storage.run(values, work);
    this.#latest = values;
    return work();
  };

  getContext = () => this.#storage?.getStore() ?? this.#latest;
  hasContext = () => this.getContext() !== undefined;
  get = (/** @type {string | symbol} */ key) => this.getContext()?.[key];
  isProtectedKey = (/** @type {any} */ key) => Object.values(KEYS).includes(key);
  getRequestId = () => this.get(KEYS.REQUEST_ID) ?? "-";
  getXRayTraceId = () => this.get(KEYS.X_RAY_TRACE_ID);
  getTenantId = () => this.get(KEYS.TENANT_ID);
  getTraceparent = () => this.get(KEYS.TRACEPARENT);
  getTracestate = () => this.get(KEYS.TRACESTATE);
  getBaggage = () => this.get(KEYS.BAGGAGE);

  /** @type {(key: string | symbol, value: unknown) => void} */
  set = (key, value) => {
    if (this.isProtectedKey(key)) {
      throw new Error(`Cannot modify protected Lambda context field: ${String(key)}`);
    }
    const values = this.#storage ? this.#storage.getStore() : (this.#latest ??= {});
    if (!values) throw new Error("No context available");
    values[key] = value;
  };
}

/** @type {InvokeStore} A preloaded module may have made the store, and holds on to it. */
const store = Object(globalThis).awslambda?.InvokeStore ?? new InvokeStore();

/** Agents read the request ID from this global. */
const REQUEST_ID = Symbol.for("aws.lambda.runtime.requestId");

/** Returns the ID of the running call, or what Lambda logs in its place. */
const requestId = () =>
  isClient4 || isConcurrent ? store.getRequestId() : Object(globalThis)[REQUEST_ID];

/** Returns the tenant ID of the running call, if it has one. */
const currentTenantId = () => store.get(KEYS.TENANT_ID);

let exportsLeft = 10_000;
/** @type {{_X_AMZN_TRACE_ID?: string} | undefined} */
let inherited;

/**
 * glibc never frees the value of a variable, so only the first IDs are really exported. Later ones
 * are inherited by process.env, where the function and its child processes still find them.
 * @param {string} traceId
 */
function exportTraceId(traceId) {
  if (traceId && exportsLeft > 0) {
    exportsLeft--;
    env._X_AMZN_TRACE_ID = traceId;
    return;
  }
  delete env._X_AMZN_TRACE_ID;
  if (traceId && !inherited) {
    inherited = Object.create(Object.getPrototypeOf(env));
    Object.setPrototypeOf(env, Object(inherited));
  }
  if (inherited) inherited._X_AMZN_TRACE_ID = traceId || undefined;
}

/**
 * Does some work as part of a call.
 * @param {{id: string, traceId: string, tenantId?: string}} call
 * @param {() => void} work
 */
function enter({ id, traceId, tenantId }, work) {
  if (!isConcurrent) {
    Object(globalThis)[REQUEST_ID] = id;
    exportTraceId(traceId);
  }
  /** @type {Values} */
  const values = { [KEYS.REQUEST_ID]: id, [KEYS.X_RAY_TRACE_ID]: traceId || undefined };
  if (tenantId) values[KEYS.TENANT_ID] = tenantId;
  store.run(values, work);
}

/** @type {Record<string, string | undefined> | undefined} Read once, as process.env is slow. */
let ofFunction;

/** @param {string} head */
function clientContextOf(head) {
  const json = header(head, "\nLambda-Runtime-Client-Context: ");
  try {
    return json ? JSON.parse(json) : undefined;
  } catch (problem) {
    throw new Error(`Cannot parse ClientContext as json: ${problem}`);
  }
}

/**
 * Makes the handler's context, with Lambda's properties in Lambda's order.
 * @param {{id: string, traceId: string, tenantId?: string, head: string}} call
 * @param {Endings} [endings] absent for a stream.
 * @returns {Record<string, unknown>}
 */
function contextOf({ id, traceId, tenantId, head }, endings) {
  const { functionName, functionVersion, memoryLimitInMB, logGroupName, logStreamName } =
    (ofFunction ??= {
      functionName: env.AWS_LAMBDA_FUNCTION_NAME,
      functionVersion: env.AWS_LAMBDA_FUNCTION_VERSION,
      memoryLimitInMB: env.AWS_LAMBDA_FUNCTION_MEMORY_SIZE,
      logGroupName: env.AWS_LAMBDA_LOG_GROUP_NAME,
      logStreamName: env.AWS_LAMBDA_LOG_STREAM_NAME,
    });
  const clientContext = clientContextOf(head);
  const invokedFunctionArn = header(head, "\nLambda-Runtime-Invoked-Function-Arn: ");
  const getRemainingTimeInMillis = () =>
    Number(header(head, "\nLambda-Runtime-Deadline-Ms: ")) - Date.now();
  if (isClient4) {
    const context = {
      clientContext,
      identity: undefined,
      invokedFunctionArn,
      awsRequestId: id,
      tenantId,
      xRayTraceId: traceId,
      getRemainingTimeInMillis,
      functionName,
      functionVersion,
      memoryLimitInMB,
      logGroupName,
      logStreamName,
    };
    // Client 4 has no endings, so they are hidden from a function that lists the properties.
    for (const name of endings ? ENDINGS : []) {
      const value = endings?.[name];
      Object.defineProperty(context, name, { value, writable: true, configurable: true });
    }
    return context;
  }
  const context = {
    callbackWaitsForEmptyEventLoop: true,
    succeed: endings?.succeed,
    fail: endings?.fail,
    done: endings?.done,
    functionVersion,
    functionName,
    memoryLimitInMB,
    logGroupName,
    logStreamName,
    clientContext,
    identity: undefined,
    invokedFunctionArn,
    awsRequestId: id,
    tenantId,
    getRemainingTimeInMillis,
  };
  if (!endings) for (const name of ENDINGS) delete Object(context)[name];
  return context;
}

module.exports = { contextOf, currentTenantId, enter, requestId, store };
