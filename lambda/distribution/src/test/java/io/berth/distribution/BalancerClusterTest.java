package io.berth.distribution;

import static io.berth.distribution.InstalledHosts.SET_UP;
import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The life of a cluster whose hosts have only the package berth-balancer, until one gets berth. */
@Tag("long")
@Timeout(1_200)
class BalancerClusterTest {
    private static final String DOMAIN = " --domain apps.example.com";
    private static final String INIT = SET_UP + "BERTH_FAILOVER_PROFILE=patient berth init";

    private static final String CALL_OVER_AERON =
            """
            node -e 'require("http").createServer((request, response) => request.pipe(response)).listen(8003)' >/dev/null 2>&1 &
            cat >Call.java <<'END'
            public class Call {
                public static void main(String[] args) {
                    try (var client = io.berth.client.BerthClient.connect(args[0])) {
                        System.out.println(client.invoke("echo", args[1].getBytes()).join().text());
                    }
                }
            }
            END
            curl -sS --retry 20 --retry-connrefused http://10.0.0.4:8003/
            berth servers attach echo 10.0.0.4:8003 --slots 1
            java --add-opens java.base/jdk.internal.misc=ALL-UNNAMED -cp '/usr/share/berth/lib/*' Call.java 10.0.0.1:20110,10.0.0.2:20110,10.0.0.3:20110 'hello over Aeron'
            """;

    @TempDir private Path directory;

    @Test
    void shouldBalanceFailOverAndRestore() throws IOException {
        try (InstalledHosts cluster = new InstalledHosts(directory, 3, Installation.BALANCER_DEB)) {
            final TestHost operator = cluster.operator();
            cluster.create(DOMAIN);
            cluster.server(1).run(1, "ls /etc/berth | grep events");
            operator.run(
                    """
                    for port in 8001 8002; do python3 -m http.server $port >/dev/null 2>&1 & done
                    berth servers attach files 10.0.0.4:8001 10.0.0.4:8002 --slots 1 --health /
                    berth routes add api GET / files
                    """);
            operator.await("berth servers list", "(?s)healthy.*healthy");
            operator.await(request(2), "Directory listing");

            assertFinds(operator.run(1, "berth invoke files"), "files failed: Server.Status501");
            assertFinds(operator.run(CALL_OVER_AERON), "(?m)^hello over Aeron$");

            final String leader = operator.run("berth cluster status --json");
            cluster.server(1 + Integer.parseInt(find(leader, "(?<=\"leader\" : )\\d")))
                    .run("kill -KILL $(pgrep -P $(cat /run/berth-node.pid))");
            operator.await(request(3), "Directory listing");
            operator.await("berth cluster status && echo sound", "sound");

            final String ingress = " --ingress 10.0.0.1:20110,10.0.0.2:20110,10.0.0.3:20110";
            operator.run("berth failover --rounds 1 --rate 20" + ingress);
            operator.run("berth soak --rate 20 --warm-up 1s --duration 3s" + ingress);

            operator.run("berth cluster backup --to backup");
            final String masterKey = cluster.server(1).run("cat /etc/berth/master.key");
            operator.run("cat >master.key <<'END'\n" + masterKey + "END\nrm -r .config/berth");
            operator.run(
                    INIT
                            + " --hosts 10.0.0.4 --from backup --master-key master.key --revoke-keys none"
                            + DOMAIN);
            operator.await(request(4), "Directory listing");
        }
    }

    @Test
    void shouldGainThePlatformAndThenRefuseWhatWouldLoseItsEvents() throws IOException {
        try (InstalledHosts cluster = new InstalledHosts(directory, 1, Installation.BALANCER_DEB)) {
            final TestHost first = cluster.server(1);
            final TestHost lean = cluster.operator();
            first.run(INIT + " --hosts 10.0.0.1 --roles node,operator");
            Files.copy(Installation.DEB, first.home().resolve("berth.deb"));

            first.run(
                    """
                    kill $(cat /run/berth-node.pid)
                    while pgrep java >/dev/null; do sleep 0.2; done
                    dpkg --install --force-depends --no-triggers berth.deb
                    dpkg --purge berth-balancer
                    berth events init
                    """);
            first.run(INIT + " --roles node,operator");
            assertFinds(first.run("berth cluster status"), "event store members: 0 leader");

            final String token =
                    find(first.run("berth token create --role node"), "berth-token-\\S+");
            assertFinds(
                    lean.run(
                            2, "echo " + token + " | berth join --token-file - --replace 10.0.0.1"),
                    "event store needs the Lambda platform");
            first.run(
                    "berth cluster backup --to backup; cp /etc/berth/master.key .; tar cf backup.tar backup master.key");
            Files.copy(first.home().resolve("backup.tar"), lean.home().resolve("backup.tar"));
            assertFinds(
                    lean.run(
                            2,
                            "tar xf backup.tar; berth init --hosts 10.0.0.2 --from backup --master-key master.key --revoke-keys none"),
                    "in this backup needs the Lambda platform");
            lean.run(2, "ls /etc/berth/node.properties");

            final String worker =
                    find(first.run("berth token create --role worker"), "berth-token-\\S+");
            lean.run("echo " + worker + " | berth join --token-file -");
            assertFinds(
                    first.run("berth servers create files; berth logs files 2>&1 || true"),
                    "10\\.0\\.0\\.2.*does not know this request");
        }
    }

    @Test
    void shouldRefuseANodeThatWouldBeTheOnlyMemberOfAnEventStore() throws IOException {
        try (InstalledHosts cluster = new InstalledHosts(directory, 1, Installation.BALANCER_DEB)) {
            final TestHost first = cluster.server(1);
            final TestHost full = cluster.operator();
            first.run(INIT + " --hosts 10.0.0.1 --roles node,operator");
            final String token =
                    find(first.run("berth token create --role node"), "berth-token-\\S+");
            Files.copy(Installation.DEB, full.home().resolve("berth.deb"));
            full.run("dpkg --install --force-depends --no-triggers berth.deb");

            assertFinds(
                    full.run(
                            1, "echo " + token + " | berth join --token-file - --replace 10.0.0.1"),
                    "nodes have only the balancer");
            full.run(2, "ls /etc/berth/events.properties");
        }
    }

    private static String request(final int server) {
        return "curl -sS --cacert .config/berth/ca/*.crt --connect-to ::10.0.0.%s: https://api.default.apps.example.com:9000/"
                .formatted(server);
    }
}
