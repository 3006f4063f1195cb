package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.config.ProcessProperties;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HiddenSecretsTest {
    private static final String MARK = "Zq7marked";

    /** The guest sees the whole prefix, as it would /usr or an interpreter's directory. */
    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldHideMasterKeysAndWriteNoVariableToTheHost(
            final LauncherKind kind, @TempDir final Path prefix) throws IOException {
        Scripts.assumeHostCan(kind);
        for (final String file :
                List.of(
                        "visible",
                        "conf/master.key",
                        "run/relay.socket",
                        ".berth/cluster.properties",
                        ".berth/node-0/master.key")) {
            Scripts.writable(prefix.resolve(file), file + '\n');
        }
        final Path settings =
                Files.writeString(
                        prefix.resolve("conf/worker.properties"),
                        "berth.relay.socket=" + prefix.resolve("run/relay.socket"));
        try (Scripts scripts =
                new Scripts(
                        IsolationSettings.of(ProcessProperties.load(settings)).withKind(kind),
                        prefix.resolve(".berth/worker-0"),
                        true)) {
            final String script =
                    "cd \"$PREFIX\"; echo $(cat visible conf/master.key run/relay.socket .berth/node-0/master.key 2>/dev/null) $SECRET; sleep 60";
            final Guest guest =
                    scripts.start(
                            scripts.spec(
                                    script,
                                    Map.of("PREFIX", prefix.toString(), "SECRET", MARK),
                                    prefix));

            assertEquals("visible " + MARK, Scripts.nextLine(guest.output()));
            assertEquals(List.of(), Scripts.processesWith(MARK));
            assertEquals("", Program.of("grep -rlsF", MARK, prefix).run().out());
        }
    }
}
