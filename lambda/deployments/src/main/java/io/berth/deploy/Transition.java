package io.berth.deploy;

import io.berth.catalog.SiteCatalog;
import io.berth.concurrent.Await;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Carries out a plan. It first records its intent, which keeps other commands out and lets a later
 * one clean up if this process is killed. If a step fails, it restores the current release.
 */
public final class Transition {
    private static final long RENEWAL_MS = Holder.LEASE.toMillis() / 8;

    private final AppCluster cluster;
    private final String name;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private AppRecord record;
    private StartCheck check;
    private AliasRollouts rollouts;
    private final List<Plan.Change> newQueues = new ArrayList<>();
    private boolean hasChanged;

    /** Whether a signal ends the transition in good order, rather than at once. */
    private volatile boolean isWaiting;

    private volatile boolean isInterrupted;

    /** {@code record} is the application's state from which the plan was made. */
    public Transition(final AppCluster cluster, final String name, final AppRecord record) {
        this.cluster = cluster;
        this.name = name;
        this.record = record;
    }

    /** Makes the plan's first change wait until its functions have started. */
    public void use(final StartCheck starts) {
        check = starts;
    }

    /** Moves the plan's aliases gradually where the template asks for that. */
    public void use(final AliasRollouts gradual) {
        rollouts = gradual;
    }

    /** Throws if another command is changing the application. */
    public static void requireFree(final String name, final AppRecord record) {
        if (record.holder() != null && record.holder().isActive()) {
            throw new Failure(
                    "a %s of application %s is in progress: try again when it has ended, or %s minutes after its machine has failed"
                            .formatted(record.holder().action(), name, Holder.LEASE.toMinutes()));
        }
    }

    public static void requireNoObstacle(final Plan plan) {
        if (!plan.obstacles().isEmpty()) {
            throw new Failure("nothing was changed: " + plan.obstacles().get(0));
        }
    }

    /**
     * Returns the application's new record.
     *
     * @param next the stored form of the plan's release, or null to delete the application.
     */
    public AppRecord run(final String action, final Plan plan, final AppRecord.Entry next)
            throws IOException {
        final AppRecord before = record;
        write(record.intending(next).heldBy(Holder.of(action)), "begin-" + action);
        try (Cleanup onCtrlC = new Cleanup("berth-apps-interrupted", () -> onSignal(action))) {
            try {
                Step.run(() -> prepare(plan, before));
                hasChanged = true;
                Step.run(() -> carryOut(plan, false));
            } catch (final RuntimeException ex) {
                throw failure(action, ex, next == null ? giveUp("repeat it") : undo(before));
            } finally {
                ended.complete(null);
                onCtrlC.keep();
            }
        }
        write(record.finishedWith(next), "finish-" + action);
        return record;
    }

    private Failure failure(final String action, final RuntimeException ex, final String state) {
        if (isInterrupted) {
            // The process ends before the command can print its error.
            cluster.notices.accept(state);
            return new Failure("the " + action + " was interrupted", ex);
        }
        return new Failure("the %s failed: %s; %s".formatted(action, Errors.reason(ex), state), ex);
    }

    /** Does what precedes the first change that traffic could notice. */
    private void prepare(final Plan plan, final AppRecord before) throws IOException {
        if (before.holder() != null) {
            for (final String function :
                    plan.known(release -> release.functions().stream().map(FunctionSpec::name))) {
                renew();
                Trial.clear(cluster, function);
            }
        }
        isWaiting = true;
        for (final NewImage image : plan.images) {
            image.prepare(cluster, this::heartbeat);
        }
        isWaiting = false;
        if (check != null) {
            // Code may look for its queue when it starts, and no traffic notices a new one.
            for (final Plan.Change change : plan.due()) {
                if (change.phase() == Plan.Phase.BROKER_QUEUES
                        && change.action() == Plan.Action.CREATE) {
                    takeAll(List.of(change), false);
                    newQueues.add(change);
                }
            }
            isWaiting = true;
            check.run(this::heartbeat);
            isWaiting = false;
        }
    }

    private void rollOut() throws IOException {
        final String action = record.holder().action();
        write(record.heldBy(record.holder().doing(Holder.ROLLOUT)), "begin-" + Holder.ROLLOUT);
        isWaiting = true;
        rollouts.run(this::heartbeat);
        isWaiting = false;
        write(record.heldBy(record.holder().doing(action)), "finish-" + Holder.ROLLOUT);
    }

    private void heartbeat() throws IOException {
        if (isInterrupted || Thread.currentThread().isInterrupted()) {
            throw new Failure("it was interrupted");
        }
        renew();
    }

    /**
     * Throws the first failure. Nothing is deleted after one, but other steps may still be taken.
     */
    private void carryOut(final Plan plan, final boolean goesOn) throws IOException {
        final Map<Boolean, List<Plan.Change>> byDeletion =
                plan.due().stream()
                        .filter(change -> !newQueues.contains(change))
                        .collect(Collectors.partitioningBy(change -> change.phase().deletes()));
        takeAll(byDeletion.get(false), goesOn);
        if (plan.due().stream()
                .anyMatch(
                        change ->
                                change.phase() == Plan.Phase.URLS
                                        || change.phase().compareTo(Plan.Phase.SITES) >= 0
                                                && change.phase() != Plan.Phase.OLD_QUEUES
                                                && change.phase() != Plan.Phase.OLD_VERSIONS)) {
            // Front ends use the former routes and URLs until then.
            Await.until(SiteCatalog.PROPAGATION, () -> false);
        }
        takeAll(byDeletion.get(true), goesOn);
    }

    private void takeAll(final List<Plan.Change> changes, final boolean goesOn) throws IOException {
        final List<String> failures = new ArrayList<>();
        for (int i = 0; i < changes.size() && (goesOn || failures.isEmpty()); i++) {
            if (changes.get(i).phase() == Plan.Phase.ROLLOUTS && rollouts != null) {
                rollOut();
                rollouts = null;
            }
            take(changes.get(i)).ifPresent(failures::add);
        }
        if (!failures.isEmpty()) {
            throw new Failure(failures.get(0));
        }
    }

    /** Takes one step and returns its failure. Throws if another command has taken over. */
    private Optional<String> take(final Plan.Change change) throws IOException {
        renew();
        return Step.failureOf(change.step()).map(reason -> change.resource() + ": " + reason);
    }

    private void renew() throws IOException {
        final long nowMs = System.currentTimeMillis();
        if (nowMs - record.holder().renewedAtMs() > RENEWAL_MS) {
            write(
                    record.heldBy(record.holder().renewedAt(nowMs)),
                    "continue-" + record.holder().action());
        }
    }

    /** Returns to the state before the transition, and returns a sentence about the result. */
    private String undo(final AppRecord before) {
        final String note = "undo-" + record.holder().action();
        if (!hasChanged) {
            final String state =
                    newQueues.isEmpty()
                            ? "nothing was changed"
                            : newQueues.stream()
                                    .map(change -> change.resource().name())
                                    .collect(
                                            Collectors.joining(
                                                    ", ",
                                                    "nothing was changed apart from new queues, which are kept (",
                                                    ")"));
            return Step.failureOf(() -> write(before, note))
                    .map(problem -> state + ", but " + problem)
                    .orElse(
                            before.current() == null || before.holder() != null
                                    ? state
                                    : "%s, and release %s keeps serving"
                                            .formatted(state, before.current().number()));
        }
        if (record.isRollingOut()) {
            // A rollback may have taken over, and then restores the release itself.
            final Optional<String> lost =
                    Step.failureOf(
                            () -> write(record.heldBy(record.holder().doing("rollback")), note));
            if (lost.isPresent()) {
                return lost.get();
            }
        }
        return restore();
    }

    /** Restores as much as it can, and returns a sentence about the result. */
    private String restore() {
        final AppRecord.Entry current = record.current();
        final List<String> problems = new ArrayList<>();
        final List<String> keptQueues = new ArrayList<>();
        Step.failureOf(
                        () -> {
                            final Release release =
                                    current == null
                                            ? Release.EMPTY
                                            : cluster.apps
                                                    .load(current)
                                                    .orElseThrow(
                                                            () ->
                                                                    new Failure(
                                                                            "its file is damaged"));
                            final Plan plan = new Plan(name, release, record, cluster);
                            problems.addAll(plan.obstacles());
                            keptQueues.addAll(plan.queues.kept());
                            carryOut(plan, true);
                            if (problems.isEmpty()) {
                                write(
                                        record.finishedWith(current),
                                        "undo-" + record.holder().action());
                            }
                        })
                .ifPresent(problems::add);
        if (!problems.isEmpty()) {
            return "undoing it failed too (%s); %s"
                    .formatted(
                            problems.get(0),
                            giveUp("deploy again, or run 'berth apps rollback " + name + "'"));
        }
        return (current == null
                        ? "everything that it created was removed"
                        : "release " + current.number() + " was restored")
                + (keptQueues.isEmpty()
                        ? ""
                        : ", but its new queues are kept: " + String.join(", ", keptQueues));
    }

    private void onSignal(final String action) {
        isInterrupted = true;
        if (isWaiting) {
            cluster.notices.accept("undoing the " + action);
            ended.join();
            return;
        }
        cluster.notices.accept(
                "berth: the %s was interrupted, and a part of it may be in effect: repeat it, or run 'berth apps rollback %s'"
                        .formatted(action, name));
    }

    /** Lets the next command begin at once. If that fails, it has to wait for the lease to end. */
    private String giveUp(final String remedy) {
        Step.failureOf(
                () ->
                        write(
                                record.heldBy(record.holder().renewedAt(0)),
                                "abandon-" + record.holder().action()));
        return remedy;
    }

    private void write(final AppRecord next, final String note) throws IOException {
        if (!cluster.apps.replace(name, record, next, note)) {
            throw new Failure(
                    "another command has changed application "
                            + name
                            + " meanwhile: see 'berth apps describe', and try again");
        }
        record = next;
    }
}
