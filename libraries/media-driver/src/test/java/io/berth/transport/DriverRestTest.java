package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DriverRestTest {
    private static final long MS = 1_000_000;

    private final SocketWaiter sockets = SocketWaiter.open();
    private final DriverRest rest = new DriverRest(sockets);

    @BeforeEach
    void beginToRest() {
        sockets.beginTurn(false);
        assertFalse(rest.mayContinue(0), "the driver has not run yet");
        rest.ran(0, 0);
        assertTrue(rest.mayContinue(0));
    }

    @AfterEach
    void close() {
        sockets.close();
    }

    @Test
    void shouldRestForAtMostTenMilliseconds() {
        assertTrue(rest.mayContinue(9 * MS));
        assertFalse(rest.mayContinue(10 * MS));
    }

    @Test
    void shouldNotRestWhenADatagramHasArrived() {
        sockets.beginTurn(true);
        assertFalse(rest.mayContinue(0));
    }

    @Test
    void shouldNotRestUntilARunOfTheDriverFindsNoWork() {
        rest.end();
        assertFalse(rest.mayContinue(0));
        rest.ran(0, 1);
        assertFalse(rest.mayContinue(0));
        rest.ran(0, 0);
        assertTrue(rest.mayContinue(0));
    }

    @Test
    void shouldNeverRestWithoutSockets() {
        final DriverRest restless = new DriverRest(null);
        restless.ran(0, 0);
        assertFalse(restless.mayContinue(0));
    }
}
