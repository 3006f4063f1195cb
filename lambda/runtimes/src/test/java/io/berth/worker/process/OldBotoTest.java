package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.SandboxOptions;
import io.berth.testing.Program;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The boto3 of Debian 12's own Python, with a worker's endpoints. It sends no request. */
@Tag("long")
@Tag("concurrent")
class OldBotoTest extends RealProcesses {
    private static final String PYTHON = "/usr/bin/python3";
    private static final String IS_OLD = "import boto3; assert boto3.__version__ < '1.28'";
    private static final String HANDLER =
            """
            import boto3
            def h(event, context):
                clients = boto3.client("s3"), boto3.resource("dynamodb").meta.client, boto3.client("s3", endpoint_url="http://own.invalid")
                return " ".join(client.meta.endpoint_url for client in clients)
            """;

    @Override
    String moreSettings() {
        return """
               berth.worker.runtime.python=%s
               berth.worker.endpoint.url=http://192.0.2.2:9000
               berth.worker.service.endpoints=s3=http://192.0.2.1:9000
               """
                .formatted(Program.isInstalled(PYTHON) ? PYTHON : "auto");
    }

    @Test
    void shouldUseTheWorkersEndpointsUnlessTheFunctionDeclines() throws IOException {
        assumeTrue(
                Program.isInstalled(PYTHON) && Program.of(PYTHON, "-sc", IS_OLD).run().code() == 0,
                "the system's Python has no boto3 before 1.28");

        assertEquals(
                "http://192.0.2.1:9000 http://192.0.2.2:9000 http://own.invalid", call(Map.of()));
        assertEquals(
                "https://s3.amazonaws.com https://dynamodb.us-east-1.amazonaws.com http://own.invalid",
                call(Map.of("BERTH_OLD_SDK_ENDPOINTS", "false")));
    }

    private String call(final Map<String, String> environment) throws IOException {
        try (Box box =
                start(
                        FunctionRuntime.PYTHON,
                        "f.h",
                        Map.of("f.py", HANDLER.getBytes(UTF_8)),
                        1,
                        environment,
                        SandboxOptions.DEFAULTS)) {
            return box.started().call("{}").word();
        }
    }
}
