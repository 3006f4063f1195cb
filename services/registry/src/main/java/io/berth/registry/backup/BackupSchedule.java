package io.berth.registry.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.cluster.ServiceCounters;
import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.errors.Errors;
import io.berth.metrics.Samples;
import io.berth.node.control.ControlClient;
import io.berth.node.control.ControlServer;
import io.berth.node.control.LocalControl;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.registry.node.ClusterProfile;
import io.berth.registry.node.LeaderDuties;
import io.berth.registry.node.OwnNode;
import io.berth.registry.node.SealedFiles;
import io.berth.tls.TlsSettings;
import io.berth.tls.Trust;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Lets the leader take the backups of the {@link BackupPlan}, one at a time. Thread-safe. */
public final class BackupSchedule implements LeaderDuties.Duty, AutoCloseable {
    /** Takes an {@link Order}, tests its location from this node, and stores it. */
    public static final String ENABLE = "/backups/enable";

    private static final long FIRST_RETRY_S = 60;
    private static final long LONGEST_RETRY_S = 900;
    private static final long PROBE_LIMIT_S = 90;
    private static final long AFTER_RESTORE_S = 10;

    private final OwnNode node;
    private final Path scratch;
    private final Executor thread = BackgroundThread.onDemand("berth-backup-sender");
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile BackupPlan plan;
    private volatile BackupLocation wanted;
    private volatile Running running;
    private volatile long retryAtNs = System.nanoTime();
    private long heldUntilNs = System.nanoTime();
    private long retryS = FIRST_RETRY_S;

    /** What an operator asks for. */
    public record Order(
            BackupLocation location, BackupLocation.Login login, long intervalS, int keep) {}

    private record Running(BackupLocation location, Process process) {}

    public BackupSchedule(final OwnNode node, final ControlServer control) {
        this.node = node;
        scratch = node.configuration().nodeDir().resolve("outgoing");
        control.route(ENABLE, this::enable);
    }

    private void enable(final ControlRequest request) throws IOException {
        request.requireOperator();
        request.requirePrivate();
        node.requireLeader();
        final Order order = ControlJson.read(request.body(), Order.class);
        final BackupPlan fresh =
                new BackupPlan(
                        order.location,
                        order.intervalS,
                        order.keep,
                        false,
                        Set.of(),
                        0,
                        0,
                        "",
                        Instant.now().getEpochSecond(),
                        "");
        final Process probe = BackupProcess.start(job(fresh, order.login, "", 0), spare());
        CompletableFuture.delayedExecutor(PROBE_LIMIT_S, TimeUnit.SECONDS)
                .execute(probe::destroyForcibly);
        final String problem = BackupProcess.resultOf(probe).problem();
        if (!problem.isEmpty()) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "nothing was changed, because the leader cannot use the location: " + problem);
        }
        node.withLeader(
                (leader, documents) -> {
                    final JsonNode login =
                            SealedFiles.put(
                                    node,
                                    documents,
                                    "login for backups",
                                    new String(ControlJson.write(order.login), UTF_8));
                    documents.change(
                            NameText.CLUSTER_TENANT,
                            BackupPlan.SECTION,
                            section -> {
                                final BackupPlan old = BackupPlan.in(section).orElse(fresh);
                                final BackupPlan history =
                                        old.location().equals(order.location) ? old : fresh;
                                new BackupPlan(
                                                order.location,
                                                order.intervalS,
                                                order.keep,
                                                false,
                                                old.keyIds(),
                                                old.requested() + 1,
                                                old.requested(),
                                                history.last(),
                                                history.lastS(),
                                                "")
                                        .writeTo(section);
                                section.set(BackupPlan.LOGIN, login);
                                return "enable-backups";
                            });
                    return login;
                });
        request.answer(new Fields());
    }

    @Override
    public void run(final boolean leads) throws IOException {
        // A backup that ends after this look has not changed the plan that is read next.
        final boolean wasIdle = !isRunning.get();
        final BackupPlan current =
                node.hasState()
                        ? BackupPlan.in(node.section(BackupPlan.SECTION)).orElse(null)
                        : null;
        plan = current;
        wanted = leads && current != null && !current.paused() ? current.location() : null;
        stopUnlessWanted();
        if (wanted != null
                && wasIdle
                && (current.isRequested()
                        || current.isDue(Instant.now().getEpochSecond())
                                && System.nanoTime() - retryAtNs >= 0)
                && !isHeld()) {
            isRunning.set(true);
            thread.execute(() -> attempt(current));
        }
    }

    /**
     * A restored state sends nothing until its epoch is raised, and its plan is paused just after
     * that.
     */
    private boolean isHeld() {
        try (NodeOperations operations = NodeOperations.open(node.configuration().aeronDir())) {
            if (operations.counter(ServiceCounters.Kind.CELL_HELD) != 0) {
                heldUntilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(AFTER_RESTORE_S);
            }
        }
        return System.nanoTime() - heldUntilNs < 0;
    }

    /** Two senders could delete each other's pieces. */
    private void stopUnlessWanted() {
        final Running now = running;
        if (now != null && !now.location.equals(wanted)) {
            now.process.destroyForcibly();
        }
    }

    private void attempt(final BackupPlan current) {
        final long timeS = Instant.now().getEpochSecond();
        final BackupJob.Result result = take(current, timeS);
        final boolean isGood = !result.name().isEmpty();
        node.log()
                .accept(
                        isGood
                                ? "backup %s sent to %s, with %s new bytes%s"
                                        .formatted(
                                                result.name(),
                                                current.location(),
                                                result.sentBytes(),
                                                result.problem().isEmpty()
                                                        ? ""
                                                        : "; " + result.problem())
                                : "warning: no backup sent to "
                                        + current.location()
                                        + ": "
                                        + result.problem());
        retryAtNs =
                System.nanoTime() + TimeUnit.SECONDS.toNanos(Math.min(retryS, current.intervalS()));
        retryS = isGood ? FIRST_RETRY_S : Math.min(2 * retryS, LONGEST_RETRY_S);
        try {
            if (isGood || wanted != null) {
                node.withLeader(
                        (leader, documents) -> {
                            current.record(documents, result, timeS);
                            return result;
                        });
            }
        } catch (final IOException | RuntimeException failure) {
            node.log()
                    .accept(
                            "warning: the cluster does not record the result of the backup: "
                                    + Errors.reason(failure));
        } finally {
            isRunning.set(false);
        }
    }

    private BackupJob.Result take(final BackupPlan current, final long timeS) {
        final NodeConfiguration configuration = node.configuration();
        try {
            FileTrees.delete(scratch);
            final JsonNode entry = node.section(BackupPlan.SECTION).path(BackupPlan.LOGIN);
            final BackupLocation.Login login =
                    ControlJson.read(
                            SealedFiles.open(node, entry).getBytes(UTF_8),
                            BackupLocation.Login.class);
            BackupProcess.snapshotOf(
                    "the cluster",
                    List.of(
                            new ControlClient(
                                    configuration.self().ingress(),
                                    node.context().access().identity())));
            if (!Await.until(Duration.ofSeconds(10), node.context().code().orElseThrow()::look)) {
                throw new IOException("the leader cannot check that it has all code");
            }
            // Hard links keep the code while it is sent, and take no space.
            new LocalControl(
                            configuration.ingress(),
                            configuration.nodeId(),
                            configuration.nodeDir(),
                            configuration.aeronDir())
                    .backup(scratch);

            running =
                    new Running(
                            current.location(),
                            BackupProcess.start(
                                    job(current, login, scratch.toString(), timeS), spare()));
            stopUnlessWanted();
            return BackupProcess.resultOf(running.process);

        } catch (final IOException | RuntimeException failure) {
            return BackupJob.Result.of(failure);
        } finally {
            running = null;
            FileTrees.discard(scratch);
        }
    }

    private Path spare() {
        return scratch.resolveSibling("outgoing-lib");
    }

    private BackupJob job(
            final BackupPlan current,
            final BackupLocation.Login login,
            final String state,
            final long timeS)
            throws IOException {
        final NodeConfiguration configuration = node.configuration();
        final TlsSettings tls = configuration.access().tls();
        final ClusterProfile profile = ClusterProfile.in(node.section(ClusterProfile.SECTION));
        // This creates the key's file.
        node.context().access().identity();
        return new BackupJob(
                current,
                login,
                new BackupIndex.Origin(
                        profile.domain(),
                        profile.servesPublic(),
                        tls.links().modeName(),
                        Trust.fingerprintOf(node.masterKey().get().authority())),
                state,
                timeS,
                configuration.ingress(),
                configuration.nodeDir().resolve(NodeAccess.KEY_FILE).toString(),
                configuration.access().masterKey().toString(),
                tls.mode(),
                tls.authority().toString());
    }

    public void collect(final Samples samples) {
        final BackupPlan current = plan;
        if (current != null) {
            samples.add(
                    "berth_remote_backup_timestamp_seconds",
                    "Time of the last good backup outside the hosts, or of the order if there is none",
                    current.lastS());
            samples.add(
                    "berth_remote_backup_interval_seconds",
                    "Time between backups outside the hosts",
                    current.intervalS());
        }
    }

    @Override
    public void close() {
        wanted = null;
        stopUnlessWanted();
    }
}
