// Runs a Node handler against the Runtime API of a Berth worker. It reads only as much HTTP as the
// worker writes, on a plain socket: so results and the requests for the next calls are one write.
"use strict";

const { AsyncLocalStorage } = require("node:async_hooks");
const fs = require("node:fs");
const net = require("node:net");
const path = require("node:path");
const { Writable } = require("node:stream");
const { pathToFileURL } = require("node:url");
const util = require("node:util");

/** @typedef {{head: string, body: string}} Answer */
/** @typedef {(error?: Error | null) => void} Done */

const env = process.env;
const { writeSync } = fs; // before the function can replace it
const NEXT = "GET /2018-06-01/runtime/invocation/next HTTP/1.1\r\nHost: berth\r\n\r\n";
/** The usual answer to a result, which need not be parsed. */
const ACCEPTED =
  'HTTP/1.1 202 Accepted\r\nContent-Type: application/json\r\nContent-Length: 15\r\n\r\n{"status":"OK"}';
const CALLS_AT_ONCE = Number(env.AWS_LAMBDA_MAX_CONCURRENCY ?? 1);
/** Characters of a result that the worker takes whole, however slow its caller is. */
const SHORT = 20_000;
const LONGEST_BATCH_MS = 1;
/** All connections read into it, which is faster than their streams. */
const INPUT = Buffer.allocUnsafeSlow(65_536);
const STREAMS = Symbol.for("aws.lambda.runtime.handler.streaming");

/** @type {AsyncLocalStorage<string>} The request id, where several calls run at once. */
const requestIds = new AsyncLocalStorage();
/** @type {Call | undefined} The call that runs, where they run one at a time. */
let onlyCall;

class Connection {
  /** @param {(answer: Answer) => void} [onEvent] */
  constructor(onEvent) {
    this.onEvent = onEvent;
    /** Hears the answers to posts. */
    this.onAccepted = () => {};
    this.batch = "";
    this.batchSince = 0;
    const [host, port] = String(env.AWS_LAMBDA_RUNTIME_API).split(":");
    const onread = {
      buffer: INPUT,
      callback: (/** @type {number} */ length) => (this.onRead(length), true),
    };
    this.socket = net.connect({ host, port: Number(port), noDelay: true, onread });
    /** @type {Buffer[]} */
    this.unread = [];
    this.missing = 0;
    this.descriptor = -1;
    this.socket.on("connect", () => (this.descriptor = Object(this.socket)._handle?.fd ?? -1));
    this.socket.on("error", () => process.exit(1));
    this.socket.on("end", () => process.exit(0));
  }

  /**
   * Sends it together with all that ends in this turn of the event loop.
   * @param {string} requests
   */
  sendSoon(requests) {
    if (!this.batch) {
      this.batchSince = Date.now();
      setImmediate(() => this.flush());
    }
    this.batch += requests;
    if (Date.now() - this.batchSince > LONGEST_BATCH_MS) this.flush();
  }

  flush() {
    if (this.batch) this.send(this.batch);
    this.batch = "";
  }

  /**
   * Writes past the socket's stream where it can, as the stream costs more than the rest of a call.
   * @param {string} requests
   */
  send(requests) {
    const { socket } = this;
    if (this.descriptor < 0 || requests.length > SHORT || socket.writableLength > 0) {
      return void socket.write(requests);
    }
    let written = 0;
    try {
      written = writeSync(this.descriptor, requests);
    } catch {
      // The stream waits until the socket has room, or reports the error.
    }
    if (written < Buffer.byteLength(requests))
      socket.write(Buffer.from(requests).subarray(written));
  }

  /** @param {number} length of what has been read into INPUT. */
  onRead(length) {
    if (this.unread.length === 0) return this.receive(INPUT, length);
    this.unread.push(Buffer.from(INPUT.subarray(0, length)));
    this.missing -= length;
    if (this.missing > 0) return;
    const data = Buffer.concat(this.unread.splice(0));
    this.receive(data, data.length);
  }

  /**
   * @param {Buffer} data begins with an answer, and is valid until this returns.
   * @param {number} length
   * @returns {void}
   */
  receive(data, length) {
    // One character for each byte. Strings are searched without a call into Node's native code.
    const text = data.toString("latin1", 0, Math.min(length, INPUT.length));
    let start = text.startsWith(ACCEPTED) ? ACCEPTED.length : 0;
    if (start > 0) this.onAccepted();
    for (let blank; start < text.length && (blank = text.indexOf("\r\n\r\n", start)) >= 0;) {
      const head = text.slice(start, blank + 2);
      const end = blank + 4 + Number(header(head, "\nContent-Length: "));
      this.missing = end - length;
      if (this.missing > 0) break;
      if (!head.startsWith("HTTP/1.1 200")) this.onAccepted();
      else this.onEvent?.({ head, body: data.toString("utf8", blank + 4, end) });
      start = end;
    }
    if (start === length) return;
    const rest = data.subarray(start, length);
    if (start > 0 && text.length < length) this.receive(rest, rest.length);
    else this.unread.push(Buffer.from(rest));
  }
}

/** @type {Connection[]} For streams and long results, which must not hold up other calls. */
const spare = [];

/** @type {(head: string, start: string) => string} The start is a line feed, a name and ": ". */
const header = (head, start) => {
  const at = head.indexOf(start);
  return at < 0 ? "" : head.slice(at + start.length, head.indexOf("\r", at));
};

/** @type {(route: string, type: string) => string} */
const post = (route, type) =>
  `POST /2018-06-01/runtime/${route} HTTP/1.1\r\nHost: berth\r\nContent-Type: ${type}\r\n`;

/** @type {(route: string, json: string) => string} */
const whole = (route, json) =>
  `${post(route, "application/json")}Content-Length: ${Buffer.byteLength(json)}\r\n\r\n${json}`;

/** @type {(name: string, message: string) => Error} */
const fault = (name, message) =>
  Object.assign(new Error(message), { name, stack: `${name}: ${message}` });

/**
 * Prints a failure, and returns it as the body of an error.
 * @param {unknown} problem
 */
function report(problem) {
  console.error(problem);
  if (!(problem instanceof Error)) {
    const errorMessage = util.format("%s", problem);
    return JSON.stringify({ errorType: typeof problem, errorMessage, trace: [] });
  }
  const trace = String(problem.stack).split("\n");
  return JSON.stringify({ errorType: problem.name, errorMessage: problem.message, trace });
}

/** What a handler of awslambda.streamifyResponse writes to. */
class ResponseStream extends Writable {
  /** @param {Call} call */
  constructor(call) {
    super();
    this.call = call;
    this.contentType = "application/octet-stream";
  }

  /** @param {string} type */
  setContentType(type) {
    if (this.call.isStreaming || /[^ -~]/.test(type)) {
      throw fault(
        "Runtime.InvalidStreamingOperation",
        "the content type is one line of ASCII, set before the first write",
      );
    }
    this.contentType = type;
  }

  /** @type {(data: Buffer, encoding: string, done: Done) => void} */
  _write = (data, _encoding, done) => {
    if (this.call.isOver || data.length === 0) return done();
    const { socket } = this.call.ownConnection();
    socket.cork();
    socket.write(`${this.head()}${data.length.toString(16)}\r\n`);
    socket.write(Buffer.from(data)); // after done() the handler may fill its buffer again
    const hasRoom = socket.write("\r\n");
    socket.uncork();
    if (hasRoom) done();
    else socket.once("drain", done);
  };

  /** The head of the request, unless it was sent. */
  head() {
    if (this.call.isStreaming) return "";
    this.call.isStreaming = true;
    return (
      post(`invocation/${this.call.id}/response`, this.contentType) +
      "Lambda-Runtime-Function-Response-Mode: streaming\r\nTransfer-Encoding: chunked\r\n\r\n"
    );
  }
}

class Call {
  /**
   * @param {Answer} next
   * @param {Connection} [own] one that no other call uses.
   */
  constructor(next, own) {
    this.own = own;
    this.next = next;
    this.id = header(next.head, "\nLambda-Runtime-Aws-Request-Id: ");
    this.isStreaming = false;
    this.isOver = false;
    /** Called when Node has nothing left to do. */
    this.onIdle = () => {};
  }

  /**
   * @param {Function} handler
   * @param {(rest: string) => void} onEnd gets what is left to send of the result.
   */
  run(handler, onEnd) {
    /** @param {string} rest */
    const end = (rest) => {
      this.isOver = true;
      onEnd(rest);
    };
    /** @param {unknown} problem */
    const onFailure = (problem) => end(this.failure(problem));
    if (STREAMS in handler) this.stream(handler).then(end, onFailure);
    else this.result(handler).then((result) => end(this.response(result)), onFailure);
  }

  /** @param {unknown} result */
  response(result) {
    try {
      return whole(`invocation/${this.id}/response`, JSON.stringify(result) ?? "null");
    } catch (problem) {
      return this.failure(problem);
    }
  }

  ownConnection() {
    return (this.own ??= spare.pop() ?? new Connection());
  }

  event() {
    try {
      return JSON.parse(this.next.body.trimStart());
    } catch (problem) {
      throw fault("Runtime.UnmarshalError", `Unable to unmarshal input: ${problem}`);
    }
  }

  /** @returns {Record<string, unknown>} */
  context() {
    const { head } = this.next;
    const clientContext = header(head, "\nLambda-Runtime-Client-Context: ");
    return {
      callbackWaitsForEmptyEventLoop: true,
      awsRequestId: this.id,
      functionName: FUNCTION.functionName,
      functionVersion: FUNCTION.functionVersion,
      memoryLimitInMB: FUNCTION.memoryLimitInMB,
      logGroupName: FUNCTION.logGroupName,
      logStreamName: FUNCTION.logStreamName,
      invokedFunctionArn: header(head, "\nLambda-Runtime-Invoked-Function-Arn: "),
      clientContext: clientContext ? JSON.parse(clientContext) : undefined,
      getRemainingTimeInMillis: () =>
        Math.max(0, Number(header(head, "\nLambda-Runtime-Deadline-Ms: ")) - Date.now()),
    };
  }

  /** @param {Function} handler */
  result(handler) {
    return new Promise((succeed, fail) => {
      const event = this.event();
      /** @type {(error?: unknown, result?: unknown) => void} */
      const done = (error, result) =>
        error === undefined || error === null ? succeed(result) : fail(error);
      const context = this.context();
      context.succeed = succeed;
      context.fail = fail;
      context.done = done;
      /** @type {typeof done} */
      const callback = (error, result) => {
        if (onlyCall && !error && context.callbackWaitsForEmptyEventLoop) {
          this.onIdle = () => succeed(result);
        } else {
          done(error, result);
        }
      };
      this.onIdle = () => succeed(null);
      const returned = handler(event, context, callback);
      if (typeof returned?.then === "function") {
        this.onIdle = () =>
          fail(fault("Runtime.NodeJsExit", "the handler's promise never settled"));
        returned.then(succeed, fail);
      } else if (handler.length < 3 && (returned !== undefined || !onlyCall)) {
        succeed(returned);
      }
    });
  }

  /** @param {Function} handler */
  async stream(handler) {
    const event = this.event();
    const stream = new ResponseStream(this);
    await new Promise((succeed, fail) => {
      const finished = new Promise((resolve) => stream.on("finish", resolve));
      const cut = () => fail(fault("Runtime.TruncatedResponse", "the stream was never ended"));
      stream.on("error", fail).on("close", () => stream.writableFinished || cut());
      this.onIdle = () => (stream.writableEnded ? succeed(null) : stream.end());
      Promise.all([handler(event, stream, this.context()), finished]).then(succeed, fail);
    });
    return `${stream.head()}0\r\n\r\n`;
  }

  /** @param {unknown} problem */
  failure(problem) {
    const body = report(problem);
    if (!this.isStreaming) return whole(`invocation/${this.id}/error`, body);
    return (
      "0\r\nLambda-Runtime-Function-Error-Type: Unhandled\r\n" +
      `Lambda-Runtime-Function-Error-Body: ${Buffer.from(body).toString("base64")}\r\n\r\n`
    );
  }
}

const FUNCTION = {
  functionName: env.AWS_LAMBDA_FUNCTION_NAME,
  functionVersion: env.AWS_LAMBDA_FUNCTION_VERSION,
  memoryLimitInMB: env.AWS_LAMBDA_FUNCTION_MEMORY_SIZE,
  logGroupName: env.AWS_LAMBDA_LOG_GROUP_NAME,
  logStreamName: env.AWS_LAMBDA_LOG_STREAM_NAME,
};

/** @param {Function} handler */
function serveOne(handler) {
  /** @param {string} rest */
  const onEnd = (rest) => {
    if (isCrashing) return;
    worker.send(rest + NEXT);
    worker.socket.ref();
  };
  const worker = new Connection((next) => {
    onlyCall = new Call(next, worker);
    const traceId = header(next.head, "\nLambda-Runtime-Trace-Id: ");
    if (env._X_AMZN_TRACE_ID !== traceId) env._X_AMZN_TRACE_ID = traceId;
    worker.socket.unref(); // so that Node says when the handler has left nothing to do
    onlyCall.run(handler, onEnd);
  });
  worker.socket.write(NEXT);
}

/** @param {Function} handler */
function serveSeveral(handler) {
  /** @param {Answer} next */
  const handle = async (next) => {
    const call = new Call(next);
    /** @type {string} */
    const rest = await new Promise((end) => requestIds.run(call.id, () => call.run(handler, end)));
    if (!call.own && rest.length <= SHORT) return worker.sendSoon(rest + NEXT);
    const own = call.ownConnection();
    own.onAccepted = () => {
      spare.push(own);
      worker.sendSoon(NEXT);
    };
    own.socket.write(rest);
  };
  // A task for each: a call that does not wait ends before the next one begins.
  const worker = new Connection((next) => setImmediate(handle, next));
  process.on("exit", () => worker.flush());
  worker.socket.write(NEXT.repeat(CALLS_AT_ONCE));
}

/** @param {string} file */
async function loadModule(file) {
  try {
    if (!file.endsWith(".mjs")) return require(file);
  } catch (problem) {
    const { code } = Object(problem);
    if (code !== "ERR_REQUIRE_ESM" && code !== "ERR_REQUIRE_ASYNC_MODULE") throw problem;
  }
  return import(pathToFileURL(file).href);
}

/**
 * @param {string} name as dir/file.export; the file's name may have dots, the export parts.
 * @returns {Promise<Function>}
 */
async function load(name) {
  const parts = path.basename(name).split(".");
  if (parts.length < 2) {
    throw fault("Runtime.MalformedHandlerName", `Bad handler '${name}': expected file.export`);
  }
  const directory = path.resolve(String(env.LAMBDA_TASK_ROOT), path.dirname(name));
  for (let length = parts.length - 1; length > 0; length--) {
    const stem = path.join(directory, parts.slice(0, length).join("."));
    const file = [".js", ".mjs", ".cjs", "/index.js"].map((end) => stem + end).find(fs.existsSync);
    if (!file) continue;
    const exported = await loadModule(file).catch((problem) => {
      throw named(problem);
    });
    const handler = parts.slice(length).reduce((object, key) => object?.[key], exported);
    if (typeof handler === "function") return handler;
    throw fault("Runtime.HandlerNotFound", `${name} is undefined or not exported`);
  }
  throw fault("Runtime.ImportModuleError", `Error: Cannot find module '${parts[0]}'`);
}

/**
 * A failure to load, under Lambda's name for it.
 * @param {unknown} problem
 */
function named(problem) {
  if (problem instanceof SyntaxError) {
    const place = /^.*\/(.+:\d+)\n/.exec(String(problem.stack));
    return fault("Runtime.UserCodeSyntaxError", `${problem}${place ? ` (${place[1]})` : ""}`);
  }
  return String(Object(problem).code).endsWith("MODULE_NOT_FOUND")
    ? fault("Runtime.ImportModuleError", String(problem).split("\n")[0])
    : problem;
}

let isCrashing = false;

/**
 * Says a last thing to the worker, and ends.
 * @param {Connection} worker
 * @param {string} request
 */
function crash(worker, request) {
  isCrashing = true;
  worker.socket.ref().write(request);
  worker.onAccepted = () => process.exit(1);
}

/** @param {unknown} problem */
function onUncaught(problem) {
  if (isCrashing) return;
  if (onlyCall && !onlyCall.isOver) {
    onlyCall.isOver = true;
    crash(onlyCall.ownConnection(), onlyCall.failure(problem));
  } else {
    console.error(problem);
    process.exit(1);
  }
}

// Node would keep in memory what a full pipe does not take, and print it after the call.
for (const output of [process.stdout, process.stderr]) Object(output)._handle?.setBlocking(true);

for (const method of /** @type {const} */ (["log", "info", "debug", "warn", "error"])) {
  const level = method === "log" ? "INFO" : method.toUpperCase();
  console[method] = (...parts) => {
    const id = onlyCall?.id ?? requestIds.getStore();
    const text = util.format(...parts);
    const lines = id && !onlyCall ? text.split("\n").join(`\n${id}\t`) : text;
    process.stdout.write(`${new Date().toISOString()}\t${id}\t${level}\t${lines}\n`);
  };
}

Object(globalThis).awslambda = {
  /** @param {Function} handler */
  streamifyResponse: (handler) => Object.assign(handler, { [STREAMS]: "response" }),
  HttpResponseStream: {
    /** @type {(stream: ResponseStream, metadata: object) => ResponseStream} */
    from: (stream, metadata) => {
      stream.setContentType("application/vnd.awslambda.http-integration-response");
      stream.write(JSON.stringify(metadata) + "\0".repeat(8));
      return stream;
    },
  },
};

process.on("beforeExit", () => onlyCall?.onIdle());
process.on("uncaughtException", onUncaught);
process.on("unhandledRejection", (reason) => {
  const problem = fault(
    "Runtime.UnhandledPromiseRejection",
    util.format("%s", reason).split("\n")[0],
  );
  onUncaught(Object.assign(problem, { stack: Object(reason).stack ?? problem.stack }));
});

load(String(env._HANDLER)).then(CALLS_AT_ONCE > 1 ? serveSeveral : serveOne, (problem) =>
  crash(new Connection(), whole("init/error", report(problem))),
);
