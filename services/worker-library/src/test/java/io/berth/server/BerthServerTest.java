package io.berth.server;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.transport.FreePorts;
import io.berth.wire.Identity;
import io.berth.worker.function.FunctionHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A server without a cluster. */
class BerthServerTest {
    private static final FunctionHandler ECHO = (payload, context) -> payload;

    private final FreePorts ports = new FreePorts();
    private final int port = ports.nextPair();
    private final String absentNode = "127.0.0.1:" + ports.next();

    @TempDir private Path directory;

    private BerthServer.Builder server() {
        final Path key = directory.resolve("key");
        Identity.loadOrMake(key);
        return BerthServer.named("one")
                .cluster(absentNode)
                .key(key)
                .endpoint("127.0.0.1:" + port)
                .serve("echo", 1, ECHO);
    }

    private static void assertRefused(final String reason, final Executable setting) {
        assertHas(assertThrows(IllegalArgumentException.class, setting).getMessage(), reason);
    }

    @Test
    void shouldNameWhatIsWrongWithItsSettings() {
        assertRefused("without white space", () -> BerthServer.named("two words"));
        assertRefused("call cluster()", () -> BerthServer.named("one").start());
        assertRefused(
                "berth keys make", () -> BerthServer.named("one").cluster(absentNode).start());
        assertRefused("1 to 256 slots", () -> server().serve("other", 257, ECHO));
        assertRefused("TENANT/NAME", () -> server().serve("shop/", 1, ECHO));
        assertRefused(
                "default/echo is served twice", () -> server().serve("default/echo", 1, ECHO));
        assertRefused("that callers reach", () -> server().endpoint("0.0.0.0:" + port).start());
        assertRefused("absent.key", () -> server().key(directory.resolve("absent.key")).start());
        assertRefused(
                "absent.crt", () -> server().authority(directory.resolve("absent.crt")).start());
    }

    @Test
    void shouldGiveUpAndReleaseItsPortsIfNoLeaderResponds() {
        final BerthServer.Builder server = server().connectTimeout(Duration.ofMillis(200));

        assertHas(
                assertThrows(IllegalStateException.class, server::start).getMessage(),
                "no leader at",
                absentNode);
        assertTrue(FreePorts.isFree(port) && FreePorts.isFree(port + 1));
    }

    @Test
    void shouldCloseWhileItStillWaitsForTheCluster() throws Exception {
        final BerthServer server = server().connectTimeout(Duration.ZERO).start();

        server.close();

        server.stopped().get(0, TimeUnit.SECONDS);
    }

    @Test
    void shouldNotStartWithoutItsControlPort() throws IOException {
        try (ServerSocket taken = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
            assertHas(
                    assertThrows(IllegalStateException.class, server()::start).getMessage(),
                    "the next TCP port",
                    "in use");
            assertTrue(taken.isBound() && FreePorts.isFree(port));
        }
    }
}
