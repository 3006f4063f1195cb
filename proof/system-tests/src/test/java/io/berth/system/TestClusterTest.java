package io.berth.system;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.Failure;
import io.berth.ops.local.LocalClusterContext;
import io.berth.testing.Berth;
import io.berth.transport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixture's only retry, and what the shared cluster does between two classes. */
@Tag("long")
@Tag("concurrent")
class TestClusterTest {
    private final PrintStream original = System.out;
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final List<String> attempts = new ArrayList<>();

    @AfterEach
    void restoreOutput() {
        System.setOut(original);
    }

    /** Breaks the node's settings in the first attempts. CI must not see these reruns. */
    private TestCluster start(final LocalClusterContext context, final int failures) {
        System.setOut(new PrintStream(printed, true, UTF_8));
        return TestCluster.of(
                context.workers(0),
                local -> {
                    attempts.add(local.ingress());
                    if (attempts.size() <= failures) {
                        TlsFiles.set(local.node(0), "berth.sessions.max", "many");
                    }
                });
    }

    @Test
    void shouldStartAgainOnOtherPortsAndNameTheClassAndTheCause() {
        try (TestCluster cluster = start(oneNode(), 1)) {
            assertTrue(cluster.status().initialised());
        }
        assertEquals(2, Set.copyOf(attempts).size());
        assertLinesMatch(
                Stream.of("RERUN: .*system.TestClusterTest .*node-0 has exited.*sessions.max.*"),
                printed.toString(UTF_8).lines());
    }

    @Test
    void shouldRetryOnlyOnceAndOnlyInATemporaryDirectory(@TempDir final Path directory) {
        assertThrows(Failure.class, () -> start(oneNode(), 9));
        assertEquals(2, attempts.size());

        assertThrows(Failure.class, () -> start(oneNode().directory(directory), 9));
        assertEquals(3, attempts.size());
        assertEquals(1, printed.toString(UTF_8).lines().count());
    }

    @Test
    void shouldCleanASharedClusterAndReplaceOneThatWasChanged(@TempDir final Path directory)
            throws IOException {
        try (SharedCluster.Lender lender = new SharedCluster.Lender()) {
            final TestCluster first = lender.lend();
            final Berth berth = first.berth();
            final Path file = Files.writeString(directory.resolve("file"), "text");
            berth.ok("functions create left");
            berth.ok("functions publish left --alias live");
            berth.ok("routes add left GET / left");
            berth.ok("schedules create left --function left --expression", "rate(1 day)");
            berth.ok("secrets set left --from-file", file);
            berth.ok("layers publish left --code", directory);
            berth.ok("brokers add left --sqs http://127.0.0.1:" + new FreePorts().next());
            lender.takeBack(false);

            assertEquals(first.directory(), lender.lend().directory());
            for (final String kind :
                    "functions routes schedules secrets layers brokers".split(" ")) {
                assertLacks(berth.ok(kind + " list"), "left");
            }
            berth.ok("policy set --best-of 7");
            assertFailsTheClass(lender, "the policy");
            assertFalse(Files.exists(first.directory()));

            final TestCluster second = lender.lend();
            second.frontEnd(1).stop(Duration.ZERO);
            assertFailsTheClass(lender, "front-end-1");

            final TestCluster third = lender.lend();
            lender.takeBack(true);
            assertFalse(Files.exists(third.directory()));
        }
    }

    private static void assertFailsTheClass(final SharedCluster.Lender lender, final String what) {
        assertHas(
                assertThrows(AssertionError.class, () -> lender.takeBack(false)).getMessage(),
                "the class has changed or stopped " + what);
    }
}
