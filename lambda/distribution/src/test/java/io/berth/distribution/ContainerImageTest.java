package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Eventually;
import io.berth.testing.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the Containerfile with buildah, and runs the image with runc. Only the build uses the
 * network.
 */
@Tag("long")
@Tag("release")
@Timeout(900)
class ContainerImageTest {
    private static final Path STEPS = Path.of("src/test/resources/container.bash").toAbsolutePath();
    private static final String DEPLOY =
            """
        printf 'import os\\ndef handler(event, context): return os.getcwd()' >/tmp/f.py
        berth functions create f --code /tmp/f.py --connect-timeout 60s
        """;
    private static final String INVOKE = "berth invoke f {} --connect-timeout 60s";

    /** Only an isolated function has this working directory. */
    private static final String ISOLATED = "\"/var/task\"";

    @TempDir private static Path directory;

    @BeforeAll
    static void build() {
        Program.requireAll("buildah", "runc", "umoci", "mmdebstrap", "jq");
        assumeTrue("root".equals(System.getProperty("user.name")), "this test needs root");
        step("build", Path.of("").toAbsolutePath().toString()).within(Duration.ofMinutes(15)).ok();
    }

    @AfterEach
    void removeContainer() {
        step("remove").run();
    }

    @Test
    void shouldServeAPythonFunctionInATrial() {
        step("start").ok();
        awaitInLog("supervising");

        inside(DEPLOY);

        assertEquals(
                ISOLATED,
                inside("curl -sS -d {} http://127.0.0.1:9000/2015-03-31/functions/f/invocations"));
        assertFinds(inside("! /usr/share/berth/bin/berth-container init 2>&1"), "add --volume");
        step("stop").ok();
        assertFalse(log().contains("Exception"), ContainerImageTest::log);
        Program.of("rm -r bundle/rootfs/home/berth/.berth").in(directory).ok();
    }

    @Test
    void shouldSetUpAServerOnceAndKeepItsFunctionsThroughARestart() {
        step("start", "init").ok();
        awaitInLog("node 0: ready");
        inside(DEPLOY);
        assertFinds(inside(INVOKE), ISOLATED);
        step("stop").ok();
        assertFinds(log(), "The cluster is ready");

        step("start", "init").ok();
        awaitInLog("node 0: ready");

        assertFinds(inside(INVOKE), ISOLATED);
        step("stop").ok();
        assertFinds(log(), "(?s)worker.*: ends: stopped.*node 0: stopped");
        assertFalse(log().contains("berth-token"), ContainerImageTest::log);
    }

    private static Program step(final String... arguments) {
        return Program.of("bash -c", "source \"$0\"; \"$@\"", STEPS, List.of(arguments))
                .in(directory)
                .within(Installation.LIMIT);
    }

    private static String inside(final String commands) {
        return step("inside", commands).ok();
    }

    private static String log() {
        return Program.of("cat log").in(directory).ok();
    }

    private static void awaitInLog(final String text) {
        Eventually.await(
                Installation.LIMIT,
                () -> text + " in " + log(),
                () -> LockSupport.parkNanos(500_000_000),
                () -> log().contains(text));
    }
}
