package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scripts and configuration files that were written for a release are still accepted. */
class ReleasedCommandsTest {
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldKeepEveryCommandAndFlag(final Released release) throws Exception {
        assertTrue(release.lines("commands.txt").size() > 500, "nothing to compare");

        assertEquals(List.of(), release.missing("commands.txt", OperatorSurface.commands()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldAcceptEveryConfigurationKey(final Released release) throws IOException {
        final List<String> keys =
                release.lines("settings.txt").stream()
                        .map(line -> line.split(" ")[1])
                        .distinct()
                        .toList();
        assertTrue(keys.size() > 50, "nothing to compare");

        assertEquals(List.of(), release.missing("settings.txt", OperatorSurface.settings(keys)));
    }
}
