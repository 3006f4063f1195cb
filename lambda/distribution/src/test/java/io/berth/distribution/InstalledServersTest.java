package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Attached servers, sticky keys and tenant IDs on a host that {@code berth init} has set up. */
@Tag("long")
@Timeout(600)
class InstalledServersTest {
    private static final String CHAT =
            "curl -sS --cacert $AWS_CA_BUNDLE --connect-to ::10.0.0.1: -H 'X-User: ada' -d hello"
                    + " https://api.default.apps.example.com:9000/chat";

    @TempDir private Path directory;
    private TestHost host;
    private String accessKey;

    @Test
    void shouldServeAsTheServiceUser() throws IOException {
        Program.requireAll("node", "pgrep");
        try (TestHost only = new TestHost(directory, "077")) {
            host = only;
            TestHost.connect(List.of(host));
            host.install();
            host.run(
                    "BERTH_WARM_UP_CALLS=0 BERTH_FAILOVER_PROFILE=patient berth init --hosts 10.0.0.1 --domain apps.example.com");
            accessKey = find(host.run("berth access-keys create"), "(export .*\n)+");
            assertEquals("berth\n", host.run("ps -o user= -C java | sort -u"));

            keepAUserOnItsServerUntilThatDies();
            keepTenantIdsApart();
        }
    }

    private void keepAUserOnItsServerUntilThatDies() {
        host.run(
                """
                for port in 8001 8002; do
                  python3 /usr/share/doc/berth/examples/servers/model.py $port $port >/dev/null 2>&1 &
                  echo $! >$port.pid
                done
                berth servers attach model 127.0.0.1:8001 127.0.0.1:8002 --slots 1 --health /health
                berth routes add api POST /chat model --sticky header.X-User
                """);
        host.await("berth servers list", "(?s)healthy.*healthy");
        host.await(accessKey + CHAT, "\"seen\"");
        final String fifth = host.run(accessKey + "for i in 1 2 3 4; do " + CHAT + "; done");
        assertFinds(fifth, "\"seen\": 5");

        final String home = find(fifth, "800[12]");
        host.run("kill $(cat " + home + ".pid)");
        host.await("berth servers list", home + " +failing");
        assertNotEquals(home, find(host.run(accessKey + CHAT), "800[12]"));
    }

    private void keepTenantIdsApart() {
        host.run(
                """
                mkdir report
                echo 'const seen = []; exports.handler = async (_, { tenantId }) => seen.push(tenantId) && seen' >report/index.js
                berth functions create report --code report --tenant-isolation
                """);

        assertEquals("[\"blue\"]", invokeAs("blue"));
        assertEquals("[\"green\"]", invokeAs("green"));
        assertEquals("[\"blue\",\"blue\"]", invokeAs("blue"));
    }

    private String invokeAs(final String tenantId) {
        return host.run(
                accessKey
                        + "curl -sS --cacert $AWS_CA_BUNDLE --aws-sigv4 aws:amz:us-east-1:lambda -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
                        + " -d {} -H X-Amz-Tenant-Id:"
                        + tenantId
                        + " $AWS_ENDPOINT_URL/2015-03-31/functions/report/invocations");
    }
}
