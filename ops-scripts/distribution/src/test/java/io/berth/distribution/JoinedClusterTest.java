package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.network.PortTable;
import io.berth.registry.join.HostRole;
import io.berth.registry.join.JoinToken;
import io.berth.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/operate/install.md behind firewalls that open only the printed ports.
 */
@Tag("long")
@Timeout(1_200)
class JoinedClusterTest {
    private static final String TOKEN = "berth-token-\\S+";
    private static final String RAN = "A function was deployed, ran in a sandbox";
    private static final String IN_RELAY = "runs in the worker's process";
    private static final String PATIENTLY = " --connect-timeout 60s";
    private static final int NOTICE_S = 5;
    private static final String SECRET = "marked-secret-7f3a9c";

    /** Twelve processes share the test machine's CPUs. */
    private static final String NO_WARM_UP = "export BERTH_WARM_UP_CALLS=0; ";

    /** For a cluster in which no node fails. */
    private static final String PATIENT = "export BERTH_FAILOVER_PROFILE=patient; ";

    @TempDir private Path directory;
    private final List<TestHost> hosts = new ArrayList<>();
    private TestHost operator;
    private String guide;

    @AfterEach
    void closeHosts() {
        CloseHelper.closeAll(hosts);
    }

    @Test
    void shouldServeOverTlsAndReplaceADeadHostUnderTraffic() throws IOException {
        Program.require("node");
        createHosts(4);
        operator.copy("capture.py", "traffic.py");
        operator.run("/usr/bin/python3 capture.py >capture 2>&1 &");
        final String printed = setUp(hosts.get(0), step("berth init"), true);
        final String join = find(printed, "berth join " + TOKEN);
        assertFinds(
                setUp(hosts.get(1), join, true), "starts when these hosts have joined: 10.0.0.3\n");
        assertFinds(setUp(hosts.get(2), join + " --separate", true), RAN);
        hosts.get(1).await("cat /var/log/berth-front-end.log", IN_RELAY);
        hosts.get(2).run(1, "grep -r berth.relay.socket /etc/berth");
        assertFinds(operator.run(find(printed.replace(join, ""), "berth join " + TOKEN)), RAN);

        assertFinds(
                operator.run(step("berth deploy") + PATIENTLY),
                "https://shop.default.apps.example.com:9000/");
        assertEquals("[\"tea\",\"coffee\"]", operator.run(step("curl") + " -sS"));
        final String accessKey = find(operator.run(step("berth access-keys")), "(export .*\n)+");
        deployWithSecret();

        replaceUnderTraffic(accessKey);

        assertNowhere(SECRET, find(accessKey, "(?<=SECRET_ACCESS_KEY=)\\S+"));
    }

    private void deployWithSecret() {
        operator.run("printf " + SECRET + " | berth secrets set password" + PATIENTLY);
        operator.run(
                "printf 'import os\\ndef handler(event, context): return len(os.environ[\"P\"])' >marked.py");
        operator.run(
                "berth functions create marked --code marked.py --secret P=password --env V=marked-variable"
                        + PATIENTLY);
        assertFinds(
                operator.run("berth invoke marked '\"marked-payload\"'"),
                "(?m)^" + SECRET.length() + "$");
    }

    private void replaceUnderTraffic(final String accessKey) throws IOException {
        final List<String> survivors = processes();
        operator.run(
                accessKey
                        + "(AWS_EC2_METADATA_DISABLED=true /usr/bin/python3 traffic.py https://10.0.0.2:9000 https://10.0.0.3:9000; touch ended) >traffic 2>&1 &");
        operator.await("tail -n 30 traffic | grep -c ' ok$'", "30");
        final double deathS = System.currentTimeMillis() / 1e3;
        hosts.get(0).close();

        final String token =
                find(operator.run(step("berth token create --role node") + PATIENTLY), TOKEN);
        assertFinds(
                setUp(hosts.get(3), step("berth join --replace").replaceFirst(TOKEN, token), true),
                RAN);
        operator.await("touch stop; ls", "ended");

        final List<String> lines = operator.run("cat traffic").lines().toList();

        assertEquals(
                List.of(),
                lines.stream()
                        .filter(line -> !line.endsWith(" ok"))
                        .filter(line -> !wasLostWithTheWorker(line, deathS))
                        .toList());
        operator.await(
                "berth events list --json",
                "(?s)\"marked\".*\"done\" : "
                        + lines.stream().filter(line -> line.endsWith("Event ok")).count()
                        + ",");
        operator.await("berth cluster status", "digests are equal on all nodes");
        assertFinds(
                operator.run("berth keys list; cat .config/berth/cells"),
                "worker-10.0.0.1 .* withdrawn",
                "front-end-10.0.0.1 .* withdrawn",
                "operator-10.0.0.1 .* withdrawn",
                "=10.0.0.4:20110,");
        assertEquals(survivors, processes());
    }

    /** Front ends still send calls to a dead worker until they notice its silence. */
    private static boolean wasLostWithTheWorker(final String line, final double deathS) {
        final String[] startAndEndS = line.split(" ");
        return line.matches(".* RequestResponse .*UNKNOWN.WORKER_LOST.*")
                && Math.abs(Double.parseDouble(startAndEndS[0]) - deathS) <= NOTICE_S
                && Double.parseDouble(startAndEndS[1]) >= deathS;
    }

    /**
     * Returns the IDs of the surviving hosts' JVMs, and how often their nodes and members have
     * started.
     */
    private List<String> processes() {
        return hosts.subList(1, 3).stream()
                .map(
                        host ->
                                host.run(
                                        "for pid in $(cat /run/berth-*.pid); do pgrep -P $pid; done; grep -c ': ready$' /var/log/berth-node.log /var/log/berth-events.log"))
                .toList();
    }

    /** Each search also finds a value that is not encrypted, which shows that it works. */
    private void assertNowhere(final String secret, final String accessSecret) {
        final String search =
                "grep -D skip -rsahoF -e %s -e '%s' -e marked-variable "
                        .formatted(secret, accessSecret);
        assertFinds(operator.run("berth cluster backup --to backup" + PATIENTLY), "master key");
        assertEquals(
                "marked-payload\n",
                operator.run(search + "-e marked-payload -e 'BERTH DATA KEY' capture | sort -u"));
        assertEquals(
                "marked-variable\n", operator.run(search + "-e 'BERTH DATA KEY' backup | sort -u"));
        for (final TestHost host : hosts.subList(1, 4)) {
            assertEquals(
                    "marked-variable\n",
                    host.run(
                            search
                                    + "/etc/berth /var/lib/berth /var/log/berth-* /dev/shm /tmp | sort -u"));
        }
    }

    @Test
    void shouldServeAloneAndAdmitOnlyHostsWithAFittingToken() throws IOException {
        createHosts(2);
        final TestHost server = hosts.get(0);
        final TestHost worker = hosts.get(1);
        server.run("ip address add 10.0.0.88/24 dev eth0");
        setUp(server, "berth init --hosts 10.0.0.88,10.0.0.66,10.0.0.67", true);
        server.run("ip address delete 10.0.0.88/24 dev eth0; chmod 644 /etc/berth/master.key");
        assertFinds(
                setUp(server, PATIENT + "berth init --hosts 10.0.0.1", true),
                RAN,
                "master.key to a safe place");
        assertEquals(
                "600\n",
                server.run(
                        "grep -rF 10.0.0.88 /etc/berth || true; stat -c %a /etc/berth/master.key"));
        final String expired =
                find(server.run("berth token create --role worker --valid 1s"), TOKEN);
        final String token = find(server.run("berth token create --role worker"), TOKEN);
        final JoinToken real = JoinToken.parse(token);
        final String state = "berth keys list; berth token list";
        final String before = server.run(state);
        operator.run("berth --version");

        assertRefused(
                JoinToken.create(real.role(), real.fingerprint(), real.ingress()).text(),
                "does not know the token");
        assertRefused(
                new JoinToken(real.role(), "00".repeat(32), real.secret(), real.ingress()).text(),
                "the token was not sent");
        assertRefused(
                new JoinToken(HostRole.OPERATOR, real.fingerprint(), real.secret(), real.ingress())
                        .text(),
                "only the role worker");
        assertRefused(token + " --replace 10.0.0.1", "only the role worker");
        assertRefused(expired, "the token expired at");
        assertEquals(before, server.run(state));

        assertFinds(
                worker.run(1, NO_WARM_UP + "berth join --wait 1s " + token),
                "UDP",
                "repeat this command");
        assertFinds(setUp(worker, "echo " + token + " | berth join --token-file -", false), RAN);
        assertRefused(token, "the token is used up");
        assertFinds(
                server.run("berth workers list; berth token list"),
                "worker-10.0.0.2 .*ACTIVE",
                " 1 of 1");
        assertFinds(
                server.run("berth init; cat .config/berth/domains"),
                RAN,
                "=https://apps.internal:9000");
        assertFinds(
                server.run("berth init --separate; grep -r relay.socket /etc/berth"),
                "--separate has no effect",
                "front-end.properties:berth.relay.socket=/var/lib/berth/worker/relay.socket");
    }

    @Test
    @Tag("release")
    void shouldRestoreABackupOnAFreshHostAndKeepItThroughAPurge() throws IOException {
        createHosts(1);
        operator = hosts.get(0);
        setUp(operator, "berth init", true);
        deployWithSecret();
        final String accessKey = find(operator.run("berth access-keys create"), "(export .*\n)+");
        operator.run("berth cluster backup --to backup; cp /etc/berth/master.key .");
        stopServices();
        operator.run("rm -r /etc/berth /var/lib/berth .config");

        guide = operator.run("cat /usr/share/doc/berth/docs/operate/recovery.md");
        operator.run(step("install -D"));
        setUp(operator, "berth init", true);
        stopServices();
        operator.run(step("berth cluster restore").replace("DIR", "backup"));
        operator.run(
                "for kind in node events; do berth-service --keep-running $kind >>/var/log/berth-$kind.log 2>&1 & echo $! >/run/berth-$kind.pid; done");
        operator.await(
                step("berth cluster raise-epoch").replace(" N ", " 2 ") + "; echo succeeded",
                "succeeded");
        operator.await(step("berth events resume") + "; echo succeeded", "succeeded");
        assertFinds(setUp(operator, step("berth init"), true), RAN);
        stopServices();
        operator.run("dpkg --purge berth");
        operator.install();
        assertFinds(setUp(operator, "berth init", true), RAN);

        assertEquals(
                "" + SECRET.length(),
                operator.run(
                        accessKey
                                + "curl -sS --cacert $AWS_CA_BUNDLE --aws-sigv4 aws:amz:us-east-1:lambda -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
                                + " -d {} $AWS_ENDPOINT_URL/2015-03-31/functions/marked/invocations"));
    }

    private void stopServices() {
        operator.run("kill $(cat /run/berth-*.pid)");
        operator.await("pgrep -c -u berth", "^0");
    }

    private void assertRefused(final String arguments, final String cause) {
        assertFinds(operator.run(1, "berth join " + arguments), "\\Aberth: .*" + cause + ".*\n\\z");
        operator.run("test ! -e /etc/berth; test ! -e /var/lib/berth; test ! -e .config");
    }

    /**
     * Creates servers and an operator's machine, with closed firewalls and an MTU of 1,280 without
     * fragments.
     */
    private void createHosts(final int servers) throws IOException {
        Program.requireAll("nft", "pgrep");
        while (hosts.size() <= servers) {
            hosts.add(new TestHost(directory, hosts.size() % 2 == 0 ? "077" : "022"));
        }
        operator = hosts.get(servers);
        TestHost.connect(hosts, operator);
        hosts.parallelStream().forEach(TestHost::install);
        hosts.forEach(
                host ->
                        host.run(
                                """
                ip link set eth0 mtu 1280
                nft 'add table ip t
                  add chain ip t early { type filter hook prerouting priority -450; }
                  add rule ip t early ip frag-off & 0x3fff != 0 drop
                  add chain ip t in { type filter hook input priority 0; policy drop; }
                  add rule ip t in iif lo accept
                  add rule ip t in ct state established accept'
                """));
        guide = operator.run("cat /usr/share/doc/berth/docs/operate/install.md");
    }

    /**
     * Opens the ports of a worker or of a host with all roles, and runs a command that must print
     * just those.
     */
    private static String setUp(
            final TestHost host, final String command, final boolean hasAllRoles) {
        final ByteArrayOutputStream table = new ByteArrayOutputStream();
        PortTable.print(new PrintStream(table, true, UTF_8), hasAllRoles, true, hasAllRoles);
        table.toString(UTF_8)
                .lines()
                .filter(row -> row.matches("(TCP|UDP) .*"))
                .map(row -> row.toLowerCase(Locale.ROOT).split("  +"))
                .forEach(
                        row ->
                                host.run(
                                        "nft add rule ip t in %s %s dport { %s } accept"
                                                .formatted(
                                                        row[2].equals("nodes")
                                                                ? "ip saddr 10.0.0.1-10.0.0.4"
                                                                : "",
                                                        row[0],
                                                        row[1])));
        final String printed = host.run(NO_WARM_UP + command);

        assertFinds(printed, Pattern.quote(table.toString(UTF_8)));
        return printed;
    }

    private String step(final String start) {
        return Installation.step(guide, start);
    }
}
