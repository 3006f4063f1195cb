package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.testing.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The image of the whole product. */
@Tag("long")
@Tag("release")
@Timeout(900)
class ContainerImageTest {

    private static final String DEPLOY =
            """
        printf 'import os\\ndef handler(event, context): return os.getcwd()' >/tmp/f.py
        berth functions create f --code /tmp/f.py --connect-timeout 60s
        """;
    private static final String INVOKE = "berth invoke f {} --connect-timeout 60s";

    /** Only an isolated function has this working directory. */
    private static final String ISOLATED = "\"/var/task\"";

    @TempDir private static Path directory;
    private static ContainerImage image;

    @BeforeAll
    static void build() {
        image = new ContainerImage(directory);
        image.build(Path.of(""));
    }

    @AfterEach
    void removeContainer() {
        image.step("remove").run();
    }

    @Test
    void shouldServeAPythonFunctionInATrial() {
        image.step("start").ok();
        image.awaitInLog("supervising");

        image.inside(DEPLOY);

        assertEquals(
                ISOLATED,
                image.inside(
                        "curl -sS -d {} http://127.0.0.1:9000/2015-03-31/functions/f/invocations"));
        assertFinds(
                image.inside("! /usr/share/berth/bin/berth-container init 2>&1"), "add --volume");
        image.step("stop").ok();
        assertFalse(image.log().contains("Exception"), image::log);
        Program.of("rm -r bundle/rootfs/home/berth/.berth").in(directory).ok();
    }

    @Test
    void shouldSetUpAServerOnceAndKeepItsFunctionsThroughARestart() {
        image.step("start", "init").ok();
        image.awaitInLog("node 0: ready");
        image.inside(DEPLOY);
        assertFinds(image.inside(INVOKE), ISOLATED);
        image.step("stop").ok();
        assertFinds(image.log(), "The cluster is ready");

        image.step("start", "init").ok();
        image.awaitInLog("node 0: ready");

        assertFinds(image.inside(INVOKE), ISOLATED);
        image.step("stop").ok();
        assertFinds(image.log(), "(?s)worker.*: ends: stopped.*node 0: stopped");
        assertFalse(image.log().contains("berth-token"), image::log);
    }
}
