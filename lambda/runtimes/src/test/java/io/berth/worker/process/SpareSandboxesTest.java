package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.LogSettings;
import io.berth.manifest.SandboxOptions;
import io.berth.wire.CallAttributes;
import io.berth.worker.load.HostLoad;
import io.berth.worker.runtime.HostPrograms;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.StartProblem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Functions that start in spare sandboxes. All tests but the last use one kind of spare. */
@Tag("long")
@Tag("concurrent")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpareSandboxesTest extends RealProcesses {
    private static final HostLoad IDLE = new HostLoad(1_000, 1_000, 1_000, 0);
    private static final HostLoad BUSY = new HostLoad(1_000, 1_000, 0, 0);
    private static final String ECHO = "h = lambda event, context: event";
    private static final String PYTHON =
            """
            import logging, os, shared, subprocess, sys, time
            def h(event, context):
                logging.getLogger().warning("seen")
                own = subprocess.check_output(["env", "-0"]).decode().split("\\0")[:-1]
                return dict(
                    tenantId=context.tenant_id, env=dict(os.environ), child=dict(each.split("=", 1) for each in own),
                    place=[os.getcwd(), os.listdir(), sys.path, sys.argv, os.listdir("/proc/self/fd")],
                    hour=time.localtime(0).tm_hour, shared=shared.v, format=type(logging.root.handlers[0].formatter).__name__)
            """;
    private static final String NODE =
            """
            const own = () => require("child_process").execFileSync("env", ["-0"]).toString().split("\\0").slice(0, -1);
            const flags = /flags.*/.exec(require("fs").readFileSync("/proc/self/fdinfo/1", "latin1"))[0];
            exports.h = async (event, { tenantId }) => ({ tenantId,
              env: process.env, child: Object.fromEntries(own().map((each) => each.split(/=(.*)/s, 2))),
              place: [process.cwd(), require("fs").readdirSync("."), require("module").globalPaths, process.argv, process.execArgv],
              hour: new Date(0).getHours(), shared: require("shared").v,
              zone: Intl.DateTimeFormat().resolvedOptions().timeZone, main: typeof require.main,
              flags, listeners: process.eventNames().map((name) => String(name) + process.listenerCount(name)).sort(),
              modules: Object.keys(require.cache), globals: Reflect.ownKeys(globalThis).map(String).sort(),
            });
            """;

    @Test
    @Order(1)
    void shouldLookTheSameToAPythonFunction() throws IOException {
        assertSameInSpare(
                FunctionRuntime.PYTHON, file("f.py", PYTHON), file("python/shared.py", "v = 7"));
    }

    @Test
    void shouldStartAsUsualIfOwnSettingsActAtTheStart() throws IOException {
        fill();
        final long before = processes.spareCounts().startsWithSpare();
        final Map<String, byte[]> code = file("f.py", ECHO);
        final SandboxOptions usual = SandboxOptions.DEFAULTS;
        final Layer library = layer(file("lib/libc.so.6", ""));

        for (final String name : List.of("PYTHONHASHSEED", "LD_BIND_NOW")) {
            assertEchoes(python(code, Map.of(name, "1"), usual));
        }
        assertEchoes(python(code, Map.of(), usual.with(o -> o.layers = List.of(library))));

        assertEquals(before, processes.spareCounts().startsWithSpare());
        assertEquals(2, processes.spareCounts().ready());
    }

    @Test
    void shouldFindALibraryInADirectoryThatCameWithTheFunction() throws IOException {
        fill();
        final long before = processes.spareCounts().startsWithSpare();
        final Layer library = layer(file("lib/libown.so.1", "no library"));
        final String source = "import ctypes; ctypes.CDLL('libown.so.1')";

        final Box box =
                python(
                        file("f.py", source),
                        Map.of(),
                        SandboxOptions.DEFAULTS.with(o -> o.layers = List.of(library)));

        assertHas(box.problem().text(), "/opt/lib/libown.so.1: file too short");
        assertEquals(before + 1, processes.spareCounts().startsWithSpare());
    }

    @Test
    void shouldApplyTheFunctionsMemoryLimit() throws IOException {
        fill();
        final long before = processes.spareCounts().startsWithSpare();

        try (Box box = python("h = lambda event, context: len(b'x' * (600 << 20))").started()) {
            assertHas(box.call("").reason(), "Runtime.OutOfMemory");
        }
        assertEquals(before + 1, processes.spareCounts().startsWithSpare());
    }

    @Test
    void shouldReportAFailedInitialisationAsTheFunctionsOwn() throws IOException {
        fill();
        final long before = processes.spareCounts().startsWithSpare();

        final StartProblem problem = python("import os; print('bye'); os._exit(3)").problem();

        assertHas(problem.text(), "exit status 3; it printed: bye");
        assertTrue(problem.isFinal());
        assertEquals(before + 1, processes.spareCounts().startsWithSpare());
    }

    @Test
    void shouldStartAFunctionWhoseSpareFailsAndReplaceDeadSpares() throws IOException {
        fill();
        final long before = processes.spareCounts().failed();
        final List<ProcessHandle> spares =
                ProcessHandle.current()
                        .descendants()
                        .filter(
                                one ->
                                        one.info()
                                                .commandLine()
                                                .orElse("")
                                                .endsWith("/bootstrap.py"))
                        .toList();
        assertEquals(2, spares.size());
        // A stopped process passes every check, and fails only when it should take the function.
        for (final ProcessHandle spare : spares) {
            HostPrograms.run("sh", "-c", "kill -STOP " + spare.pid());
        }

        assertEchoes(python(ECHO));
        assertEquals(before + 1, processes.spareCounts().failed());

        spares.forEach(ProcessHandle::destroyForcibly);
        driver.await(() -> processes.spareCounts().failed() == before + 2);
        assertNull(processes.fault());
        processes.onLoad(IDLE);
        awaitSpare();
    }

    @Test
    void shouldGiveWayToSandboxesThatNeedTheMemory() throws IOException {
        fill();
        final List<Box> boxes = new ArrayList<>();
        // These take no spare, and the last one takes the rest of the worker's memory.
        while (boxes.size() < settings.memoryMb() / 512) {
            assertEquals(2, processes.spareCounts().ready());
            final long before = processes.spareCounts().startsWithoutSpare();
            boxes.add(start(FunctionRuntime.PROVIDED, "", "bootstrap", "#!/bin/sh\nsleep 600"));
            driver.await(() -> processes.spareCounts().startsWithoutSpare() > before);
        }

        assertEquals(0, processes.spareCounts().ready());
        boxes.forEach(Box::close);
        driver.host.startProblems(slowOnABusyMachine -> true);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldLookTheSameToANodeFunction() throws IOException {
        assertSameInSpare(
                FunctionRuntime.NODE,
                file("f.js", NODE),
                file("nodejs/node_modules/shared.js", "exports.v = 7"));
    }

    private void assertSameInSpare(
            final FunctionRuntime runtime,
            final Map<String, byte[]> code,
            final Map<String, byte[]> shared)
            throws IOException {
        final Layer layer = layer(shared);
        final SandboxOptions options =
                SandboxOptions.DEFAULTS.with(
                        o -> {
                            o.layers = List.of(layer);
                            o.logging = new LogSettings(true, "WARN", "INFO", "");
                        });
        final Map<String, String> own =
                Map.of("TZ", "Asia/Tokyo", "TEXT", "grün='a'\n", "EMPTY", "", "HOME", "/var/task");
        final long before = processes.spareCounts().startsWithSpare();
        final int kinds = processes.spareCounts().startsWithoutSpare() == 0 ? 1 : 2;
        processes.onLoad(BUSY);
        final JsonNode usual = describe(start(runtime, "f.h", code, 1, own, options));
        processes.onLoad(IDLE);
        awaitSpare();
        driver.await(() -> processes.spareCounts().ready() == 2 * kinds);

        final JsonNode inSpare = describe(start(runtime, "f.h", code, 1, own, options));

        assertEquals(before + 1, processes.spareCounts().startsWithSpare());
        assertEquals(usual, inSpare);
        assertEquals("blue", inSpare.get("tenantId").asText());
        assertEquals(9, inSpare.get("hour").asInt());
        assertEquals(own.get("TEXT"), inSpare.get("child").get("TEXT").asText());
    }

    /** Omits the values that differ between any two sandboxes. */
    private static JsonNode describe(final Box box) throws IOException {
        try (box) {
            final String differing = "(AWS_LAMBDA_(LOG_STREAM_NAME|RUNTIME_API)|_X_AMZN_TRACE_ID)";
            return new ObjectMapper()
                    .readTree(
                            box.started()
                                    .call(0, "", CallAttributes.NONE.withTenantId("blue"))
                                    .text()
                                    .replaceAll(differing + "\": ?\"[^\"]*", "$1\":\""));
        }
    }

    /** Leaves two spares for Python, and no refills. */
    private void fill() throws IOException {
        processes.onLoad(IDLE);
        assertEchoes(python(ECHO));
        awaitSpare();
        driver.await(() -> processes.spareCounts().ready() == 2);
        processes.onLoad(BUSY);
    }

    private static void assertEchoes(final Box box) {
        try (box) {
            assertEquals("hello", box.started().call("hello").word());
        }
    }

    private Box python(final String source) throws IOException {
        return python(file("f.py", source), Map.of(), SandboxOptions.DEFAULTS);
    }

    private Box python(
            final Map<String, byte[]> code,
            final Map<String, String> environment,
            final SandboxOptions options)
            throws IOException {
        return start(FunctionRuntime.PYTHON, "f.h", code, 1, environment, options);
    }

    private static Map<String, byte[]> file(final String name, final String text) {
        return Map.of(name, text.getBytes(UTF_8));
    }
}
