package io.berth.system;

import static io.berth.system.LoopbackHosts.EVENTS;
import static io.berth.system.LoopbackHosts.LIMIT;
import static io.berth.system.LoopbackHosts.NODE;
import static io.berth.system.LoopbackHosts.WORKER;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvocationFuture;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.code.CodeClient;
import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.config.IngressEndpoints;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.events.EventClient;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStatus;
import io.berth.node.member.RosterFile;
import io.berth.node.roster.HostRoster;
import io.berth.ops.install.MemberSettings;
import io.berth.system.LoopbackHosts.Host;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the hosts of real nodes and event store members. */
@Tag("long")
@Timeout(600)
class HostReplacementTest {
    private static final byte[] PAYLOAD = {'0'};

    @TempDir private Path home;
    private LoopbackHosts hosts;
    private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
    private final List<InvocationFuture> calls = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Outcome>> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        load.shutdownNow();
        CloseHelper.close(hosts);
    }

    @Test
    void shouldServeCallsAndEventsWhileEveryHostIsReplaced() throws Exception {
        hosts = new LoopbackHosts(home, 3);
        hosts.nodes.forEach(host -> host.start(NODE, EVENTS));
        hosts.awaitLeader(EVENTS, hosts.nodes);
        final Host worker = hosts.worker();
        worker.start(WORKER);
        hosts.operate("functions create f");
        final List<Host> old = new ArrayList<>(hosts.nodes);
        Collections.swap(old, 0, hosts.awaitLeader(NODE, old).id);
        final EventClient store = new EventClient(hosts.original, LIMIT);
        try (BerthClient client = BerthClient.connect(hosts.original.invokeContext())) {
            assertTrue(call(client).join().isOk());
            load.scheduleWithFixedDelay(
                    () -> {
                        calls.add(call(client));
                        events.add(store.submit(NewEvent.of(Target.of("default", "f"), PAYLOAD)));
                    },
                    0,
                    200,
                    TimeUnit.MILLISECONDS);

            replaceKilledHost(old.get(0), old.get(1));
            replacePausedHost(old.get(1), old.get(2));
            old.get(2).kill();
            replace(old.get(2)).start(NODE, EVENTS);
            awaitAll();
            FileTrees.delete(old.get(2).data(NODE).resolve("archive"));
            old.get(2).start(NODE);
            assertRetires(old.get(2), NODE);
            assertNothingFailed(store);

            hosts.await(
                    "the worker to learn all addresses",
                    () -> worker.log(WORKER).contains(IngressEndpoints.parse(hosts.ingress())));
            worker.signal("TERM");
            worker.awaitExit(WORKER);
            worker.start(WORKER);
            // The settings of the first successor list no other host that still exists.
            final Host first = hosts.nodes.get(old.get(0).id);
            first.kill();
            first.start(NODE, EVENTS);
            awaitAll();
            assertTrue(call(client).join().isOk(), hosts::logs);
        }
        final CodeClient code = new CodeClient(hosts.original.ingress(), hosts.original::identity);
        assertEquals(PAYLOAD.length, code.get("default", code.put("default", PAYLOAD)).length);
    }

    private void replaceKilledHost(final Host old, final Host survivor) throws IOException {
        assertRefused(survivor, old.id, hosts.newAddress(), "is running");
        old.kill();
        hosts.awaitLeader(NODE, hosts.without(old));
        assertRefused(survivor, old.id, survivor.address, "is the address of node " + survivor.id);
        assertRefused(survivor, old.id, "new-host", "needs an IP address");
        assertRefused(survivor, 3, hosts.newAddress(), "has no node 3");
        final Host next = replace(old);
        hosts.await("the old key to be refused", () -> refuses(survivor, old));
        next.start(EVENTS);
        next.awaitLog(EVENTS, "does not accept its key yet");
        final ControlChannel starting =
                new ControlChannel(
                        MemberSettings.load(next.settings(EVENTS)).self().ingress(),
                        Identity::generate);
        assertEquals(
                ControlException.BUSY,
                assertThrows(
                                ControlException.class,
                                () -> starting.ask("/events/accept", null, 30_000))
                        .status(),
                "it knows no keys yet");
        next.start(NODE);
        old.start(NODE, EVENTS);
        assertRetires(old, NODE, EVENTS);
        awaitAll();
    }

    private void replacePausedHost(final Host old, final Host lastOriginal) throws IOException {
        old.signal("STOP");
        final Host next = replace(old);
        next.start(NODE, EVENTS);
        awaitAll();
        old.signal("CONT");
        assertRetires(old, NODE, EVENTS);
        assertTrue(refuses(lastOriginal, old));
        assertTrue(hosts.operate("cluster status").contains(next.endpoint()));
    }

    private Host replace(final Host old) throws IOException {
        hosts.awaitLeader(EVENTS, hosts.without(old));
        return hosts.replace(old, hosts.newAddress(), hosts.awaitLeader(NODE, hosts.without(old)));
    }

    private void assertNothingFailed(final EventClient store) throws InterruptedException {
        load.shutdown();
        assertTrue(load.awaitTermination(1, TimeUnit.MINUTES));
        assertEquals(
                List.of(),
                calls.stream()
                        .map(InvocationFuture::join)
                        .filter(result -> !result.isOk())
                        .map(InvocationResult::message)
                        .toList(),
                hosts::logs);
        // An event that was sent again after a leader's death may already have been accepted.
        assertEquals(
                List.of(),
                events.stream()
                        .map(CompletableFuture::join)
                        .filter(outcome -> outcome != Outcome.OK && outcome != Outcome.DUPLICATE)
                        .toList());
        hosts.await(
                "all events to run",
                () -> store.queues("default", "").items().get(0).counts().done() == events.size());
    }

    @Test
    @Tag("release")
    void shouldCountNeitherAnOldHostAtTheSameAddressNorANodeThatMissedItsReplacement()
            throws IOException {
        hosts = new LoopbackHosts(home, 5);
        hosts.nodes.forEach(host -> host.start(NODE));
        hosts.operate("functions create f");
        final Host old = hosts.awaitLeader(NODE, hosts.nodes);
        final Host missing = hosts.without(old).get(0);
        final List<Host> informed = hosts.without(old, missing);
        for (final Host host : List.of(old, missing)) {
            host.signal("STOP");
            // A node that cannot store the roster stays as ignorant as one whose TCP port is
            // blocked.
            Files.createDirectories(host.data(NODE).resolve(RosterFile.NAME).resolve("obstacle"));
        }
        final Host next = hosts.replace(old, old.address, hosts.awaitLeader(NODE, informed));
        informed.forEach(host -> host.awaitLog(NODE, "have no vote until"));

        informed.get(2).kill();
        old.signal("CONT");
        missing.signal("CONT");
        final List<Host> running = List.of(informed.get(0), informed.get(1), missing, old);
        final BooleanSupplier isLed =
                () -> running.stream().anyMatch(host -> host.is(NODE, NodeStatus::isLeader));
        hosts.await("the leaders to step down", () -> !isLed.getAsBoolean());
        assertFalse(Await.until(Duration.ofSeconds(6), isLed), hosts::logs);
        final ControlException refusal =
                assertThrows(
                        ControlException.class,
                        () ->
                                informed.get(0)
                                        .askToReplace(
                                                informed.get(2).id,
                                                hosts.newAddress(),
                                                Identity.generate().publicKey()));
        assertHas(refusal.getMessage(), "needs a leader and a majority");

        FileTrees.delete(missing.data(NODE).resolve(RosterFile.NAME));
        final Host leader = hosts.awaitLeader(NODE, running.subList(0, 3));
        assertTrue(refuses(leader, old));
        FileTrees.delete(old.data(NODE).resolve(RosterFile.NAME));
        assertRetires(old, NODE);
        FileTrees.delete(old.data(NODE));
        old.start(NODE);
        assertRetires(old, NODE);

        next.start(NODE);
        hosts.awaitLeader(NODE, hosts.without(informed.get(2)));
        hosts.await("the new key to be enrolled", () -> !refuses(leader, next));
        leader.kill();
        hosts.awaitLeader(NODE, hosts.without(informed.get(2), leader));
    }

    @Test
    @Tag("release")
    void shouldForgetReplacementsInARestoreAndAResize() throws IOException {
        hosts = new LoopbackHosts(home, 3);
        hosts.nodes.forEach(host -> host.start(NODE));
        hosts.operate("functions create f");
        final Host survivor = hosts.nodes.get(0);
        replaceNode(2);
        final Path backup = home.resolve("backup");
        BERTH.ok(
                "cluster backup --ingress " + hosts.ingress(),
                "--key",
                hosts.original.keyFile(),
                "--to",
                backup);
        hosts.nodes.forEach(Host::kill);
        for (final Host host : hosts.nodes) {
            BERTH.ok("cluster restore", "--from", backup, "--config", host.settings(NODE));
            assertSettingsAloneApply(host);
            host.start(NODE);
        }
        hosts.awaitLeader(NODE, hosts.nodes);
        hosts.operate("cluster raise-epoch --epoch 2 --settle 0ms");
        assertSettingsAloneApply(survivor);

        replaceNode(2);
        hosts.nodes.forEach(host -> host.signal("TERM"));
        hosts.nodes.forEach(host -> host.awaitExit(NODE));
        for (final Host host : hosts.nodes) {
            BERTH.ok(
                    "cluster resize --nodes 1",
                    "--transfer",
                    home.resolve("transfer"),
                    "--config",
                    host.settings(NODE));
            assertSettingsAloneApply(host);
        }
    }

    private void replaceNode(final int id) throws IOException {
        final Host old = hosts.nodes.get(id);
        hosts.awaitLeader(NODE, hosts.nodes);
        old.kill();
        hosts.replace(old, hosts.newAddress(), hosts.awaitLeader(NODE, hosts.without(old)))
                .start(NODE);
        hosts.awaitLeader(NODE, hosts.nodes);
    }

    private void assertSettingsAloneApply(final Host host) {
        for (final NodeConfiguration member :
                List.of(
                        NodeConfiguration.load(host.settings(NODE)),
                        MemberSettings.load(host.settings(EVENTS)))) {
            assertFalse(HostRoster.exists(member));
            assertEquals(
                    hosts.nodes.stream().map(one -> one.address).toList(),
                    member.members().stream().map(one -> MemberEndpoints.host(one.log())).toList());
        }
    }

    private void awaitAll() {
        hosts.awaitLeader(NODE, hosts.nodes);
        hosts.awaitLeader(EVENTS, hosts.nodes);
    }

    private static InvocationFuture call(final BerthClient client) {
        return client.invoke("default/f", PAYLOAD, InvokeOptions.defaults().withDeadline(LIMIT));
    }

    private static void assertRetires(final Host old, final String... kinds) {
        for (final String kind : kinds) {
            assertEquals(2, old.awaitExit(kind), () -> old.log(kind));
            assertTrue(old.log(kind).contains("this host was replaced"), () -> old.log(kind));
        }
    }

    private static void assertRefused(
            final Host asked, final int node, final String host, final String cause) {
        final ControlException refusal =
                assertThrows(
                        ControlException.class,
                        () -> asked.askToReplace(node, host, Identity.generate().publicKey()));
        assertTrue(refusal.getMessage().contains(cause), refusal::getMessage);
        assertFalse(Files.exists(asked.data(NODE).resolve(RosterFile.NAME)));
    }

    private static boolean refuses(final Host node, final Host keyHolder) {
        try {
            new ControlChannel(
                            node.endpoint(),
                            () -> Identity.load(keyHolder.data(NODE).resolve(NodeAccess.KEY_FILE)))
                    .ask(CodeClient.NODES, null, 10_000);
            return false;
        } catch (final IOException failure) {
            return ControlException.is(failure, ControlException.REFUSED);
        }
    }
}
