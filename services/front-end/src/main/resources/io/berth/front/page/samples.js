// Sample payloads for the test form, in the formats in which Berth delivers events.

/**
 * @param {string} method
 * @param {string} [body]
 */
function urlRequest(method, body) {
  return {
    version: "2.0",
    routeKey: "$default",
    rawPath: "/",
    rawQueryString: "name=Ada",
    headers: { host: "localhost", ...(body && { "content-type": "application/json" }) },
    queryStringParameters: { name: "Ada" },
    requestContext: {
      domainName: "localhost",
      requestId: "test",
      routeKey: "$default",
      stage: "$default",
      http: { method, path: "/", protocol: "HTTP/1.1", sourceIp: "127.0.0.1", userAgent: "test" },
    },
    body,
    isBase64Encoded: false,
  };
}

const SQS_MESSAGE = {
  messageId: "00000000-0000-4000-8000-000000000001",
  receiptHandle: "test",
  body: '{"name": "Ada"}',
  attributes: { ApproximateReceiveCount: "1", SentTimestamp: "1700000000000" },
  messageAttributes: {},
  eventSource: "aws:sqs",
  eventSourceARN: "arn:aws:sqs:us-east-1:000000000000:orders",
  awsRegion: "us-east-1",
};

const KAFKA_RECORD = {
  topic: "orders",
  partition: 0,
  offset: 0,
  timestamp: 1_700_000_000_000,
  timestampType: "CREATE_TIME",
  value: btoa('{"name": "Ada"}'),
  headers: [],
};

/** @type {Record<string, object>} */
export const SAMPLES = {
  "Empty object": {},
  "Function URL, GET": urlRequest("GET"),
  "Function URL, POST": urlRequest("POST", '{"name": "Ada"}'),
  "SQS message": { Records: [SQS_MESSAGE] },
  "Kafka record": {
    eventSource: "SelfManagedKafka",
    bootstrapServers: "localhost:9092",
    records: { "orders-0": [KAFKA_RECORD] },
  },
};
