package io.berth.logs.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogTextTest {
    private static List<String> shown(final String... lines) {
        return Stream.of(lines).map(new LogText()::shorten).filter(Objects::nonNull).toList();
    }

    @Test
    void shouldDropTheTimeAndRequestIdOfTheRuntimes() {
        assertEquals(
                List.of("INFO node", "[WARNING] python", "2026-01-02T03:04:05Z mine"),
                shown(
                        "2026-01-02T03:04:05.678Z\tid-1\tINFO\tnode",
                        "[WARNING]\t2026-01-02T03:04:05.678Z\tid-1\tpython",
                        "2026-01-02T03:04:05Z mine"));
    }

    @Test
    void shouldHideOnlyTheFramesOfTheBootstrapAndBelow() {
        final String library = "    at Object.readFileSync (node:fs:441:20)";
        final String own = "    at exports.handler (/var/task/bootstrap.cjs:1:70)";

        assertEquals(
                List.of(library, own, "next", library),
                shown(
                        library,
                        own,
                        "    at /w/bootstrap-node/bootstrap.cjs:301:24",
                        "    at new Promise (<anonymous>)",
                        "    at Call.run (/var/runtime/call.cjs:238:15)",
                        "    at TCP.onStreamRead (node:internal/stream_base_commons:181:34)",
                        "next",
                        library));
    }
}
