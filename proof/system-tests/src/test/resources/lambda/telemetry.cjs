// Sets OpenTelemetry up as docs/lambda/develop/tracing.md describes. NODE_OPTIONS loads it before the handler.
const { OTLPTraceExporter } = require("@opentelemetry/exporter-trace-otlp-proto");
const { AwsLambdaInstrumentation } = require("@opentelemetry/instrumentation-aws-lambda");
const { AWSXRayLambdaPropagator } = require("@opentelemetry/propagator-aws-xray-lambda");
const { BatchSpanProcessor, NodeTracerProvider } = require("@opentelemetry/sdk-trace-node");

const provider = new NodeTracerProvider({
  spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
});
provider.register({ propagator: new AWSXRayLambdaPropagator() });
new AwsLambdaInstrumentation().setTracerProvider(provider);
