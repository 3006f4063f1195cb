package io.berth.events.member;

import io.aeron.Aeron;
import io.berth.events.Broker;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.dispatch.Callees;
import io.berth.events.dispatch.DeadLetterSync;
import io.berth.events.dispatch.Dispatcher;
import io.berth.events.dispatch.ProvisionSteps;
import io.berth.events.dispatch.Scheduler;
import io.berth.events.dispatch.Sweeper;
import io.berth.events.sources.BatchTarget;
import io.berth.events.sources.PollerJvm;
import io.berth.events.sources.PollerSupervisor;
import io.berth.events.sources.QueueSender;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.EventMachine;
import io.berth.events.state.EventView;
import io.berth.events.state.LogEntry;
import io.berth.events.state.RunResult;
import io.berth.events.state.StoredFormat;
import io.berth.events.state.TenantRow;
import io.berth.requests.FunctionCapacity;
import io.berth.transport.WaitingIdleStrategy;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;

/**
 * What a member does while it leads: it dispatches events, fires schedules, sweeps and polls
 * brokers. Runs on the service's thread.
 */
final class Leadership implements AutoCloseable {
    /** How often to look for the master key while a login cannot be decrypted. */
    private static final long REOPEN_MS = 2_000;

    final EventView view;
    final ProvisionSteps steps;

    private final EventMachine machine;
    private final Outside outside;
    private final OwnLog log;
    private final Set<CompletableFuture<?>> awaited = new HashSet<>();
    private final long startMs;
    private final long startNs = System.nanoTime();
    private Dispatcher dispatcher;
    private Scheduler scheduler;
    private Sweeper sweeper;
    private DeadLetterSync deadLetters;
    private ProvisionedMeter provisioned;
    private PollerSupervisor pollers;
    private AutoCloseable levelWatch;
    private List<Broker> brokers = List.of();
    private boolean hasNews;
    private volatile boolean isClosed;
    private long dueMs;
    private long reopenMs = Long.MAX_VALUE;

    /**
     * What a leadership uses outside the service's thread.
     *
     * @param service runs a task on the service's thread.
     */
    record Outside(
            Executor service,
            Capacities capacities,
            FunctionDocuments documents,
            FunctionCalls calls,
            Provisioner provisioner,
            AgreedClock clock,
            LevelWatch levels,
            QueueSender queues,
            BrokerLogins logins,
            PollerJvm pollerJvm,
            Consumer<String> log) {}

    Leadership(
            final Aeron aeron,
            final EventMachine machine,
            final Outside outside,
            final long restoredAt) {
        this.machine = machine;
        this.outside = outside;
        view = machine.view();
        steps =
                new ProvisionSteps(
                        (target, sandboxes) ->
                                outside.provisioner.set(target, sandboxes, () -> !isClosed),
                        outside.log);
        startMs = view.header().nowMs();
        outside.clock.wallMs(); // starts the comparison with the other members
        // Every member supports this level, so the first entry raises a lower one.
        log =
                new OwnLog(
                        aeron,
                        this::nowMs,
                        Math.max(view.header().level(), StoredFormat.OLDEST_SERVED_LEVEL));
        log.append(new Command.TakeOver(restoredAt), outcome -> begin());
    }

    private void begin() {
        // A late entry of the previous leader may have raised the level.
        log.raiseLevel(view.header().level());
        levelWatch =
                outside.levels.start(
                        view.header().level(),
                        level -> outside.service.execute(() -> log.raiseLevel(level)));
        dispatcher = new Dispatcher(machine, log, new Calls(), this::nowMs);
        scheduler = new Scheduler(view, log, steps, outside.clock::isKnown, outside.log);
        sweeper = new Sweeper(view, log);
        deadLetters = new DeadLetterSync(view, log, this::queueOf);
        provisioned = new ProvisionedMeter(outside.capacities::provisioned, log);
        pollers = new PollerSupervisor(outside.pollerJvm, new Batches(), outside.log);
        updateSources();
        outside.log.accept(
                "leads the event store" + (view.header().paused() ? ", which is paused" : ""));
    }

    /** Returns the store's time, which passes only while it has a leader. */
    long nowMs() {
        return startMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    private CompletableFuture<String> queueOf(final Target function) {
        return outside.documents
                .deadLetterQueue(function)
                .thenApplyAsync(arn -> isClosed ? null : arn, outside.service);
    }

    AgreedClock clock() {
        return outside.clock;
    }

    PollerSupervisor pollers() {
        return pollers;
    }

    /** Returns whether every earlier leader's entry has been applied. */
    boolean isServing() {
        return dispatcher != null;
    }

    boolean hasSession(final long id) {
        return log.hasSession(id);
    }

    /**
     * Appends a command. The future fails if the leadership ends first, which leaves the outcome
     * open.
     */
    CompletableFuture<Outcome> append(final Command command) {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        awaited.add(outcome);
        log.append(
                command,
                applied -> {
                    awaited.remove(outcome);
                    outcome.complete(applied);
                });
        return isClosed ? CompletableFuture.failedFuture(lost()) : outcome;
    }

    boolean isOverloaded() {
        return log.isOverloaded();
    }

    private static IOException lost() {
        return new IOException("it is no longer the leader");
    }

    /** Returns false if the leadership must end. */
    boolean onApplied(final LogEntry entry, final List<Outcome> outcomes) {
        hasNews = true;
        if (pollers != null && entry.commands().stream().anyMatch(Command::affectsSources)) {
            updateSources();
        }
        return log.onApplied(entry, outcomes);
    }

    private void updateSources() {
        brokers = view.brokers().stream().map(outside.logins::open).toList();
        reopenMs =
                brokers.stream().anyMatch(Broker::hasSealedLogin)
                        ? nowMs() + REOPEN_MS
                        : Long.MAX_VALUE;
        pollers.update(
                view.mappings(TenantRow.ALL),
                brokers,
                view.header().paused(),
                view.header().limits().sharePercent());
    }

    /**
     * Returns 0 if nothing was sent. {@code hasTasks} says whether tasks have run since the last
     * call.
     */
    int poll(final boolean hasTasks) {
        if (isServing() && (hasNews || hasTasks || nowMs() >= dueMs)) {
            hasNews = false;
            dueMs =
                    Math.min(
                            dispatcher.poll(),
                            Math.min(
                                    scheduler.poll(nowMs(), outside.clock.wallMs()),
                                    sweeper.poll(nowMs())));
            dueMs = Math.min(dueMs, Math.min(provisioned.poll(nowMs()), deadLetters.poll(nowMs())));
            if (nowMs() >= reopenMs) {
                updateSources();
            }
            dueMs = Math.min(dueMs, reopenMs);
        }
        return log.poll();
    }

    /** Returns whether the consensus module has yet to take something from this leadership. */
    boolean isBlocked() {
        return log.isBlocked();
    }

    long untilDueNs() {
        if (isBlocked()) {
            return WaitingIdleStrategy.SHORT_NS;
        }
        return isServing()
                ? Math.min(
                        log.untilSendNs(),
                        TimeUnit.MILLISECONDS.toNanos(Math.max(1, dueMs - nowMs())))
                : Long.MAX_VALUE;
    }

    /** Ends the leadership. Open calls continue, and the next leader takes their results. */
    @Override
    public void close() {
        isClosed = true;
        machine.onWaiting(target -> {});
        CloseHelper.quietCloseAll(levelWatch, pollers, log);
        awaited.forEach(outcome -> outcome.completeExceptionally(lost()));
    }

    private final class Calls implements Callees {
        @Override
        public FunctionCapacity capacity(final Target target) {
            return target.isQueue() ? QueueSender.CAPACITY : outside.capacities.recent(target);
        }

        @Override
        public void call(
                final Event event,
                final int begin,
                final int attempt,
                final byte[] payload,
                final Consumer<RunResult> ended) {
            if (payload == null) {
                outside.service.execute(() -> onResult(event, RunResult.ofLostPayload(), ended));
                return;
            }
            // Only the wall clock covers an outage, and only the store's time is safe from a clock
            // step.
            final long sinceBeginMs =
                    Math.max(
                            System.currentTimeMillis() - event.changedAtMs(),
                            nowMs() - event.changedMs());
            final CompletableFuture<RunResult> result =
                    event.target().isQueue()
                            ? outside.queues.send(brokers, event, payload)
                            : outside.calls.run(event, begin, attempt, payload, sinceBeginMs);
            result.thenAcceptAsync(known -> onResult(event, known, ended), outside.service)
                    .exceptionally(Leadership.this::rethrow);
        }

        private void onResult(
                final Event event, final RunResult result, final Consumer<RunResult> ended) {
            final Runnable end =
                    () -> {
                        if (!isClosed) {
                            ended.accept(result);
                        }
                    };
            if (isClosed
                    || result.kind() == RunResult.Kind.SUCCESS
                    || result.kind() == RunResult.Kind.NOT_RUN) {
                end.run();
            } else {
                deadLetters
                        .follow(event.target(), nowMs())
                        .thenRun(end)
                        .exceptionally(Leadership.this::rethrow);
            }
        }
    }

    /** A future would hide a failure of the store from the service. */
    private Void rethrow(final Throwable failure) {
        outside.service.execute(() -> LangUtil.rethrowUnchecked(failure.getCause()));
        return null;
    }

    private final class Batches implements BatchTarget {
        @Override
        public FunctionCapacity capacity(final Target target) {
            return outside.capacities.recent(target);
        }

        @Override
        public CompletableFuture<Boolean> stopsLoops(final Target target) {
            return outside.documents.stopsLoops(target);
        }

        @Override
        public CompletableFuture<RunResult> run(
                final Target target, final byte[] payload, final String traceId) {
            return outside.calls.runBatch(target, payload, traceId);
        }

        @Override
        public CompletableFuture<Outcome> keep(final Command.KeepFailed record) {
            return CompletableFuture.supplyAsync(() -> append(record), outside.service)
                    .thenCompose(outcome -> outcome)
                    .exceptionally(lost -> Outcome.UNKNOWN);
        }
    }
}
