package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.network.PortTable;
import io.berth.registry.join.HostRole;
import io.berth.registry.join.JoinToken;
import io.berth.testing.Program;
import io.berth.tls.LinkSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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

    /** Without the wait, the warm-up would need an idle machine. */
    private static final String BRIEF_WARM_UP =
            "export BERTH_WARM_UP_CALLS=20 BERTH_WARM_UP_WAIT=30s; ";

    private static final String CHECK = "berth cluster check-network";

    /** For a cluster in which no node fails. */
    private static final String PATIENT = "export BERTH_FAILOVER_PROFILE=patient; ";

    @TempDir private Path directory;
    private final List<TestHost> hosts = new ArrayList<>();

    /** Has the bridge, and translates the operator's address. */
    private TestHost gateway;

    private TestHost operator;
    private LinkSettings links = LinkSettings.REQUIRED;
    private String guide;

    @AfterEach
    void closeHosts() {
        CloseHelper.closeAll(hosts);
    }

    @Test
    void shouldServeRecoverAndRestoreWithoutAnyUdp() throws IOException {
        Program.require("node");
        createHosts(4);
        operator.copy("traffic.py");
        // The first command after an installation trains its class archive against a silent UDP
        // port on loopback.
        hosts.parallelStream()
                .filter(host -> host != gateway)
                .forEach(host -> host.run("berth --version"));
        hosts.forEach(JoinedClusterTest::dropUdp);
        final String printed = setUp(hosts.get(0), step("berth init"), true);
        final String join = find(printed, InstalledHosts.TOKEN);
        assertFinds(
                setUp(hosts.get(1), BRIEF_WARM_UP + join, true),
                "starts when these hosts have joined: 10.0.0.3\n");
        assertFinds(setUp(hosts.get(2), BRIEF_WARM_UP + join + " --separate", true), RAN);
        hosts.get(1).await("cat /var/log/berth-front-end.log", IN_RELAY);
        hosts.get(2).run(1, "grep -r berth.relay.socket /etc/berth");
        assertFinds(operator.run(find(printed.replace(join, ""), InstalledHosts.TOKEN)), RAN);
        // An idle member must learn the new key too.
        operator.await("berth cluster status; true", "event store members: (?!.*down)");

        assertFinds(
                operator.run(step("berth deploy") + PATIENTLY),
                "https://shop.default.apps.example.com:9000/");
        assertEquals("[\"tea\",\"coffee\"]", operator.run(step("curl") + " -sS"));
        final String accessKey = find(operator.run(step("berth access-keys")), "(export .*\n)+");
        deployWithSecret(operator);
        hosts.get(1).await("cat /var/log/berth-worker.log", "warmed up with");
        for (final String service : List.of("worker", "front-end")) {
            hosts.get(2).await("cat /var/log/berth-%s.log".formatted(service), "warmed up with");
        }
        explainWhatIsMissing();
        assertNoUdp(hosts.get(0));
        replaceUnderTraffic(accessKey);
        killLeaderAndEraseItsData();
        assertEquals("", sendMarkersAndFindThem(operator));
        assertNowhere(SECRET, find(accessKey, "(?<=SECRET_ACCESS_KEY=)\\S+"));
        restoreOnAllNodes();
        hosts.subList(1, hosts.size()).forEach(JoinedClusterTest::assertNoUdp);
        // This comes last, because a command without the CA tries UDP.
        assertFinds(
                operator.run(
                        1,
                        "XDG_CONFIG_HOME=/nowhere HOME=/nowhere berth invoke f {} --connect-timeout 1s --ingress 10.0.0.1:20110"),
                "if the cluster requires links");
    }

    private static void dropUdp(final TestHost host) {
        host.run(
                """
        nft 'add table inet quiet
        add chain inet quiet out { type filter hook output priority 0; }
        add rule inet quiet out meta l4proto udp counter drop'
        """);
    }

    private static void assertNoUdp(final TestHost host) {
        assertFinds(host.run("nft list table inet quiet"), "counter packets 0 ");
    }

    private void explainWhatIsMissing() {
        assertFinds(
                operator.run("cat .config/berth/ca/10.0.0.1-20110.crt"),
                "\nberth.links=required\n");
        assertEquals("5\n", hosts.get(1).run("grep -rx berth.links=required /etc/berth | wc -l"));
        assertFinds(
                hosts.get(1).run("berth doctor --config /etc/berth/worker.properties"),
                "ok +links.*required, on TCP port 20215");
        assertFinds(
                hosts.get(1)
                        .run(
                                "cd /etc/berth; sed s/^berth.links=.*/berth.links=off/ worker.properties >off.properties; berth doctor --config off.properties; rm off.properties"),
                "warn\\w* +links .*off",
                "berth.links=required, unless");
        assertEquals(
                "berth: BERTH_LINKS=on is not allowed: expected off, optional or required\n",
                operator.run(1, "BERTH_LINKS=on berth functions list"));
        hosts.get(2)
                .run(
                        "nft insert rule ip t in tcp dport '{ 20115, 20155, 20215 }' ct state new drop");
        assertFinds(
                operator.run(1, CHECK),
                "TCP 20115 from this host to node 2 .* carries no link",
                "TCP 20115 from node 0 .* to node 2",
                "TCP 20155 from member 1 .* to member 2",
                "TCP 20215 from this host to worker worker-10.0.0.3",
                "TCP 20215 from node 0 .* to worker worker-10.0.0.3");
        hosts.get(2)
                .run(
                        "nft delete rule ip t in handle $(nft -a list chain ip t in | sed -n 's/.*new drop # handle //p')");
        assertFinds(
                operator.run(1, "BERTH_LINKS=off " + CHECK),
                "node 0 .* requires links, but this command has them off");
    }

    private void killLeaderAndEraseItsData() {
        final TestHost leader =
                hosts.get(IntStream.range(1, 4).filter(this::leads).findFirst().orElseThrow());
        leader.run(
                "pid=$(cat /run/berth-node.pid); kill -KILL $pid $(pgrep -P $pid); mv /var/log/berth-node.log /var/log/berth-killed.log");
        assertInvokes(operator);
        leader.run("cd /var/lib/berth/node; rm -r archive cluster; rm -rf checkpoints");
        keepRunning(leader, "node");
        leader.await("cat /var/log/berth-node.log", "has fetched everything");
        operator.await("berth cluster status", "digests are equal on all nodes");
    }

    /** Asks on the host itself, because metrics name functions and are clear text by default. */
    private boolean leads(final int host) {
        return hosts.get(host)
                .run("curl -sS 10.0.0.%s:20111/metrics".formatted(host + 1))
                .contains("\nberth_node_leader 1");
    }

    /** Returns the markers that have crossed the network in clear text. */
    private String sendMarkersAndFindThem(final TestHost caller) {
        assertInvokes(caller);
        caller.run("berth invoke marked-function '\"marked-event\"' --async" + PATIENTLY);
        caller.await("berth logs marked-function", "got marked-event");
        return gateway.run(
                "test -s capture; grep -aoE 'marked-(payload|event|function|secret)|BERTH DATA KEY' capture | sort -u");
    }

    private void restoreOnAllNodes() {
        final List<TestHost> nodes = hosts.subList(1, 4);
        nodes.parallelStream()
                .forEach(
                        host -> {
                            stopServices(host);
                            Program.of("cp -a", operator.home().resolve("backup"), host.home())
                                    .ok();
                            host.run(
                                    "berth cluster restore --from backup --replace-events --config /etc/berth/node.properties");
                        });
        nodes.forEach(host -> keepRunning(host, "node events worker front-end"));
        operator.await(
                "berth cluster raise-epoch --epoch 2 --settle 0ms; echo succeeded", "succeeded");
        operator.await("berth events resume --all; echo succeeded", "succeeded");
        operator.await(
                "berth invoke marked-function '\"restored\"' --async; berth logs marked-function",
                "got restored");
        assertInvokes(operator);
    }

    private static void keepRunning(final TestHost host, final String kinds) {
        host.run(
                NO_WARM_UP
                        + "for kind in "
                        + kinds
                        + "; do berth-service --keep-running $kind >>/var/log/berth-$kind.log 2>&1 & echo $! >/run/berth-$kind.pid; done");
    }

    private static void assertInvokes(final TestHost caller) {
        assertFinds(
                caller.run("berth invoke marked-function '\"marked-payload\"'" + PATIENTLY),
                "(?m)^" + SECRET.length() + "$");
    }

    private static void deployWithSecret(final TestHost operator) {
        operator.run("printf " + SECRET + " | berth secrets set password" + PATIENTLY);
        operator.run(
                "printf 'import os\\ndef handler(event, context): print(\"got\", event); return len(os.environ[\"P\"])' >marked.py");
        operator.run(
                "berth functions create marked-function --code marked.py --secret P=password --env V=marked-variable"
                        + PATIENTLY);
        assertInvokes(operator);
    }

    private void replaceUnderTraffic(final String accessKey) throws IOException {
        final List<String> survivors = processes();
        operator.run(
                accessKey
                        + ": >traffic; (AWS_EC2_METADATA_DISABLED=true /usr/bin/python3 traffic.py https://10.0.0.2:9000 https://10.0.0.3:9000; touch ended) >traffic 2>&1 &");
        operator.await("tail -n 30 traffic | grep -c ' ok$'", "30");
        final double deathS = System.currentTimeMillis() / 1e3;
        hosts.get(0).close();

        final String token =
                find(operator.run(step("berth token create --role node") + PATIENTLY), TOKEN);
        assertFinds(
                setUp(
                        hosts.get(3),
                        step("echo berth-token-… | berth join --token-file - --replace")
                                        .replaceFirst(TOKEN, token)
                                + " --keep-certificates",
                        true),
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
                "(?s)\"marked-function\".*\"done\" : "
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

    /** Each search of files also finds a value that is not encrypted, which shows that it works. */
    private void assertNowhere(final String secret, final String accessSecret) {
        final String search =
                "grep -D skip -rsahoF -e %s -e '%s' -e marked-variable "
                        .formatted(secret, accessSecret);
        assertFinds(operator.run("berth cluster backup --to backup" + PATIENTLY), "master key");
        assertEquals("", gateway.run(search + "capture | sort -u"));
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
    void shouldServeAloneWithoutLinksAndAdmitOnlyHostsWithAFittingToken() throws IOException {
        createHosts(2);
        final TestHost server = hosts.get(0);
        final TestHost worker = hosts.get(1);
        server.run("ip address add 10.0.0.88/24 dev eth0");
        setUp(server, "berth init --hosts 10.0.0.88,10.0.0.66,10.0.0.67", true);
        links = LinkSettings.OFF;
        server.run("ip address delete 10.0.0.88/24 dev eth0; chmod 644 /etc/berth/master.key");
        assertFinds(
                setUp(server, PATIENT + "berth init --links off --hosts 10.0.0.1", true),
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
        assertFinds(
                server.run(2, "berth init --links required"),
                "has berth.links=off, which init does not change");
        List.of(server, worker)
                .forEach(
                        host ->
                                host.run(
                                        1,
                                        "grep -r berth.links /etc/berth .config/berth/ca/10.0.0.1-* | grep -v =off"));

        server.run("berth workers drain worker-10.0.0.1");
        deployWithSecret(server);
        assertEquals(
                "marked-event\nmarked-function\nmarked-payload\n", sendMarkersAndFindThem(server));
        server.run("berth workers undrain worker-10.0.0.1");
        joinThroughNat(server, worker, token);
    }

    /** UDP does not pass NAT, but an optional link does. */
    private void joinThroughNat(
            final TestHost server, final TestHost worker, final String workersToken) {
        final String join =
                "berth join "
                        + find(
                                server.run("berth token create --role operator --key-valid 365d"),
                                TOKEN);
        assertFinds(
                operator.run(1, join + " --wait 1s"),
                "sees this host as 10.0.0.3, and UDP does not work through NAT");
        assertFinds(
                operator.run(
                        1, "mv .config/berth/ca saved; berth functions list --connect-timeout 1s"),
                "if the cluster requires links, run 'berth join' here");

        stopServices(worker);
        stopServices(server);
        worker.run("echo berth.links=optional >>/etc/berth/worker.properties");
        server.run("sed -i s/links=off/links=optional/ /etc/berth/*.properties");
        links = LinkSettings.OPTIONAL;
        setUp(server, PATIENT + "berth init", true);
        setUp(worker, "berth join " + workersToken, false);
        assertFinds(operator.run(join), RAN, "behind NAT and uses only links");
        operator.run(1, "grep -r berth.links .config");
        assertFinds(server.run("berth keys list"), "operator-.* \\d{4}-\\d\\d-\\d\\dT");
        server.run(
                "nft insert rule ip t in ip saddr 10.0.0.2 tcp dport 20115 drop; nft insert rule ip t in ip saddr 10.0.0.2 udp dport 20110 drop");
        assertFinds(
                worker.run(
                        1,
                        CHECK + " --ingress 10.0.0.1:20110 --key /var/lib/berth/worker/worker.key"),
                "TCP 20115 from this host",
                "UDP 20110 from this host");
    }

    @Test
    @Tag("release")
    void shouldRestoreABackupOnAFreshHostAndKeepItThroughAPurge() throws IOException {
        createHosts(1);
        operator = hosts.get(0);
        setUp(operator, "berth init", true);
        deployWithSecret(operator);
        final String accessKey = find(operator.run("berth access-keys create"), "(export .*\n)+");
        operator.run("berth cluster backup --to backup; cp /etc/berth/master.key .");
        stopServices(operator);
        operator.run("rm -r /etc/berth /var/lib/berth .config");

        assertFinds(
                setUp(
                        operator,
                        "berth init --from backup --master-key master.key --revoke-keys none",
                        true),
                "paused until 'berth events resume --all'");
        operator.run("berth events resume --all");

        stopServices(operator);
        operator.run("dpkg --purge berth");
        operator.install();
        assertFinds(setUp(operator, "berth init", true), RAN);

        assertEquals(
                "" + SECRET.length(),
                operator.run(
                        accessKey
                                + "curl -sS --cacert $AWS_CA_BUNDLE --aws-sigv4 aws:amz:us-east-1:lambda -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
                                + " -d {} $AWS_ENDPOINT_URL/2015-03-31/functions/marked-function/invocations"));
    }

    private static void stopServices(final TestHost host) {
        host.run("kill $(cat /run/berth-*.pid)");
        host.await("pgrep -c -u berth", "^0");
    }

    private void assertRefused(final String arguments, final String cause) {
        assertFinds(operator.run(1, "berth join " + arguments), "\\Aberth: .*" + cause + ".*\n\\z");
        operator.run("test ! -e /etc/berth; test ! -e /var/lib/berth; test ! -e .config");
    }

    /**
     * Creates servers and an operator's machine behind NAT, with closed firewalls and an MTU of
     * 1,280 without fragments.
     */
    private void createHosts(final int servers) throws IOException {
        Program.requireAll("nft", "pgrep");
        while (hosts.size() < servers + 2) {
            hosts.add(new TestHost(directory, hosts.size() % 2 == 0 ? "077" : "022"));
        }
        gateway = hosts.get(servers);
        operator = hosts.get(servers + 1);
        TestHost.connect(hosts.subList(0, servers + 1), gateway);
        operator.hideBehind(gateway);
        gateway.copy("capture.py");
        gateway.run("/usr/bin/python3 capture.py >capture 2>&1 &");
        hosts.parallelStream().filter(host -> host != gateway).forEach(TestHost::install);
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
    private String setUp(final TestHost host, final String command, final boolean hasAllRoles) {
        final ByteArrayOutputStream table = new ByteArrayOutputStream();
        PortTable.print(new PrintStream(table, true, UTF_8), hasAllRoles, true, hasAllRoles, links);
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
