package io.berth.distribution;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs nodes without links at addresses that the kernel would not choose as a source, such as
 * service addresses.
 */
@Tag("long")
@Timeout(600)
class SecondAddressTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({"10.0.0.1%s, 10.0.0.1%s/24", "[fd00::1%s], fd00::1%s/64 nodad preferred_lft 0"})
    void shouldFormACluster(final String address, final String added) throws IOException {
        try (TestHost first = new TestHost(directory, "022");
                TestHost second = new TestHost(directory, "022")) {
            final List<TestHost> hosts = List.of(first, second);
            TestHost.connect(hosts);
            final String nodes =
                    "'%s:20110,%s:20110'".formatted(address.formatted(0), address.formatted(1));
            hosts.parallelStream()
                    .forEach(
                            host -> {
                                final int id = hosts.indexOf(host);
                                host.install();
                                host.run(
                                        "ip address add fd00::%s/64 dev eth0 nodad; ip address add %s dev eth0"
                                                .formatted(id + 1, added.formatted(id)));
                                host.run(
                                        "berth node init --allow-clear-text --open --nodes "
                                                + nodes);
                                host.start("node");
                            });

            first.await(
                    "berth cluster status --ingress " + nodes, "digests are equal on all nodes");

            for (final TestHost host : hosts) {
                host.run("! grep 'node-only ports' /run/berth-node.log");
            }
        }
    }
}
