package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scripts and configuration files that were written for a release are still accepted. */
class ReleasedCommandsTest {
    private static Set<String> commands;
    private static Set<String> settings;

    /** Each kind of process loads one file with the keys that any release has accepted for it. */
    @BeforeAll
    static void listWhatIsAccepted() throws Exception {
        commands = OperatorSurface.commands();
        settings =
                OperatorSurface.settings(
                        kind ->
                                Released.afterFirst().stream()
                                        .flatMap(release -> release.lines("settings.txt").stream())
                                        .filter(line -> line.startsWith(kind + " "))
                                        .map(line -> line.split(" ")[1])
                                        .toList());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldKeepEveryCommandAndFlag(final Released release) {
        assertTrue(release.lines("commands.txt").size() > 500, "nothing to compare");

        assertEquals(List.of(), release.missing("commands.txt", commands));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldAcceptEveryConfigurationKey(final Released release) {
        assertTrue(
                release.lines("settings.txt").stream()
                                .map(line -> line.split(" ")[1])
                                .distinct()
                                .count()
                        > 50,
                "nothing to compare");

        assertEquals(List.of(), release.missing("settings.txt", settings));
    }

    @Test
    void shouldNoticeEachKeyThatAProcessRefuses() throws IOException {
        final List<String> keys = List.of("berth.node.gone", "berth.node.id", "berth.node.lost");

        assertEquals(
                Set.of("node berth.node.id"),
                OperatorSurface.settings(kind -> kind.equals("node") ? keys : List.of()));
    }
}
