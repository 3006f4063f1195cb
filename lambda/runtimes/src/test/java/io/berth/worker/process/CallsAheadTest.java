package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.SandboxOptions;
import io.berth.packaging.RuntimeChoice;
import io.berth.wire.CallAttributes;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.HostDriver.Call;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls that wait in real sandboxes (rule 65). A chain starts with a call that takes long enough
 * for the others to arrive behind it.
 */
@Tag("long")
class CallsAheadTest extends RealProcesses {
    private static final long MS = 1_000_000;
    private static final long PATIENT_NS = 60_000 * MS;
    private static final String HEAD = "wait 300";

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE"})
    private @interface InBothRuntimes {}

    private Box start(final FunctionRuntime runtime) throws IOException {
        return start(runtime, Map.of(), SandboxOptions.DEFAULTS);
    }

    private Box start(
            final FunctionRuntime runtime,
            final Map<String, String> environment,
            final SandboxOptions options)
            throws IOException {
        final Map<String, byte[]> files =
                Map.of(
                        "chain.py", resource("functions/chain.py"),
                        "chain.cjs", resource("functions/chain.cjs"),
                        "wrap", "#!/bin/sh\nexec \"$@\"\n".getBytes(UTF_8));
        return start(runtime, "chain.handler", files, 1, environment, options).started();
    }

    /** Sends the first word as an ordinary call, and the others ahead. */
    private static List<Call> chain(final Box box, final long withinNs, final String... words) {
        final List<Call> calls = new ArrayList<>(List.of(box.call(words[0])));
        for (int i = 1; i < words.length; i++) {
            final CallAttributes id = CallAttributes.NONE.withRequestId("id-" + i);
            calls.add(box.callAhead(calls.get(i - 1), words[i], id, withinNs));
        }
        return calls;
    }

    private static List<String> words(final List<Call> calls) {
        return calls.stream().map(Call::word).toList();
    }

    private static String history(final Box box) {
        return box.call("history").word();
    }

    private static void assertNotBegun(final List<Call> calls) {
        assertEquals(0, calls.stream().filter(call -> call.hasFollowed).count());
    }

    @InBothRuntimes
    void shouldRunCallsOneAtATimeAndInOrder(final FunctionRuntime runtime) throws IOException {
        try (Box box = start(runtime)) {
            final String[] sent = {HEAD, "a", "wait 5", "b", "wait 1", "c"};
            assertEquals(List.of(sent), words(chain(box, PATIENT_NS, sent)));
            assertEquals(String.join(",", sent), history(box));
        }
    }

    @InBothRuntimes
    void shouldRunEachCallOnceWhileDeadlinesRaceWithResults(final FunctionRuntime runtime)
            throws IOException {
        final Random random = new Random(Long.getLong("berth.seed", 65));
        final List<String> ran = new ArrayList<>();
        int sent = 0;
        try (Box box = start(runtime)) {
            for (int round = 0; round < 600; round++) {
                final String[] words = new String[2 + random.nextInt(15)];
                for (int i = 0; i < words.length; i++) {
                    final int kind = random.nextInt(40);
                    words[i] = (kind == 0 ? "wait 1 " : kind == 1 ? "fail " : "é ") + sent++;
                }
                final List<Call> calls = chain(box, random.nextLong(3 * MS), words);
                for (int i = 0; i == 0 || i < words.length && calls.get(i).hasFollowed; i++) {
                    final Call call = calls.get(i);
                    driver.await(() -> call.isOver);
                    final boolean fails = words[i].startsWith("fail");
                    assertEquals(words[i], fails ? call.reason().split(": ")[1] : call.word());
                    ran.add(words[i]);
                }
            }
            assertEquals(String.join(",", ran), history(box));
        }
        assertTrue(ran.size() > 600 && ran.size() < sent, ran.size() + " of " + sent + " ran");
    }

    @InBothRuntimes
    void shouldLogRawOutputUnderTheRequestIdOfItsCall(final FunctionRuntime runtime)
            throws IOException {
        assertLoggedUnderRequestIds(runtime, "print " + runtime + " ");
    }

    @Test
    void shouldLogTheAsynchronousWritesOfALoggerUnderTheirCall() throws IOException {
        assertLoggedUnderRequestIds(FunctionRuntime.NODE, "log later ");
    }

    private void assertLoggedUnderRequestIds(final FunctionRuntime runtime, final String print)
            throws IOException {
        try (Box box = start(runtime)) {
            final String[] sent =
                    IntStream.range(0, 16)
                            .mapToObj(i -> i == 0 ? HEAD : print + i + ";")
                            .toArray(String[]::new);
            words(chain(box, PATIENT_NS, sent));
            awaitLogged(sent[15]);
        }
        final String log = Files.readString(directory.resolve("probe_7-9.log"), ISO_8859_1);
        final List<String> lines = log.lines().filter(line -> line.contains(print)).toList();
        assertEquals(15, lines.size(), log);
        for (int i = 1; i <= lines.size(); i++) {
            assertTrue(lines.get(i - 1).matches(".*\\bid-" + i + "\\b.* " + i + ";"), log);
        }
        assertFalse(log.contains("\0"), "a mark is logged");
    }

    @InBothRuntimes
    void shouldLeaveOutTheCallsBehindABlockedOneAndNeverRunThem(final FunctionRuntime runtime)
            throws IOException {
        try (Box box = start(runtime)) {
            final List<Call> calls = chain(box, 20 * MS, "block 600", "a", "b");
            driver.await(() -> calls.get(1).isLeftOut);
            assertFalse(calls.get(0).isAnswered);
            assertEquals("block 600", calls.get(0).word());
            assertEquals(List.of(HEAD, "c"), words(chain(box, PATIENT_NS, HEAD, "c")));
            assertEquals("block 600," + HEAD + ",c", history(box));
        }
    }

    @InBothRuntimes
    void shouldKeepTheResultsBeforeACrashAndBeginNothingBehindIt(final FunctionRuntime runtime)
            throws IOException {
        for (final String crash : List.of("exit", "kill")) {
            final Box box = start(runtime);
            final List<Call> calls = chain(box, PATIENT_NS, HEAD, "a", "b", "c", crash, "d", "e");
            box.awaitStopped();
            assertEquals(List.of(HEAD, "a", "b", "c"), words(calls.subList(0, 4)));
            assertTrue(calls.get(4).reason().startsWith("Runtime."), calls.get(4).reason());
            assertNotBegun(calls.subList(5, 7));
        }
    }

    @InBothRuntimes
    void shouldBeginNothingBehindAnInterruptedCall(final FunctionRuntime runtime)
            throws IOException {
        final Box box = start(runtime);
        final List<Call> calls = chain(box, 20 * MS, "block 50000", "a", "b");
        calls.get(0).interrupt();
        box.awaitStopped();
        assertEquals("Sandbox.Cancelled", calls.get(0).reason().split(":")[0]);
        assertNotBegun(calls);
    }

    @InBothRuntimes
    void shouldNotKillACallThatFollowsAnInterruptedOne(final FunctionRuntime runtime)
            throws IOException {
        try (Box box = start(runtime)) {
            final List<Call> calls = chain(box, PATIENT_NS, HEAD, "wait 50");
            calls.get(0).interrupt();
            driver.await(() -> calls.get(0).isOver);
            assertEquals("wait 50", calls.get(1).word());
        }
    }

    @InBothRuntimes
    void shouldDeliverErrorsAndLongResultsInsideAChain(final FunctionRuntime runtime)
            throws IOException {
        try (Box box = start(runtime)) {
            for (final int length : new int[] {1_290, 3_990, 15_000, 30_000, 3_000_000}) {
                final List<Call> calls =
                        chain(box, PATIENT_NS, HEAD, "fail x", "a", "long " + length, "b");
                assertTrue(calls.get(1).reason().endsWith(": fail x"));
                assertEquals("a", calls.get(2).word());
                assertEquals("x".repeat(length), calls.get(3).word());
                assertEquals("b", calls.get(4).word());
                assertEquals(HEAD + ",fail x,a,long " + length + ",b", history(box));
            }
        }
    }

    @InBothRuntimes
    void shouldFindTheMarksOfAFunctionThatRedirectsItsOutput(final FunctionRuntime runtime)
            throws IOException {
        final Box box = start(runtime);
        assertEquals("redirect", box.call("redirect").word());
        final List<Call> calls = chain(box, PATIENT_NS, HEAD, "a", "b", "kill", "c");
        box.awaitStopped();
        assertEquals(List.of(HEAD, "a", "b"), words(calls.subList(0, 3)));
        assertTrue(calls.get(3).hasFollowed);
        assertNotBegun(calls.subList(4, 5));
    }

    @InBothRuntimes
    void shouldGiveWaitingCallsWithOneRequestIdTheirOwnResults(final FunctionRuntime runtime)
            throws IOException {
        try (Box box = start(runtime)) {
            final CallAttributes same = CallAttributes.NONE.withRequestId("same");
            final Call first = box.callAhead(box.call(HEAD), "id", same, PATIENT_NS);
            final Call second = box.callAhead(first, "id", same, PATIENT_NS);
            assertEquals("same", first.word());
            assertEquals(36, second.word().length(), "a new UUID");
        }
    }

    @InBothRuntimes
    void shouldNotCountTheWaitTowardsTheTimeOfACall(final FunctionRuntime runtime)
            throws IOException {
        try (Box box = start(runtime)) {
            final Call second =
                    box.callAhead(box.call("wait 1000"), "a", HostDriver.TAIL, PATIENT_NS);
            final String duration = second.tail().split("\tDuration: ")[1].split(" ")[0];
            assertTrue(Double.parseDouble(duration) < 900, second.tail());
        }
    }

    @InBothRuntimes
    void shouldSendNoCallAheadThroughAWrapper(final FunctionRuntime runtime) throws IOException {
        final Map<String, String> wrapped = Map.of(RuntimeChoice.WRAPPER, "/var/task/wrap");
        try (Box box = start(runtime, wrapped, SandboxOptions.DEFAULTS)) {
            assertFalse(driver.host.takesRunsAhead(box.id));
        }
    }

    @Test
    void shouldSendNoCallAheadToAFunctionWithAnExtension() throws IOException {
        assumeTrue(
                processes.launcher().layersPath(Path.of("/layers")).equals("/opt"),
                "bubblewrap does not run here");
        final var layer = layer(Map.of("extensions/agent", resource("functions/agent.py")));
        final SandboxOptions options =
                SandboxOptions.DEFAULTS.with(draft -> draft.layers = List.of(layer));
        try (Box box = start(FunctionRuntime.PYTHON, Map.of(), options)) {
            assertFalse(driver.host.takesRunsAhead(box.id));
        }
    }

    @Test
    void shouldSendCallsAheadOnlyToAnUnsharedHandlerThatDoesNotStream() throws IOException {
        try (Box plain = start(Probe.NODE, 1);
                Box streaming = start(Probe.NODE_STREAMING, 1);
                Box shared = start(Probe.NODE, 2)) {
            assertTrue(driver.host.takesRunsAhead(plain.id));
            assertFalse(driver.host.takesRunsAhead(streaming.id));
            assertFalse(driver.host.takesRunsAhead(shared.id));
        }
    }
}
