package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.config.ProcessProperties;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartChecksTest {
    @ParameterizedTest
    @CsvSource({
        "dev, '', 186, 65536, 256",
        "dev, '', 512, 65536, 380",
        "dev, '', 1236, 65536, 1024",
        "dev, '', 100000, 65536, 1024",
        "dev, '', 100000, 4096, 819",
        "dev, '', 100000, 1024, 256",
        "dev, 256, 100000, 65536, 256",
        "dev, 1200, 186, 65536, 1200",
        "low-latency, '', 100000, 65536, 256"
    })
    void shouldRaiseASessionLimitThatIsNotSetAsFarAsSharedMemoryAndFileHandlesAllow(
            final String profile,
            final String setting,
            final long freeMb,
            final long fileHandles,
            final int limit,
            @TempDir final Path directory) {
        final Properties file = new Properties();
        file.setProperty("berth.node.id", "0");
        file.setProperty("berth.node.dir", directory.toString());
        file.setProperty(
                MemberEndpoints.KEY,
                "0,127.0.0.1:1,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4,127.0.0.1:5");
        file.setProperty("berth.profile", profile);
        file.setProperty("berth.sessions.max", setting);
        final NodeConfiguration configuration =
                NodeConfiguration.read(new ProcessProperties(file, Map.of(), new Properties()));

        assertEquals(limit, StartChecks.sessionLimit(configuration, freeMb << 20, fileHandles));
    }
}
