package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.LogSettings;
import io.berth.manifest.SandboxOptions;
import io.berth.wire.CallAttributes;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.HostDriver.Call;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How a call's tenant ID reaches the handler and its log in each runtime. */
@Tag("long")
class TenantIdsTest extends RealProcesses {
    private static final String ID = "org:blue/a b@c";
    private static final CallAttributes WITH_ID = CallAttributes.NONE.withTenantId(ID);
    private static final Map<String, byte[]> FILES =
            Map.of(
                    "app.py",
                            """
    import logging, time
    def handler(event, context):
        time.sleep(0.3 if event == "slow" else 0)
        logging.warning("seen")
        return context.tenant_id
    """
                                    .getBytes(UTF_8),
                    "app.cjs",
                            """
    exports.handler = async (event, context) => {
      if (event === "slow") await new Promise((resolve) => setTimeout(resolve, 300));
      console.warn("seen");
      return awslambda.InvokeStore.getTenantId() === context.tenantId && context.tenantId;
    };
    """
                                    .getBytes(UTF_8),
                    "app.rb",
                            """
    def handler(event:, context:)
      Logger.new($stdout).warn("seen")
      context.tenant_id
    end
    """
                                    .getBytes(UTF_8));

    private Box start(final FunctionRuntime runtime, final LogSettings logging) throws IOException {
        return start(
                        runtime,
                        "app.handler",
                        FILES,
                        1,
                        Map.of(),
                        SandboxOptions.DEFAULTS.with(draft -> draft.logging = logging))
                .started();
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE", "RUBY"})
    void shouldShowTheIdInTheContextAndInJsonLogs(final FunctionRuntime runtime)
            throws IOException {
        try (Box box = start(runtime, new LogSettings(true, "INFO", "INFO", ""))) {
            final Call call = box.call(0, "quick", WITH_ID.withLogTail(true));
            assertEquals(ID, call.word());
            for (final String kind : List.of("platform.start", "seen", "platform.report")) {
                final String line =
                        call.tail()
                                .lines()
                                .filter(one -> one.contains(kind))
                                .findFirst()
                                .orElseThrow();
                assertHas(line.replace("\": ", "\":"), "\"tenantId\":\"" + ID + '"');
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE"})
    void shouldShowTheIdToACallThatWasSentAhead(final FunctionRuntime runtime) throws IOException {
        try (Box box = start(runtime, LogSettings.TEXT)) {
            final Call ahead =
                    box.callAhead(
                            box.call(0, "slow", WITH_ID), "quick", WITH_ID, HostDriver.LIMIT_NS);
            assertEquals(ID, ahead.word());
            assertTrue(ahead.hasFollowed);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "ISOLATED", "IN_WORKER"})
    void shouldShowTheIdToJavaHandlers(final Probe probe) throws IOException {
        try (Box box = start(probe, 1)) {
            assertEquals(ID, box.call(0, "tenant", WITH_ID).word());
        }
    }
}
