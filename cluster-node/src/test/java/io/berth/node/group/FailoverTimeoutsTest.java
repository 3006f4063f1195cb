package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.cluster.ConsensusModule;
import io.berth.config.ProcessProperties;
import io.berth.node.PlacementContext;
import io.berth.node.TestCluster;
import io.berth.node.member.NodeConfiguration;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverTimeoutsTest {
    @ParameterizedTest
    @CsvSource({
        "profile, default, '[500, 2000, 3000, 10000, 15000]'",
        "heartbeat.timeout, 900ms, '[900, 2000, 3000, 10000, 15000]'",
        "profile, patient, '[3000, 6200, 6200, 10000, 18600]'",
        "heartbeat.timeout, 5s, '[5000, 10200, 10200, 10200, 30600]'"
    })
    void shouldExtendOtherTimeoutsOnlyForALongHeartbeatTimeout(
            final String key, final String value, final String expectedMs, @TempDir final Path dir)
            throws Exception {
        final Properties file = new TestCluster(dir, 1).properties(0);
        file.setProperty("berth.failover." + key, value);
        final GroupContext context =
                new PlacementContext(
                        NodeConfiguration.read(
                                new ProcessProperties(file, Map.of(), new Properties())));

        context.conclude();

        final ConsensusModule.Context consensus = context.consensusContext();
        assertEquals(
                expectedMs,
                Stream.of(
                                consensus.leaderHeartbeatTimeoutNs(),
                                context.driverContext().imageLivenessTimeoutNs(),
                                consensus.startupCanvassTimeoutNs(),
                                consensus.sessionTimeoutNs(),
                                context.configuration().electionLimitNs())
                        .map(TimeUnit.NANOSECONDS::toMillis)
                        .toList()
                        .toString());
    }
}
