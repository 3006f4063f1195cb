package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The balancer's image, with the 64 MB of shared memory that an engine gives by default. */
@Tag("long")
@Tag("release")
@Timeout(900)
class BalancerImageTest {
    private static final String GET =
            "curl -sS -o /dev/null -w '%{http_code}' -H 'Host: pool' http://127.0.0.1:9000/";

    @TempDir private Path directory;

    @Test
    void shouldServeAndReloadAPoolAsTheUserBerth() throws IOException {
        final ContainerImage image = new ContainerImage(directory);
        image.build(Installation.BALANCER_DEB.getParent().getParent());
        final Path pool =
                Files.createDirectories(directory.resolve("volumes/etc/berth"))
                        .resolve("pool.yaml");
        Files.writeString(pool, "pool: web\nservers: []\n");
        try {
            image.step("start", "serve").variable("SHM", "64m").ok();
            image.awaitInLog("serves the pool default/web");
            assertEquals("503", image.inside(GET));

            image.inside(
                    "perl -MIO::Socket -e '$s = IO::Socket::INET->new(LocalPort => 8001, Listen => 9);"
                            + " while ($c = $s->accept) { while (<$c>) { last if /^\\r$/ } print $c qq(HTTP/1.0 204 OK\\r\\n\\r\\n) if $_; close $c }' >/dev/null 2>&1 &");
            Files.writeString(pool, "pool: web\nservers: [\"http://127.0.0.1:8001\"]\n");
            image.inside("kill -HUP 1");
            image.awaitInLog("reloaded");

            assertEquals("204", image.inside(GET));
            assertFinds(image.inside("berth servers list"), "8001 +healthy");
            assertEquals("berth\n", image.inside("ps -o user= -p $(cat .berth/pid)"));
            image.step("stop").ok();
            assertFinds(image.log(), "node 0: stopped");
        } finally {
            image.step("remove").run();
        }
    }
}
