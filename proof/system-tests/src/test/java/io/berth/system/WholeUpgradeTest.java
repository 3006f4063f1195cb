package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.cluster.ServiceCounters;
import io.berth.events.usage.UsageRow;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.placement.state.FeatureLevel;
import io.berth.proof.events.StoreMembers;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerState;
import io.berth.system.lambda.NotingFunction;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/operate/upgrading.md} from the newest release, with every kind of process and
 * under traffic.
 */
@Tag("long")
@Timeout(900)
class WholeUpgradeTest {
    private final Released release = Released.newest();
    @TempDir private Path directory;
    private TestCluster harness;
    private LocalCluster cluster;
    private StoreMembers store;
    private UpgradeTraffic traffic;

    @BeforeEach
    void startTheRelease() throws IOException {
        Program.require("python3");
        harness =
                TestCluster.of(
                        release.runAll(new LocalClusterContext())
                                .nodes(3)
                                .eventMembers(3)
                                .workers(2)
                                .frontEnds(2));
        cluster = harness.cluster();
        store = new StoreMembers(harness);
        final String code =
                FunctionJar.write(cluster.directory().resolve("note.jar"), NotingFunction.class);
        harness.createFunction(
                FunctionSettings.defaults("default", "note")
                        .with(
                                function -> {
                                    function.kind = SandboxKind.HANDLER;
                                    function.code = code;
                                }));
        createPageWithSecret("page");
        berth("routes add web GET /{name} page");
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(traffic, harness);
    }

    @Test
    void shouldUpgradeRollBackAndUpgradeAgainWithoutLosingARequest() throws Exception {
        final Path notes = Files.createFile(directory.resolve("notes"));
        traffic = new UpgradeTraffic(List.of(harness.url(0), harness.url(1)), notes);
        traffic.assertFlows("the start");

        restartAll(true);
        // The release must open snapshots, checkpoints and settings that this version has written.
        berth("schedules create distant --function page --expression at(2199-01-01T00:00:00)");
        createPageWithSecret("later");
        harness.takeSnapshot();
        store.snapshot();
        assertEquals(List.of((long) release.level()), levelsOfMembers());
        restartAll(false);
        assertTrue(berth("schedules list").contains("distant"));
        assertTrue(berth("invoke later", "{\"rawPath\": \"/kept\"}").contains("/kept"));
        assertTrue(berth("cluster status").contains("member 0 runs an older version"));

        restartAll(true);
        berth("policy set --feature-level " + FeatureLevel.NEWEST);
        restart(cluster.node(harness.leader().node()));
        harness.await(
                "the store to follow the level of the nodes",
                () -> levelsOfMembers().equals(List.of((long) FeatureLevel.NEWEST)));
        assertOlderMemberExits();

        final List<String> acknowledged = traffic.stop();
        store.awaitDrained();
        assertEquals(acknowledged, Files.readAllLines(notes).stream().sorted().toList());
        assertEquals(0, store.client().status().counts().failures());
        harness.await(
                Harness.LIMIT,
                () -> acknowledged.size() + " metered calls instead of " + meteredCalls(),
                () -> meteredCalls() == acknowledged.size());
    }

    /** Creates a function that responds with the path, and fails without its secret. */
    private void createPageWithSecret(final String name) throws IOException {
        berth(
                "secrets set " + name + " --from-file",
                Files.writeString(directory.resolve("secret"), "sesame"));
        berth(
                "functions create " + name + " --secret WORD=" + name + " --code",
                Files.writeString(
                        directory.resolve("page.py"),
                        """
                        import os
                        def handler(event, context):
                            assert os.environ['WORD'] == 'sesame'
                            return event['rawPath']
                        """));
    }

    private void restartAll(final boolean upgrades) throws IOException {
        final List<LocalProcess> processes = new ArrayList<>(cluster.nodes());
        processes.addAll(cluster.eventMembers());
        processes.addAll(cluster.workers());
        processes.addAll(cluster.frontEnds().processes());
        if (!upgrades) {
            Collections.reverse(processes);
        }
        for (final LocalProcess process : processes) {
            if (upgrades) {
                ReleasedProcess.update(process.directory());
            } else {
                ReleasedProcess.rollBack(process.directory());
            }
            restart(process);
        }
    }

    private void restart(final LocalProcess process) {
        final int frontEnd = cluster.frontEnds().processes().indexOf(process);
        if (frontEnd >= 0) {
            traffic.without(
                    frontEnd,
                    () -> {
                        assertTrue(process.stop(Harness.LIMIT));
                        harness.restartFrontEnds();
                    });
        } else {
            assertTrue(process.stop(Harness.LIMIT));
            start(process);
        }
        traffic.assertFlows("the restart of " + process.name());
    }

    private void start(final LocalProcess process) {
        cluster.start(process);
        if (cluster.nodes().contains(process)) {
            harness.awaitCaughtUp(cluster.nodes().indexOf(process));
            assertTrue(harness.haveOneState(), "the nodes have different digests");
        } else if (cluster.eventMembers().contains(process)) {
            store.startAll();
            harness.await("the members to have the same digests", store::haveOneState);
        } else {
            harness.await("the worker to register", () -> isActive(process));
        }
    }

    /** The cluster may have removed the stopped worker before its successor registers. */
    private boolean isActive(final LocalProcess worker) {
        return harness.operator().listWorkers().stream()
                .filter(info -> info.name().equals(worker.name()))
                .anyMatch(info -> info.state() == WorkerState.ACTIVE);
    }

    private void assertOlderMemberExits() throws IOException {
        final LocalProcess member = store.all().get((store.client().status().leader() + 1) % 3);
        assertTrue(member.stop(Harness.LIMIT));
        ReleasedProcess.rollBack(member.directory());
        cluster.start(member);

        assertTrue(member.awaitExit(Harness.LIMIT));
        final String log = Files.readString(member.logFile());
        // The member meets either the entry that raised the level, or a term that carries it.
        assertTrue(
                log.contains("needs a newer version of Berth")
                        || log.contains("incompatible version"),
                log);
        ReleasedProcess.update(member.directory());
        start(member);
    }

    private List<Long> levelsOfMembers() {
        return store.all().stream()
                .map(member -> member.counter(ServiceCounters.Kind.FEATURE_LEVEL.typeId()))
                .distinct()
                .toList();
    }

    private long meteredCalls() {
        final List<UsageRow> rows = new ArrayList<>();
        store.client().usage().read("default", 0, Long.MAX_VALUE, rows::add);
        return rows.stream()
                .filter(row -> row.function().equals("note"))
                .mapToLong(row -> row.usage().requests())
                .sum();
    }

    private String berth(final String words, final Object... more) {
        return harness.berth().ok(words, more);
    }
}
