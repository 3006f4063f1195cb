package io.berth.deploy;

import io.berth.client.AdminReply;
import io.berth.client.FunctionSettings;
import io.berth.client.TenantInfo;
import io.berth.errors.Failure;
import io.berth.functions.WorkerLabels;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Starts the changed functions of a plan once, each as a {@link Trial}, before the plan is carried
 * out. A function that the cluster has no means to start fails the check too, unless it takes no
 * calls.
 */
public final class StartCheck {
    /** More starts at once would take the CPU from calls, and could make each other time out. */
    private static final int AT_ONCE = 4;

    private static final Duration INTERVAL = Duration.ofMillis(5);

    /** A start that begins at all usually does so sooner. */
    private static final Duration PROMPT = Duration.ofMillis(200);

    /** How long a start may wait for room, until one has waited in vain. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** How long a deleted trial's sandbox may still count towards the memory quota. */
    private static final Duration STOP_TIME = Duration.ofSeconds(2);

    private static final int MAX_NAMED = 5;

    private static final String DISABLED = "the reserved concurrency is 0";

    /** A changed function. {@code settings} stores its manifest, so it is asked only once. */
    record Candidate(String function, boolean isDisabled, Supplier<FunctionSettings> settings) {}

    /** The outcome of one function's check. */
    public enum Outcome {
        STARTED,
        FAILED,
        SKIPPED
    }

    /**
     * @param reason the function's error, or why it was skipped, or null.
     * @param log what a failed start has printed.
     */
    public record Result(String function, Outcome outcome, String reason, List<String> log) {}

    private final AppCluster cluster;
    private final Deque<Candidate> candidates;
    private final List<Trial> running = new ArrayList<>();
    private final List<Trial> placeable = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();
    private Trial next;
    private Duration patience = PATIENCE;
    private long stoppedByNs = System.nanoTime();

    public StartCheck(final Plan plan) {
        cluster = plan.cluster;
        candidates = new ArrayDeque<>(plan.candidates);
    }

    public List<Result> results() {
        return List.copyOf(results);
    }

    /**
     * Throws unless every function that takes calls has started. No further trial begins after a
     * failure.
     *
     * @param heartbeat runs often, and throws to end the check.
     */
    void run(final Step heartbeat) throws IOException {
        if (!candidates.isEmpty()) {
            cluster.notices.accept(
                    "checking that %s can start"
                            .formatted(
                                    names(candidates.stream().map(Candidate::function).toList())));
        }
        try {
            while (!running.isEmpty() || hasMore()) {
                heartbeat.run();
                final int ended = results.size();
                if (hasMore() && running.size() < AT_ONCE) {
                    beginNext();
                }
                List.copyOf(running).forEach(this::advance);
                if (results.size() == ended) {
                    LockSupport.parkNanos(INTERVAL.toNanos());
                }
            }
        } finally {
            running.forEach(trial -> Step.failureOf(trial::delete));
        }
        report();
    }

    private boolean hasMore() {
        return (next != null || !candidates.isEmpty())
                && results.stream().allMatch(StartCheck::passes);
    }

    /** A disabled function gets no calls, and is checked by the deployment that enables it. */
    private static boolean passes(final Result result) {
        return result.outcome() == Outcome.STARTED
                || result.outcome() == Outcome.SKIPPED && result.reason().equals(DISABLED);
    }

    private void beginNext() {
        if (next == null) {
            final Candidate candidate = candidates.remove();
            if (candidate.isDisabled()) {
                skip(candidate.function(), DISABLED);
                return;
            }
            if (!Trial.clear(cluster, candidate.function())) {
                skip(candidate.function(), "another function has the name of its trial");
                return;
            }
            next = new Trial(cluster, candidate.settings().get());
        }
        final Trial trial = next;
        final boolean fitsQuota = fitsQuota(trial.settings);
        if (!fitsQuota && (!running.isEmpty() || System.nanoTime() - stoppedByNs < 0)) {
            return;
        }
        next = null;
        if (!fitsQuota) {
            skip(trial.function, "the tenant's memory quota has no room for another sandbox");
            return;
        }
        // A request that fails may still have created it.
        running.add(trial);
        final AdminReply reply = trial.begin();
        if (!reply.isDone()) {
            running.remove(trial);
            skip(trial.function, "the cluster has no room for a trial (" + reply.reason() + ")");
        }
    }

    /** A trial beyond the quota would replace a sandbox that the tenant's next call needs. */
    private boolean fitsQuota(final FunctionSettings settings) {
        final TenantInfo tenant =
                cluster.catalog.admin.ask(it -> it.describeTenant(cluster.tenant));
        return tenant == null
                || tenant.quotas().memoryMb() == 0
                || tenant.usedMemoryMb() + settings.memoryMb() <= tenant.quotas().memoryMb();
    }

    private void advance(final Trial trial) {
        switch (trial.advance()) {
            case STARTED -> end(trial, Outcome.STARTED, null);
            case FAILED -> end(trial, Outcome.FAILED, trial.problem());
            case LOST -> end(trial, Outcome.SKIPPED, "its sandbox was lost during the start");
            case WAITING -> awaitWorker(trial);
            default -> placeable.remove(trial);
        }
    }

    private void awaitWorker(final Trial trial) {
        if (!trial.hasLasted(PROMPT) || !trial.problem().isEmpty()) {
            return;
        }
        if (!placeable.contains(trial)) {
            if (!WorkerLabels.mayRun(cluster.catalog.nodes, trial.settings)) {
                end(trial, Outcome.SKIPPED, "no worker has its runtime, labels and memory");
                return;
            }
            placeable.add(trial);
        }
        // The other trials may have taken the room, and give it back when they end.
        if (placeable.containsAll(running) && trial.hasLasted(patience)) {
            patience = PROMPT;
            end(trial, Outcome.SKIPPED, "no worker has room for another sandbox");
        }
    }

    private void end(final Trial trial, final Outcome outcome, final String reason) {
        final List<String> log = outcome == Outcome.FAILED ? trial.log() : List.of();
        results.add(new Result(trial.function, outcome, reason, log));
        trial.delete();
        running.remove(trial);
        placeable.remove(trial);
        if (outcome != Outcome.SKIPPED) {
            stoppedByNs = System.nanoTime() + STOP_TIME.toNanos();
            running.forEach(Trial::waitAnew);
        }
    }

    private void skip(final String function, final String reason) {
        results.add(new Result(function, Outcome.SKIPPED, reason, List.of()));
    }

    private List<Result> with(final Outcome outcome) {
        return results.stream().filter(result -> result.outcome() == outcome).toList();
    }

    private void report() {
        reportFailures(with(Outcome.FAILED));
        final List<Result> skipped = with(Outcome.SKIPPED);
        for (final Result result : skipped) {
            if (!passes(result)) {
                throw new Failure(
                        "the start of %s cannot be checked, because %s: correct that, or give --no-start-check"
                                .formatted(result.function(), result.reason()));
            }
        }
        if (!skipped.isEmpty()) {
            cluster.warn(
                    "the start of %s was not checked: %s"
                            .formatted(
                                    names(skipped.stream().map(Result::function).toList()),
                                    DISABLED));
        }
    }

    private void reportFailures(final List<Result> failed) {
        if (failed.isEmpty()) {
            return;
        }
        // The command's error gives the first reason, and functions that share code share the rest.
        final Result first = failed.get(0);
        final Map<List<String>, List<String>> byText = new LinkedHashMap<>();
        for (final Result result : failed) {
            final List<String> text = new ArrayList<>(result.log());
            if (text.isEmpty() || !result.reason().equals(first.reason())) {
                text.add(result.reason());
            }
            byText.computeIfAbsent(text, any -> new ArrayList<>()).add(result.function());
        }
        byText.forEach(
                (text, functions) -> {
                    cluster.notices.accept(names(functions) + " cannot start:");
                    text.forEach(line -> cluster.notices.accept("  " + line));
                });
        throw new Failure(
                "function %s cannot start (%s): correct it, or give --no-start-check"
                        .formatted(first.function(), first.reason()));
    }

    private static String names(final List<String> functions) {
        return functions.size() <= MAX_NAMED
                ? String.join(", ", functions)
                : "%s and %s other functions".formatted(functions.get(0), functions.size() - 1);
    }
}
