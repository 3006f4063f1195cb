package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.CodeKey;
import io.berth.concurrent.Await;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.testing.Output;
import io.berth.transport.FreePorts;
import io.berth.wire.Identity;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a cluster whose operator has its addresses and a key, as docs/operate/recovery.md
 * tells it. Local clusters stand for the hosts: they start processes, and no command gets their
 * directories.
 */
@Tag("long")
@Tag("concurrent")
class ClusterByAddressTest {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @TempDir private Path dir;
    private String ingress;

    @Test
    void shouldBeOperatedRepairedAndRestoredOnNewHosts() throws IOException {
        try (LocalCluster hosts = hosts(3, "5s")) {
            Files.writeString(
                    settings(hosts, 0), "berth.restart=exit\n", StandardOpenOption.APPEND);
            hosts.startNodes();
            // One address is enough.
            ingress = hosts.ingress().split("=")[3];
            awaitStatus("digests are equal on all nodes");
            ingress = hosts.ingress();
            assertEquals(
                    "cluster: " + ingress + " (--ingress)",
                    ask("functions create kept").err().strip());
            ask(
                    "keys add worker-0 --role worker",
                    Identity.loadOrMake(dir.resolve("worker")).publicKey());
            deploy("former");
            deploy("current");
            final Path programs = Files.createDirectories(dir.resolve("layer/bin"));
            Files.writeString(programs.resolve("tool"), "#!/bin/true");
            ask("layers publish tools --code", programs.getParent());
            final Instant created = Instant.now();
            refuseAStranger();
            snapshotAndBackUp(hosts);
            restartAll(hosts);
            eventually(
                    "a newer backup on all hosts",
                    () ->
                            hosts.nodes().stream()
                                    .allMatch(
                                            node ->
                                                    node.counter("berth-backup-time")
                                                            > created.getEpochSecond()));
            awaitStatus("Z, on node 0, node 1, node 2");
        }
        final Path newest;
        try (Stream<Path> backups = Files.list(dir.resolve("backups"))) {
            newest = backups.max(Comparator.naturalOrder()).orElseThrow();
        }
        try (LocalCluster hosts = hosts(3, "off")) {
            restore(hosts, newest);
            ask("functions create later");
            replaceAHost(hosts);
            ask("functions describe later");
            awaitCode(hosts, 2);
        }
        try (LocalCluster host = hosts(1, "off")) {
            restore(host, dir.resolve("typed"));
            Files.writeString(
                    host.worker(0).directory().resolve("worker.properties"),
                    "berth.worker.key=" + dir.resolve("worker") + "\n",
                    StandardOpenOption.APPEND);
            host.startWorkers();
            eventually("a call to run", () -> tryToAsk("invoke kept --payload 1000").code() == 0);
        }
    }

    private LocalCluster hosts(final int nodes, final String backupInterval) {
        return LocalCluster.create(
                threeNodes()
                        .nodes(nodes)
                        .nodeProperty(
                                "berth.keys.operator",
                                Identity.loadOrMake(dir.resolve("key")).publicKey().toString())
                        .nodeProperty("berth.backup.dir", dir.resolve("backups").toString())
                        .nodeProperty("berth.backup.interval", backupInterval));
    }

    private void deploy(final String text) throws IOException {
        ask(
                "functions create coded --code",
                Files.writeString(dir.resolve("bootstrap"), "#!/bin/echo " + text));
    }

    private static void awaitCode(final LocalCluster hosts, final int node) {
        final File store = hosts.node(node).directory().resolve("data/code").toFile();
        eventually(
                "the document and zip of the layer, the current code and the former code on node "
                        + node,
                () ->
                        store.exists()
                                && store.list((in, name) -> CodeKey.isFileName(name)).length == 6);
    }

    private void refuseAStranger() {
        Identity.loadOrMake(dir.resolve("other"));
        for (final String command : List.of("status", "snapshot", "rolling-restart")) {
            final Output said =
                    BERTH.run(
                            "cluster " + command,
                            "--ingress",
                            ingress,
                            "--key",
                            dir.resolve("other"));
            assertHas(said.exits(1).err(), "the cluster refuses");
        }
    }

    private void snapshotAndBackUp(final LocalCluster hosts) {
        ask("cluster backup --to", dir.resolve("typed"));
        eventually(
                "a purge",
                () ->
                        tryToAsk("cluster snapshot --purge")
                                .out()
                                .contains("purged the log up to position"));
        assertThrows(IOException.class, () -> hosts.control(0).purge(Long.MAX_VALUE));
        BERTH.expect(
                2, "cluster restore --from", dir.resolve("typed"), "--config", settings(hosts, 0));
    }

    private void restartAll(final LocalCluster hosts) throws IOException {
        for (final int node : hosts.ids()) {
            Files.writeString(
                    settings(hosts, node), "berth.backup.keep=few\n", StandardOpenOption.APPEND);
        }
        eventually(
                "wrong settings to be named",
                () ->
                        tryToAsk("cluster rolling-restart")
                                .err()
                                .contains("does not restart: berth.backup.keep=few"));
        replaceInSettings(hosts, "keep=few", "keep=2");
        replaceInSettings(hosts, "interval=5s", "interval=6s");
        try (Supervisor systemd = new Supervisor(hosts, line -> {}).start()) {
            eventually("node 0 to be watched", () -> systemd.watches(hosts.node(0)));
            awaitStatus("leads");

            final String out = ask("cluster rolling-restart --nodes-only").out();

            assertHas(out, "node-1 restarts within its process", "restarted 3 nodes");
            assertTrue(systemd.restarts(hosts.node(0)) > 0);
            eventually(
                    "the new settings",
                    () ->
                            hosts.nodes().stream()
                                    .allMatch(node -> node.counter("berth-backup-interval") == 6));
        }
    }

    private void restore(final LocalCluster hosts, final Path backup) {
        ingress = hosts.ingress();
        for (final int node : hosts.ids()) {
            final Output said =
                    BERTH.run(
                            "cluster restore --revoke-keys none --from",
                            backup,
                            "--config",
                            settings(hosts, node));
            assertHas(said.out(), "berth cluster raise-epoch --epoch 2 --ingress " + ingress);
        }
        hosts.startNodes();
        hosts.awaitLeader(LIMIT);
        ask("cluster raise-epoch --epoch 2 --settle 0ms");
        awaitStatus("epoch        2");
        ask("functions describe kept");
        ask("layers describe tools:1");
        awaitCode(hosts, 0);
        awaitStatus("keys: required");
        refuseAStranger();
    }

    /** By one with an empty disk and other addresses. */
    private void replaceAHost(final LocalCluster hosts) throws IOException {
        hosts.node(2).signal(Signal.KILL);
        assertTrue(hosts.node(2).awaitExit(LIMIT));
        IoUtil.delete(hosts.node(2).directory().resolve("data").toFile(), false);
        assertEquals(2, tryToAsk("cluster rolling-restart").code());
        hosts.node(1).stop(LIMIT);
        eventually("the leader to go", () -> hosts.leader().isEmpty());
        assertHas(
                tryToAsk("cluster status").exits(1).out(),
                "no leader",
                "node 2 does not answer at");

        final FreePorts ports = new FreePorts();
        replaceInSettings(
                hosts,
                "\\|2,.*",
                Stream.generate(() -> "127.0.0.1:" + ports.next())
                        .limit(5)
                        .collect(Collectors.joining(",", "|2,", "")));
        hosts.node(0).stop(LIMIT);
        hosts.startNodes();

        awaitStatus("digests are equal on all nodes");
    }

    private static Path settings(final LocalCluster hosts, final int node) {
        return hosts.node(node).directory().resolve("node.properties");
    }

    private static void replaceInSettings(
            final LocalCluster hosts, final String pattern, final String text) throws IOException {
        for (final int node : hosts.ids()) {
            Files.writeString(
                    settings(hosts, node),
                    Files.readString(settings(hosts, node)).replaceAll(pattern, text));
        }
    }

    private void awaitStatus(final String words) {
        final Output[] last = new Output[1];
        assertTrue(
                Await.until(
                        LIMIT,
                        Duration.ofMillis(500),
                        () -> {
                            last[0] = tryToAsk("cluster status");
                            return last[0].code() == 0 && last[0].out().contains(words);
                        }),
                () -> words + " in " + last[0]);
        assertEquals("", last[0].err());
    }

    private Output ask(final String words, final Object... more) {
        return tryToAsk(words, more).exits(0);
    }

    private Output tryToAsk(final String words, final Object... more) {
        return BERTH.with(
                        "--ingress", ingress, "--key", dir.resolve("key"), "--connect-timeout=60s")
                .run(words, more);
    }
}
