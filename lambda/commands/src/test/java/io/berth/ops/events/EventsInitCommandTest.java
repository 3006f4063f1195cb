package io.berth.ops.events;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.install.HostSettings;
import io.berth.ops.install.MemberSettings;
import io.berth.ops.setup.SetUpCommand;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventsInitCommandTest {
    private static final String NODES = "192.0.2.1,192.0.2.2,192.0.2.3";

    @TempDir private Path directory;

    private Path file() {
        return directory.resolve("etc").resolve("it's.properties");
    }

    private String run(final String line) {
        return BERTH.ok(line, "--config", file(), "--data", directory.resolve("my data"))
                .replaceAll(" +", " ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "192.0.2.1,192.0.2.2 | 0=192.0.2.1:20150,1=192.0.2.2:20150",
                "127.0.0.1:7000,127.0.0.1:7040 | 0=127.0.0.1:7045,1=127.0.0.1:7085",
                "127.0.0.1:65530 | 0=127.0.0.1:65490"
            })
    void shouldGiveTheEventStorePortsThatNoNodeHas(final String nodes, final String members) {
        run("node init --open --allow-clear-text --id 0 --nodes " + nodes);

        assertEquals(members, MemberSettings.load(MemberSettings.fileFor(file())).ingress());
    }

    @Test
    void shouldMoveOnlyTheMemberWhoseNodeHasMoved() throws IOException {
        run("node init --open --allow-clear-text --id 0 --nodes " + NODES);
        final Path member = MemberSettings.fileFor(file());
        Files.writeString(member, Files.readString(member).replace("2:20150", "2:7000"));

        run("node init --update --id 0 --nodes 192.0.2.9,192.0.2.2,192.0.2.3");

        assertEquals(
                "0=192.0.2.9:20150,1=192.0.2.2:7000,2=192.0.2.3:20150",
                MemberSettings.load(member).ingress());
        assertEquals("192.0.2.9:20151", new HostSettings(member).stored("berth.http.address"));
    }

    @Test
    void shouldAdmitWorkersToTheEventStoreInBothDirections() {
        final String output = run("node init --open --nodes 127.0.0.1");

        assertHas(
                output,
                "TCP 20150 nodes, workers, front ends",
                "UDP " + SetUpCommand.ephemeralPorts() + " nodes, workers");
    }

    @Test
    void shouldRequireLinksOfAMemberIfTheCaAsksForThem() {
        BERTH.ok("node master-key --config", file());

        final String printed = run("node init --open --nodes 127.0.0.1");

        assertHas(printed, "TCP 20155 nodes links");
        assertLacks(printed, "UDP");
        assertEquals(
                LinkSettings.REQUIRED,
                MemberSettings.load(MemberSettings.fileFor(file())).access().tls().links());
    }
}
