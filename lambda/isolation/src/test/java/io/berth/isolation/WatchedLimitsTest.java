package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WatchedLimitsTest {
    private static final int TURNS = 20;

    @Test
    void shouldPollASpareRarelyUntilItHasAFunction() {
        final GuestSpec spec =
                new GuestSpec(List.of("true"), Map.of(), Path.of("/usr"), List.of(), 128, "", "");
        final WatchedLimits limits = new WatchedLimits();
        limits.limitMemory(Long.MAX_VALUE);

        limits.reserve(spec);
        assertEquals(2, polls(limits));

        limits.adopt(spec);
        assertEquals(TURNS, polls(limits));
    }

    private static int polls(final WatchedLimits limits) {
        final Polled process = new Polled();
        limits.watch(process);
        return process.polls;
    }

    /** Exits after {@link #TURNS} waits, which take no time. Each poll asks for its ID. */
    private static final class Polled extends Process {
        private int waits;
        private int polls;

        @Override
        public boolean waitFor(final long timeout, final TimeUnit unit) {
            return waits++ == TURNS;
        }

        @Override
        public int waitFor() {
            return 0;
        }

        @Override
        public long pid() {
            polls++;
            return Integer.MAX_VALUE;
        }

        @Override
        public OutputStream getOutputStream() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public InputStream getInputStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public InputStream getErrorStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public int exitValue() {
            return 0;
        }

        @Override
        public void destroy() {
            // There is no real process.
        }
    }
}
