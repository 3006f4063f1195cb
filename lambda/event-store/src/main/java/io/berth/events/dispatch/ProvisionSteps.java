package io.berth.events.dispatch;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.events.Outcome;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import io.berth.events.state.Command;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sets provisioned concurrency for the schedules that are due. Runs on the leader's thread.
 *
 * <p>A schedule stays due until its value is set, so a new leader repeats an open step. The older
 * steps of a target are logged as missed before the newest begins, so none can follow it.
 */
public final class ProvisionSteps {
    private static final long FIRST_PAUSE_MS = 2_000;
    private static final long LONGEST_PAUSE_MS = 60_000;

    /** Of two steps for the same time, the one with more sandboxes counts. */
    private static final Comparator<Step> PRECEDENCE =
            Comparator.<Step>comparingLong(step -> step.fire.firedMs())
                    .thenComparingInt(Step::sandboxes);

    private final Setter setter;
    private final Consumer<String> warnings;
    private final Map<List<String>, Step> newest = new HashMap<>();
    private final Map<List<String>, Attempt> attempts = new HashMap<>();

    /** Changes a function without blocking. */
    public interface Setter {
        /**
         * The future fails with a {@link Failure} of the kind UNAVAILABLE if the nodes did not
         * respond.
         */
        CompletableFuture<?> set(Target target, int sandboxes);
    }

    /** A due schedule, with the command that ends its due times. */
    private record Step(ScheduleInfo info, Command.Fire fire) {
        int sandboxes() {
            return info.schedule().sandboxes();
        }

        boolean isOfSameSchedule(final Step other) {
            return info.schedule().group().equals(other.info.schedule().group())
                    && info.schedule().name().equals(other.info.schedule().name());
        }

        Command.Fire asMissed() {
            return new Command.Fire(
                    fire.revision(), fire.dueMs(), 0, fire.missed() + 1, fire.nextMs());
        }
    }

    /** The tries of one revision of a schedule. */
    private static final class Attempt {
        Step step;

        /** Null between two tries. */
        CompletableFuture<?> result;

        String problem = "";
        long pauseMs = FIRST_PAUSE_MS;
        long retryAtMs;
    }

    public ProvisionSteps(final Setter setter, final Consumer<String> warnings) {
        this.setter = setter;
        this.warnings = warnings;
    }

    /** Adds to a stored schedule why its step has failed, if it has. */
    public ScheduleInfo describe(final ScheduleInfo info) {
        final Attempt attempt = attempts.get(keyOf(info));
        return attempt == null
                        || attempt.step.fire.revision() != info.revision()
                        || attempt.step.fire.dueMs() != info.nextMs()
                ? info
                : info.withProblem(attempt.problem);
    }

    /** Takes a due schedule of the current pass. */
    void add(final ScheduleInfo info, final Command.Fire fire, final EventLog log) {
        final List<String> key = keyOf(info);
        final Step step = new Step(info, fire);
        final Step other = newest.put(key, step);
        // A schedule that is updated during the pass comes twice.
        if (other != null && !other.isOfSameSchedule(step)) {
            final boolean isNewer = PRECEDENCE.compare(step, other) > 0;
            newest.put(key, isNewer ? step : other);
            log.append(
                    (isNewer ? other : step).asMissed(),
                    outcome -> {
                        if (outcome != Outcome.OK) {
                            newest.remove(key); // It has changed, so the next pass compares again.
                        }
                    });
        }
    }

    /** Ends a pass that may have missed a newer step. */
    void abandonPass() {
        newest.clear();
    }

    /** Ends a pass that has seen every due schedule, and whose commands have been applied. */
    void completePass(final long nowMs, final EventLog log) {
        attempts.entrySet()
                .removeIf(one -> !newest.containsKey(one.getKey()) && !isOpen(one.getValue()));
        // The steps that lower a value tend to come first, and make room under a shared limit.
        newest.values().stream()
                .sorted(Comparator.comparingInt(Step::sandboxes))
                .forEach(step -> advance(step, nowMs, log));
        newest.clear();
    }

    private static boolean isOpen(final Attempt attempt) {
        return attempt.result != null && !attempt.result.isDone();
    }

    private void advance(final Step step, final long nowMs, final EventLog log) {
        final List<String> key = keyOf(step.info);
        Attempt attempt = attempts.get(key);
        if (attempt != null && isOpen(attempt)) {
            return;
        }
        if (attempt == null || attempt.step.fire.revision() != step.fire.revision()) {
            attempt = new Attempt();
            attempts.put(key, attempt);
        }
        if (attempt.result != null) {
            final Throwable failure = attempt.result.handle((done, thrown) -> thrown).join();
            attempt.result = null;
            if (failure == null) {
                attempts.remove(key);
                log.append(attempt.step.fire, outcome -> {});
                return;
            }
            onFailure(attempt, Errors.causeOf(failure), nowMs);
        }
        if (nowMs >= attempt.retryAtMs) {
            attempt.step = step;
            attempt.result = setter.set(step.info.schedule().target(), step.sandboxes());
        }
    }

    private void onFailure(final Attempt attempt, final Throwable failure, final long nowMs) {
        final String problem = Errors.reason(failure);
        if (!problem.equals(attempt.problem)) {
            attempt.problem = problem;
            warnings.accept(
                    "warning: %s of tenant %s has not set the provisioned concurrency yet: %s"
                            .formatted(
                                    attempt.step.info.schedule().arn(),
                                    attempt.step.info.schedule().target().tenant(),
                                    problem));
        }
        // The nodes' return must not wait for a pause, but a rejection is likely to last.
        if (!(failure instanceof final Failure known && known.kind() == Failure.Kind.UNAVAILABLE)) {
            attempt.retryAtMs = nowMs + attempt.pauseMs;
            attempt.pauseMs = Math.min(2 * attempt.pauseMs, LONGEST_PAUSE_MS);
        }
    }

    /** The region of a target is only for show. */
    private static List<String> keyOf(final ScheduleInfo info) {
        final Target target = info.schedule().target();
        return List.of(target.tenant(), target.qualifiedName());
    }
}
