package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.SandboxOptions;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SDKs that predate the endpoint variables, with a worker's endpoints. They send no request. */
@Tag("long")
@Tag("concurrent")
class OldSdkTest extends RealProcesses {
    private static final Path MODULES = Path.of("../../node_modules");
    private static final String NOT_NEEDED =
            "aws-sdk/(dist.*|.*\\.ts|apis/(?!metadata|s3-|sqs-|sts-|cognito-identity-2|sso-).*)";

    private static final String HANDLER =
            """
            const S3 = require("aws-sdk/clients/s3");
            const SQS = require("aws-sdk/clients/sqs");
            const target = (request) => new Promise((resolve) =>
              request.build(() => resolve(request.httpRequest.endpoint.hostname + request.httpRequest.path)));
            const object = { Bucket: "files", Key: "a" };
            const message = { QueueUrl: "https://sqs.us-east-1.amazonaws.com/0/jobs", MessageBody: "a" };
            exports.handler = async () => [
              await target(new S3().getObject(object)),
              await target(new S3({ endpoint: "http://own.invalid" }).getObject(object)),
              await target(new SQS().sendMessage(message)),
            ].join(" ");
            """;

    @Override
    String moreSettings() {
        return """
               berth.worker.endpoint.sdks=all
               berth.worker.service.endpoints=s3=http://192.0.2.1:9000, sqs=http://192.0.2.2:9324
               """;
    }

    @Test
    void shouldUseTheWorkersEndpointsUnlessTheFunctionDeclines() throws IOException {
        assumeTrue(
                Files.isDirectory(MODULES.resolve("aws-sdk")),
                "aws-sdk is not installed: run npm ci");
        // This skips the test on a host without Node.
        start(FunctionRuntime.NODE, "f.h", "f.js", "exports.h = () => 1").started().close();
        final Map<String, byte[]> files = new HashMap<>(Map.of("app.js", HANDLER.getBytes(UTF_8)));
        for (final String name :
                List.of("aws-sdk", "jmespath", "xml2js", "sax", "xmlbuilder", "uuid")) {
            final Path installed = MODULES.resolve(name);
            try (Stream<Path> paths =
                    Files.exists(installed) ? Files.walk(installed) : Stream.of()) {
                for (final Path file : paths.filter(Files::isRegularFile).toList()) {
                    if (!MODULES.relativize(file).toString().matches(NOT_NEEDED)) {
                        files.put(
                                "node_modules/" + MODULES.relativize(file),
                                Files.readAllBytes(file));
                    }
                }
            }
        }
        final byte[] zip = zip(files);

        assertEquals("192.0.2.1/files/a files.own.invalid/a 192.0.2.2/", call(zip, Map.of()));
        assertEquals(
                "files.s3.amazonaws.com/a files.own.invalid/a sqs.us-east-1.amazonaws.com/",
                call(zip, Map.of("BERTH_OLD_SDK_ENDPOINTS", "false")));
    }

    @Test
    void shouldGiveBothSdksForJavaAHookThatRedirectsTheirRequests() throws Exception {
        final String probe = OldSdkProbe.class.getName().replace('.', '/') + ".class";
        final Map<String, byte[]> files = new HashMap<>(Map.of(probe, resource(probe)));
        for (final String jar : System.getProperty("java.class.path").split(":")) {
            final String name = Path.of(jar).getFileName().toString();
            if (name.matches(
                    "(aws-java-sdk-core|sdk-core|[a-z-]+-spi|utils|profiles|slf4j-api)-\\d.*")) {
                files.put("lib/" + name, Files.readAllBytes(Path.of(jar)));
            }
        }

        try (Box box =
                start(FunctionRuntime.JAVA, OldSdkProbe.class.getName() + "::handle", files, 1)) {
            assertEquals(
                    "http://192.0.2.2:9324 http://192.0.2.1:9000/files/a",
                    box.started().call("").word());
        }
    }

    private String call(final byte[] zip, final Map<String, String> environment)
            throws IOException {
        final String code =
                deploy(
                        FunctionRuntime.NODE,
                        "app.handler",
                        zip,
                        environment,
                        SandboxOptions.DEFAULTS);
        try (Box box = driver.start(SandboxKind.PROCESS, code, 1)) {
            return box.started().call("").word();
        }
    }
}
