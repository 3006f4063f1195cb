package io.berth.distribution;

import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.concurrent.Await;
import io.berth.ops.network.PortTable;
import io.berth.testing.Program;
import io.berth.tls.LinkSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a cluster without links behind stateful firewalls, on a network with an MTU of 1,280 that
 * drops fragments.
 */
@Tag("long")
@Tag("release")
@Timeout(900)
class NarrowNetworkTest {
    private static final String CURL = "curl -gsS -m 60 -w ' %{http_code}' ";
    private static final String PATIENTLY = " --connect-timeout 60s";
    private static final String CHECK = "berth cluster check-network";
    private static final String FIREWALL =
            """
            ip link set eth0 mtu 1280
            nft -f - <<END
            table inet host {
              chain faults { type filter hook prerouting priority -460; }
              chain fragments {
                type filter hook prerouting priority -450
                ip frag-off & 0x3fff != 0 counter drop
                exthdr frag exists counter drop
              }
              chain input {
                type filter hook input priority 0; policy drop
                iif lo accept
                meta l4proto ipv6-icmp accept
                ct state established accept
                %s
              }
            }
            END
            """;

    @TempDir private Path directory;
    private String addresses;
    private List<TestHost> servers;
    private TestHost operator;
    private String accessKey;

    @Test
    void shouldServeAndReportBrokenPathsOverIpv4() throws IOException {
        run("10.0.0.%s");
    }

    @Test
    void shouldServeAndReportBrokenPathsOverIpv6() throws IOException {
        run("[fd00::%s]");
    }

    private void run(final String form) throws IOException {
        Program.require("nft");
        addresses = form;
        try (TestHost first = new TestHost(directory, "077");
                TestHost second = new TestHost(directory, "077");
                TestHost third = new TestHost(directory, "077");
                TestHost fourth = new TestHost(directory, "077")) {
            servers = List.of(first, second, third);
            operator = fourth;
            final List<TestHost> all = List.of(first, second, third, fourth);
            TestHost.connect(all);
            for (int i = 0; i < all.size(); i++) {
                all.get(i).install();
                all.get(i).run("ip address add fd00::%s/64 dev eth0 nodad".formatted(i + 1));
                all.get(i).run(FIREWALL.formatted(rules(i < 3, i == 1, i == 2)));
            }
            findClosedPortsWithoutALeader();
            startTheRest();
            assertEquals("all tested paths work\n", operator.run(CHECK));
            assertEquals(
                    "\"3000\"",
                    operator.run(
                                    "berth invoke size --payload \\\"$(printf %03000d 0)\\\""
                                            + PATIENTLY
                                            + " 2>/dev/null")
                            .strip());
            callAndSendEvent(5_001);
            operator.run("berth cluster backup --to backup");
            callAndSendEvent(5_002);
            replaceLeader("node", 20_111);
            replaceLeader("events", 20_151);
            callAndSendEvent(5_003);
            for (final TestHost host : all) {
                assertEquals(
                        "2\n",
                        host.run("nft list chain inet host fragments | grep -c 'packets 0 '"));
            }
            servers.forEach(
                    host ->
                            host.run(
                                    "! grep -E 'large datagrams|all in use|for sessions' /run/berth-*.log"));
            dropLargeDatagrams();
        }
    }

    private static String rules(final boolean node, final boolean worker, final boolean frontEnd) {
        final ByteArrayOutputStream table = new ByteArrayOutputStream();
        PortTable.print(new PrintStream(table), node, worker, frontEnd, LinkSettings.OFF);
        return Pattern.compile("(?m)^(TCP|UDP) +(\\S+)")
                .matcher(table.toString())
                .results()
                .map(
                        row ->
                                "%s dport { %s } accept"
                                        .formatted(
                                                row.group(1).toLowerCase(Locale.ROOT),
                                                row.group(2)))
                .collect(Collectors.joining("\n"));
    }

    private void findClosedPortsWithoutALeader() {
        final String key = find(operator.run("berth keys make"), "berth-public-\\S+");
        // The operator knows only one node, and so must follow redirections through its firewall.
        operator.run("echo 'prod = %s:20110' >~/.config/berth/cells".formatted(address(0)));
        servers.forEach(
                host -> host.run("berth node init --allow-clear-text --operator " + key + nodes()));
        for (final TestHost host : servers.subList(0, 2)) {
            start(host, "node");
            start(host, "events");
        }
        servers.get(1).run("nft add rule inet host faults udp dport '{ 20113, 20152 }' drop");
        servers.subList(0, 2)
                .forEach(
                        host ->
                                host.await(
                                        "cat /run/berth-node.log /run/berth-events.log",
                                        "(?s)node.*waits for nodes.*event.*waits for nodes"));

        assertEquals(
                List.of(
                        "TCP 20110 from this host",
                        "TCP 20150 from this host",
                        "UDP 20113 from node 0",
                        "UDP 20152 from member 0"),
                paths(servers.get(0).run(1, CHECK + " --ingress '" + address(0) + ":20110'")));
        servers.get(1).run("nft flush chain inet host faults");
    }

    private void startTheRest() {
        start(servers.get(2), "node");
        start(servers.get(2), "events");
        awaitReady(20_111);
        awaitReady(20_151);
        operator.run(
                find(servers.get(1).run("berth worker join w" + nodes()), "berth keys add .*")
                        + PATIENTLY);
        operator.run(
                find(servers.get(2).run("berth front-end init" + nodes()), "berth keys add .*")
                        + PATIENTLY);
        accessKey = find(servers.get(2).run("berth front-end add-key default"), "(export .*\n)+");
        servers.get(1).run("echo berth.warm.up.calls=0 >>/etc/berth/worker.properties");
        servers.get(2).run("echo berth.warm.up.calls=0 >>/etc/berth/front-end.properties");
        start(servers.get(1), "worker");
        start(servers.get(2), "front-end");
        operator.run(
                "echo 'def handler(e, c): print(\"size\", len(e)); return e if len(e) > 9999 else str(len(e))' >size.py");
        operator.run("berth functions create size --code size.py" + PATIENTLY);
        operator.await(CURL + address(1) + ":20210/ready", " 200$");
        operator.await(CURL + address(2) + ":9000/ready", " 200$");
    }

    private void callAndSendEvent(final int eventLength) {
        assertEquals(
                '"' + "0".repeat(100_000) + "\" 200",
                operator.run(invoke(100_000, "RequestResponse")));
        assertEquals(" 202", operator.run(invoke(eventLength, "Event")));
        servers.get(1)
                .await("grep -ra size /var/lib/berth/worker/functions", "size " + eventLength);
    }

    /** The former leader returns without data, and so fetches a snapshot and the log. */
    private void replaceLeader(final String service, final int port) {
        final TestHost leader =
                servers.get(
                        Await.find(Installation.LIMIT, () -> findLeader(service, port), () -> false)
                                .orElseThrow());
        leader.run("kill -KILL $(cat /run/berth-%s.pid)".formatted(service));
        leader.await(
                "test -d /proc/$(cat /run/berth-%s.pid) || echo gone".formatted(service), "gone");
        leader.run("cd /var/lib/berth/%s; rm -rf archive cluster checkpoints".formatted(service));
        leader.start(service);
        leader.await("cat /run/berth-%s.log".formatted(service), "has fetched everything");
        awaitReady(port);
    }

    private OptionalInt findLeader(final String service, final int port) {
        final String gauge = "\nberth_" + service + "_leader 1";
        return IntStream.range(0, 3)
                .filter(
                        i ->
                                operator.run(CURL + address(i) + ':' + port + "/metrics")
                                        .contains(gauge))
                .findFirst();
    }

    private void dropLargeDatagrams() {
        final TestHost worker = servers.get(1);
        worker.run(
                "nft add rule inet host faults iif eth0 udp dport 20210 udp length gt 1000 drop");
        operator.run(28, invoke(3_000, "RequestResponse") + " -m 3");

        worker.await("cat /run/berth-worker.log", "large datagrams from \\S+[.:]3 do not arrive");
        worker.await(CURL + address(1) + ":20210/metrics", "\nberth_network_stalled_peers [1-9]");
        final String report = operator.run(1, CHECK);
        assertEquals(
                List.of(
                        "UDP 20210 from node 0",
                        "UDP 20210 from node 2",
                        "UDP 20210 from this host"),
                paths(report));
        find(report, "drops datagrams of 1216 bytes");
    }

    private String invoke(final int length, final String type) {
        return accessKey
                + "printf '\"%0"
                + length
                + "d\"' 0 | "
                + CURL
                + "--aws-sigv4 aws:amz:us-east-1:lambda -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
                + " -d @- -H X-Amz-Invocation-Type:"
                + type
                + " "
                + address(2)
                + ":9000/2015-03-31/functions/size/invocations";
    }

    private static void start(final TestHost host, final String service) {
        host.run("echo berth.response.ports=fixed >>/etc/berth/%s.properties".formatted(service));
        host.start(service);
    }

    private void awaitReady(final int port) {
        IntStream.range(0, 3)
                .forEach(i -> operator.await(CURL + address(i) + ':' + port + "/ready", " 200$"));
    }

    private String nodes() {
        return " --nodes '%s,%s,%s'".formatted(address(0), address(1), address(2));
    }

    private String address(final int server) {
        return addresses.formatted(server + 1);
    }

    private static List<String> paths(final String report) {
        return Pattern.compile("(?m)^(TCP|UDP) \\S+ from \\S+ \\S+")
                .matcher(report)
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
