package io.berth.system;

import static io.berth.system.TestCluster.threeNodes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.ClusterHandle;
import io.berth.client.FunctionSettings;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.activity.ActivityQuery;
import io.berth.events.Broker;
import io.berth.events.EventClient;
import io.berth.events.EventState;
import io.berth.events.EventStoreException;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import io.berth.node.control.LocalControl;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.BackupChecksums;
import io.berth.node.storage.Checkpoints;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.proof.events.StoreMembers;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import io.berth.worker.sandbox.SyntheticPayload;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A store of three members, in a cluster that requires keys. */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EventStoreTest {
    private static final Target FUNCTION = Target.of("shop", "f");

    @TempDir static Path home;

    @AutoClose private static TestCluster cluster;
    private static StoreMembers members;
    private static EventClient store;

    @BeforeAll
    static void start() {
        cluster = TestCluster.requiringKeys(threeNodes().eventMembers(3));
        members = new StoreMembers(cluster);
        store = members.client();
        cluster.operator().createFunction(FunctionSettings.defaults("shop", "f"));
        cluster.operator().createFunction(FunctionSettings.defaults("shop", "waits"));
        store.pause("shop", "waits", true);
    }

    private static NewEvent event(final String function, final byte[] payload) {
        return NewEvent.of(Target.of("shop", function), payload);
    }

    private static EventClient clientOf(
            final String name, final KeyRole role, final String tenant) {
        final Path file = home.resolve(name);
        cluster.newOperator()
                .changeKeys(
                        KeyOrder.add(
                                Grant.of(
                                        name,
                                        Identity.loadOrMake(file).publicKey(),
                                        role,
                                        tenant)));
        final EventClient client =
                new EventClient(new ClusterHandle(cluster.ingress(), file), Harness.LIMIT);
        cluster.await(
                "the key to be known",
                () ->
                        client.submit(NewEvent.of(Target.of(tenant, "absent"), new byte[0])).join()
                                == Outcome.NOT_FOUND);
        return client;
    }

    private static long meteredRequests() {
        final List<UsageRow> rows = new ArrayList<>();
        store.usage().read("shop", 0, Long.MAX_VALUE, rows::add);
        return rows.stream().mapToLong(row -> row.usage().requests()).sum();
    }

    private static void assertRefused(final Executable request) {
        assertEquals(
                Outcome.NOT_ALLOWED, assertThrows(EventStoreException.class, request).outcome());
    }

    @Test
    void shouldCountAFrontEndsReportOnceAndOnlyForItsTenants() {
        final EventClient frontEnd = clientOf("front-end-a", KeyRole.OWNER, "blog");
        final Usage three = new Usage(3, 0, 0, 0, 0);
        final long nowMs = System.currentTimeMillis();
        final UsageReport report =
                new UsageReport(
                        UUID.randomUUID(),
                        UsageReport.FRONT_END,
                        UsageRow.hourOf(nowMs),
                        nowMs,
                        UsageReport.End.COMPLETE,
                        List.of(
                                new UsageReport.Total("blog", "model", three),
                                new UsageReport.Total("wiki", "model", three)));

        frontEnd.usage().report(report);
        frontEnd.usage().report(report);

        final List<UsageRow> rows = new ArrayList<>();
        Stream.of("blog", "wiki")
                .forEach(tenant -> store.usage().read(tenant, 0, Long.MAX_VALUE, rows::add));
        assertEquals(List.of(new UsageRow("blog", "model", report.hourMs(), three)), rows);
    }

    @Test
    void shouldKeepEachKeyWithinItsRoleAndTenant() throws IOException {
        final EventClient caller = clientOf("caller", KeyRole.CALLER, "shop");
        final EventClient stranger = clientOf("stranger", KeyRole.OWNER, "other");
        final NewEvent event = NewEvent.of(FUNCTION, "0".getBytes(UTF_8));
        assertEquals(Outcome.NOT_ALLOWED, stranger.submit(event).join());
        assertEquals(Outcome.OK, caller.submit(event).join());
        cluster.await(
                "the event to run",
                () -> caller.find("shop", event.id()).orElseThrow().state() == EventState.DONE);
        assertEquals(Optional.empty(), stranger.find("other", event.id()));
        assertRefused(() -> stranger.find("shop", event.id()));
        assertRefused(() -> stranger.queues("", ""));
        assertRefused(() -> stranger.pauseStore(true));
        assertRefused(() -> stranger.usage().read("shop", 0, Long.MAX_VALUE, row -> {}));
        assertRefused(() -> stranger.usage().read("", 0, Long.MAX_VALUE, row -> {}));
        assertRefused(
                () ->
                        stranger.usage()
                                .report(
                                        new UsageReport(
                                                UUID.randomUUID(),
                                                "stranger",
                                                0,
                                                0,
                                                UsageReport.End.RUNNING,
                                                List.of())));
        final AnyNode asStranger =
                new AnyNode(cluster.ingress(), () -> Identity.load(home.resolve("stranger")));
        assertEquals(List.of(), new ActivityQuery("other", "").ask(asStranger).versions());
        assertThrows(ControlException.class, () -> new ActivityQuery("shop", "").ask(asStranger));
        assertThrows(ControlException.class, () -> new ActivityQuery("", "").ask(asStranger));
        cluster.await("the run to be metered", () -> meteredRequests() > 0);
        assertRefused(() -> stranger.sources().mappings("shop"));
        assertRefused(
                () ->
                        stranger.sources()
                                .putBroker(
                                        new Broker(
                                                "b",
                                                Broker.Kind.KAFKA,
                                                "127.0.0.1:1",
                                                "",
                                                List.of("other"),
                                                Map.of())));
        assertRefused(() -> caller.cancel("shop", List.of(event.id())));
        cluster.operator().changeKeys(KeyOrder.withdraw("caller", false));
        cluster.await(
                "the key to be revoked", () -> caller.submit(event).join() == Outcome.NOT_ALLOWED);
    }

    @Test
    void shouldAcceptTheLargestEventsUpToTheQuota() {
        final byte[] largest = new byte[NewEvent.MAX_PAYLOAD];
        new Random(1).nextBytes(largest);
        store.setLimits(
                new StoreLimits(1L << 30, store.status().counts().bytes() + (9L << 19), 80, 1_000));
        final List<NewEvent> events =
                Stream.generate(() -> event("waits", largest)).limit(6).toList();
        final List<Outcome> outcomes =
                events.stream().map(store::submit).toList().stream()
                        .map(CompletableFuture::join)
                        .toList();
        store.setLimits(StoreLimits.DEFAULT);
        assertEquals(
                List.of(4, 2),
                List.of(
                        Collections.frequency(outcomes, Outcome.OK),
                        Collections.frequency(outcomes, Outcome.TENANT_FULL)));
        assertArrayEquals(
                largest,
                store.payload("shop", events.get(outcomes.indexOf(Outcome.OK)).id()).orElseThrow());
    }

    @Test
    void shouldFireAScheduleOnceAcrossAFailOver() {
        final Instant due = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
        store.createSchedule(
                new Schedule(
                        "default",
                        "once",
                        Target.of("shop", "scheduled"),
                        "at(" + due.toString().replace("Z", ")"),
                        "UTC",
                        0,
                        0,
                        true,
                        "",
                        false,
                        "token",
                        ""));
        members.kill(List.of(members.leader()));
        cluster.await(
                "the schedule to fire",
                () -> store.schedule("shop", "default", "once").orElseThrow().fired() == 1);
        members.startAll();
        assertEquals(
                1,
                store.queues("shop", "").items().stream()
                        .filter(queue -> queue.function().equals("scheduled"))
                        .findFirst()
                        .orElseThrow()
                        .counts()
                        .accepted());
    }

    @Test
    void shouldProvisionTheMostRecentStepAfterAnOutageOnceItsFunctionExists() {
        store.pauseStore(true);
        final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        store.createSchedule(step("newer", now.minusSeconds(1)).provisioning(2));
        store.createSchedule(step("older", now.minusSeconds(60)).provisioning(5));
        members.kill(List.of(members.leader()));
        store.pauseStore(false);
        cluster.await("the reason", () -> stepInfo("newer").problem().contains("not found"));

        cluster.operator().createFunction(FunctionSettings.defaults("shop", "warm"));
        cluster.await("the step", () -> stepInfo("newer").fired() == 1);
        members.startAll();

        assertEquals(
                List.of(2, 0L, 1L, ""),
                List.of(
                        cluster.operator()
                                .describeFunction("shop", "warm")
                                .settings()
                                .provisionedConcurrency(),
                        stepInfo("older").fired(),
                        stepInfo("older").missed(),
                        stepInfo("newer").problem()));
    }

    private static Schedule step(final String name, final Instant due) {
        return new Schedule(
                "steps",
                name,
                Target.of("shop", "warm"),
                "at(" + due.toString().replace("Z", ")"),
                "UTC",
                0,
                0,
                true,
                "",
                false,
                name,
                "");
    }

    private static ScheduleInfo stepInfo(final String name) {
        return store.schedule("shop", "steps", name).orElseThrow();
    }

    /** Returns the payload files in a member's state and checkpoints. */
    private static List<File> payloadFiles(final LocalProcess member) {
        final Path data = NodeFiles.data(member);
        return Stream.concat(
                        Stream.of(data.resolve("state").toFile()),
                        filesIn(data.resolve(Checkpoints.DIRECTORY).toFile()))
                .flatMap(EventStoreTest::filesIn)
                .filter(file -> file.getName().endsWith(".blob"))
                .toList();
    }

    private static Stream<File> filesIn(final File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of);
    }

    private static long payloadFileMb(final LocalProcess member) {
        return payloadFiles(member).stream()
                        .collect(Collectors.toMap(File::getName, File::length, Math::max))
                        .values()
                        .stream()
                        .mapToLong(Long::longValue)
                        .sum()
                >> 20;
    }

    /** Submits an event whose payload occurs nowhere else. */
    private static NewEvent submitUnique() {
        final NewEvent event =
                event(
                        "f",
                        ("\0".repeat(Long.BYTES) + SyntheticPayload.ECHO + UUID.randomUUID())
                                .getBytes(UTF_8));
        assertEquals(Outcome.OK, store.submit(event).join());
        return event;
    }

    /** Changes one byte of a payload on a member's disk, and returns the name of its file. */
    private static String damage(final LocalProcess member, final NewEvent event)
            throws IOException {
        for (final File file : payloadFiles(member)) {
            final int at =
                    Files.readString(file.toPath(), ISO_8859_1)
                            .indexOf(new String(event.payload(), ISO_8859_1));
            if (at >= 0) {
                try (RandomAccessFile open = new RandomAccessFile(file, "rw")) {
                    open.seek(at);
                    open.write('1');
                }
                return file.getName();
            }
        }
        throw new AssertionError("no file holds the payload");
    }

    private static String awaitCondition(final NewEvent event) {
        final Supplier<String> condition =
                () -> store.find("shop", event.id()).orElseThrow().condition();
        cluster.await("the event to end", () -> !condition.get().isEmpty());
        return condition.get();
    }

    @Test
    @Order(1)
    void shouldFreeTheDiskOfEveryMemberAfterABacklog() {
        final List<NewEvent> backlog =
                Stream.generate(() -> event("waits", new byte[NewEvent.MAX_PAYLOAD]))
                        .limit(36)
                        .toList();
        backlog.forEach(event -> assertEquals(Outcome.OK, store.submit(event).join()));
        members.snapshot();
        cluster.await(
                "all members to store the backlog",
                () -> members.all().stream().allMatch(member -> payloadFileMb(member) >= 36));

        final LocalProcess leader = members.leader();
        final LocalProcess late = members.all().get((members.all().indexOf(leader) + 1) % 3);
        members.kill(List.of(late));

        store.cancel("shop", backlog.stream().map(NewEvent::id).toList());

        cluster.await("the leader to free its disk", () -> payloadFileMb(leader) < 32);
        // The leader needs no more snapshots, so this follower has to ask for them.
        members.startAll();
        cluster.await(
                "all members to free their disks",
                () -> members.all().stream().allMatch(member -> payloadFileMb(member) < 32));
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void shouldRunAnEventWhosePayloadIsDamagedOnOneOfThreeMembers() throws IOException {
        store.pause("shop", "f", true);
        final NewEvent event = submitUnique();
        members.snapshot();
        final LocalProcess leader = members.leader();
        damage(leader, event);

        store.pause("shop", "f", false);

        assertEquals("Success", awaitCondition(event));
        cluster.await(
                "the member to repair itself",
                () -> NodeRepair.lastRepairS(NodeFiles.data(leader)) > 0);
        members.startAll();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldFailOnlyTheDamagedEventOfASingleMemberAndKeepItsBackupsIntact() throws IOException {
        resizeToOneMember();
        final LocalProcess member = members.leader();
        final LocalControl control =
                new LocalControl("store", 0, NodeFiles.data(member), member.aeronDirectory());
        store.pause("shop", "f", true);
        final NewEvent lost = submitUnique();
        final NewEvent intact = submitUnique();
        members.snapshot();
        control.backup(home.resolve("before"));
        final String damaged = damage(member, lost);

        store.pause("shop", "f", false);

        assertEquals(
                List.of("PayloadDamaged", "Success"),
                List.of(awaitCondition(lost), awaitCondition(intact)));
        assertTrue(BackupChecksums.verifyState(home.resolve("before")));
        cluster.await(
                "the damaged file to be replaced",
                () -> payloadFiles(member).stream().map(File::getName).noneMatch(damaged::equals));
        control.backup(home.resolve("after"));
        assertTrue(BackupChecksums.verifyState(home.resolve("after")));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void shouldRepairADamagedCheckpointAndKeepEventsThroughAResize() throws IOException {
        final NewEvent event = event("waits", "kept".repeat(1_000).getBytes(UTF_8));
        assertEquals(Outcome.OK, store.submit(event).join());
        members.snapshot();
        final LocalProcess damaged = members.leader();
        damaged.stop(Harness.LIMIT);
        final Path data = NodeFiles.data(damaged);
        Files.writeString(
                Checkpoints.at(data, Checkpoints.positions(data).get(0)).resolve("CURRENT"),
                "garbled");
        members.startAll();
        assertTrue(Files.readString(damaged.logFile()).contains("CURRENT is damaged"));
        assertTrue(
                Files.isDirectory(
                        data.resolve(NodeRepair.SET_ASIDE).resolve(Checkpoints.DIRECTORY)));
        resizeToOneMember();
        assertArrayEquals(event.payload(), store.payload("shop", event.id()).orElseThrow());
    }

    private static void resizeToOneMember() {
        cluster.berth().ok("cluster resize --nodes 3 --event-members 1");
    }
}
