package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExitWatchTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private final Semaphore exits = new Semaphore(0);
    private final AtomicInteger attempts = new AtomicInteger();

    @AutoClose private ServerSocket port;
    @AutoClose private ExitWatch watch;

    @BeforeEach
    void openPort() throws IOException {
        port = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        port.setSoTimeout((int) DEADLINE.toMillis());
    }

    private void watch() {
        final String address = "127.0.0.1:" + port.getLocalPort();
        watch =
                new ExitWatch(
                        () -> {
                            attempts.incrementAndGet();
                            return address;
                        },
                        exits::release);
    }

    private void awaitAttempts(final int more) {
        final int wanted = attempts.get() + more;
        Eventually.await(DEADLINE, () -> "more attempts", () -> attempts.get() >= wanted);
    }

    @Test
    void shouldReportOnceThatAPortHasClosedWithItsConnection() throws Exception {
        watch();
        try (Socket first = port.accept()) {
            port.close();
            first.shutdownOutput();
        }

        assertTrue(exits.tryAcquire(DEADLINE.toSeconds(), TimeUnit.SECONDS));
        awaitAttempts(2);
        assertEquals(0, exits.availablePermits());
    }

    @Test
    void shouldReportNothingWhileResetConnectionsCanBeReplaced() throws IOException {
        watch();
        for (int i = 0; i < 5; i++) {
            try (Socket connection = port.accept()) {
                connection.setSoLinger(true, 0);
            }
        }

        assertEquals(0, exits.availablePermits());
    }

    @Test
    void shouldReportNothingOfAPortThatWasNeverReached() throws IOException {
        port.close();
        watch();

        awaitAttempts(3);
        assertEquals(0, exits.availablePermits());
    }
}
