package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.front.trace.TraceSettings;
import io.berth.ops.local.LocalClusterContext;
import io.berth.system.TestCluster;
import io.berth.testing.Program;
import io.berth.testing.Zip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;

/** A function with OpenTelemetry's own Lambda instrumentation, and a real receiver of OTLP. */
@Tag("long")
@Tag("concurrent")
class TracingTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String CALLERS_SPAN = "b7ad6b7169203331";
    private static final Path PACKAGES = Path.of("../../node_modules");

    /** The packages that the function loads. */
    private static final Pattern NEEDED =
            Pattern.compile(
                    "(@opentelemetry|\\w+-in-the-middle|\\w+-module-lexer|module-details-from-path|debug|ms)/.*\\.([mc]?js|json)");

    @TempDir Path home;

    @Test
    void shouldShowAColdCallWithTheFunctionsSpansAndOutliveTheReceiver() throws IOException {
        Program.require("node");
        assumeTrue(Files.isDirectory(PACKAGES.resolve("@opentelemetry")), "run 'npm ci' first");
        try (TraceViewer viewer = new TraceViewer(home);
                TestCluster cluster = TestCluster.of(settings(viewer.url()))) {
            final LambdaClient sdk = cluster.sdk(0);
            deploy(sdk, viewer.url());
            final Matcher told = Pattern.compile("Parent=(\\w+);Sampled=1").matcher(invoke(sdk));
            assertTrue(told.find());

            viewer.await("front end", "traced");
            viewer.press("Enter");
            viewer.await("own-work", "parent span id: " + CALLERS_SPAN, "berth.tenant: default");
            assertEquals(
                    List.of(
                            "front end",
                            " placement",
                            "  queue",
                            "  cold start",
                            " run",
                            "  traced",
                            "   own-work"),
                    viewer.spanTree());
            for (final String detail :
                    List.of(
                            "berth.reason: worker-0 (zone 0) had the first new sandbox",
                            "berth.reason: no sandbox was free, so the call waited",
                            "berth.sandbox: started for a queued call",
                            "─span id: " + told.group(1),
                            "parent span id: " + told.group(1))) {
                viewer.press("Down");
                viewer.await(detail);
            }

            viewer.close();
            // This function has no exporter of its own, which would wait for the receiver.
            sdk.updateFunctionConfiguration(
                    change ->
                            change.functionName("traced")
                                    .environment(none -> none.variables(Map.of())));
            assertTrue(invoke(sdk).contains("Sampled=1"));
            cluster.await(
                    "a line about dropped spans",
                    () -> read(cluster.frontEnd(0).logFile()).contains("dropping spans"));
            assertTrue(hasLoadedOpenTelemetry(cluster));

            cluster.local().frontEnds().restart(0, Map.of(TraceSettings.ENDPOINT, "off"));
            assertTrue(
                    invoke(sdk)
                            .startsWith(
                                    "\"Root=1-0af76519-16cd43dd8448eb211c80319c;Parent="
                                            + CALLERS_SPAN
                                            + ";Sampled=1;"));
            assertFalse(hasLoadedOpenTelemetry(cluster));
        }
    }

    private LocalClusterContext settings(final String collector) {
        return oneNode()
                .frontEnds(1)
                // The function shares the host's loopback with the receiver.
                .workerProperty("berth.worker.isolation", "plain")
                .frontEndProperty(TraceSettings.ENDPOINT, collector)
                .frontEndJvmOption("-Xlog:class+load:file=" + home.resolve("classes-%p"));
    }

    private boolean hasLoadedOpenTelemetry(final TestCluster cluster) {
        return read(home.resolve("classes-" + cluster.frontEnd(0).identity().orElseThrow().pid()))
                .contains("io.opentelemetry.");
    }

    private static String invoke(final LambdaClient sdk) {
        return sdk.invoke(
                        call ->
                                call.functionName("traced")
                                        .overrideConfiguration(
                                                request ->
                                                        request.putHeader(
                                                                "traceparent",
                                                                "00-"
                                                                        + TRACE
                                                                        + '-'
                                                                        + CALLERS_SPAN
                                                                        + "-01")))
                .payload()
                .asUtf8String();
    }

    private static void deploy(final LambdaClient sdk, final String collector) throws IOException {

        final Map<String, String> variables =
                Map.of(
                        "NODE_OPTIONS",
                        "--require ./telemetry.cjs",
                        "OTEL_EXPORTER_OTLP_ENDPOINT",
                        collector);
        sdk.createFunction(
                ClientScripts.function("traced", "nodejs20.x", "traced", zip())
                        .memorySize(512)
                        .environment(environment -> environment.variables(variables))
                        .build());
    }

    private static SdkBytes zip() throws IOException {
        final Zip zip = new Zip();
        for (final String script : List.of("telemetry.cjs", "traced.cjs")) {
            zip.add(script, Path.of("src/test/resources/lambda", script));
        }
        final Path packages = PACKAGES.toRealPath();
        try (Stream<Path> files = Files.walk(packages)) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                final String name = packages.relativize(file).toString();
                if (NEEDED.matcher(name).matches()) {
                    zip.add("node_modules/" + name, file);
                }
            }
        }
        return SdkBytes.fromByteArray(zip.bytes());
    }
}
