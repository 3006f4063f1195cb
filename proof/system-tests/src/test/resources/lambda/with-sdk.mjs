// The life of a function by the SDK for JavaScript. Prints what it sees.
import { readFileSync } from "node:fs";
import { Lambda, waitUntilFunctionActiveV2 } from "@aws-sdk/client-lambda";

const endpoint = new URL(process.env.AWS_ENDPOINT_URL ?? "").origin;
const client = new Lambda({ endpoint });
const FunctionName = "by-javascript";

const refusal = () => client.invoke({ FunctionName }).catch((error) => error.name);

await client.createFunction({
  FunctionName,
  Runtime: "python3.11",
  Handler: "function.handler",
  Role: "arn:aws:iam::000000000000:role/any",
  Code: { ZipFile: readFileSync("code.zip") },
  Publish: true,
});
await waitUntilFunctionActiveV2({ client, maxWaitTime: 60 }, { FunctionName });

const said = await client.invoke({
  FunctionName,
  Payload: '{"say": "hello", "return": 42}',
  LogType: "Tail",
});
console.log(atob(said.LogResult ?? "").split("\n")[1]);
console.log("result", said.Payload?.transformToString());

const failed = await client.invoke({ FunctionName, Payload: '{"fail": "boom"}' });
console.log(
  failed.FunctionError,
  JSON.parse(failed.Payload?.transformToString() ?? "").errorMessage,
);

await client.createAlias({ FunctionName, Name: "live", FunctionVersion: "1" });
const live = await client.invoke({ FunctionName, Qualifier: "live" });
console.log("version", live.ExecutedVersion);

await client.putFunctionConcurrency({ FunctionName, ReservedConcurrentExecutions: 0 });
console.log(await refusal());
await client.deleteFunction({ FunctionName });
console.log(await refusal());

const streamed = await client.invokeWithResponseStream({ FunctionName: "stream" });
for await (const event of streamed.EventStream ?? []) {
  process.stdout.write(event.PayloadChunk?.Payload ?? JSON.stringify(event));
}
