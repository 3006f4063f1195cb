package io.berth.invoker;

import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.ClientEnd;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.repeat.AttemptQuery;
import io.berth.repeat.AttemptStatus;
import io.berth.repeat.AttemptStatus.Kind;
import io.berth.wire.CallAttributes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Handles one attempt of an SDK request. Its steps run one after another, on any thread. */
final class Attempt<T> {

    /** With the default lease, a worker that is silent for this long has been declared dead. */
    private static final long PATIENCE_MS = 20_000;

    /** The time within which every responsive node learns of a new worker. */
    private static final long KNOWN_MS = 5_000;

    private static final long SHORTEST_PAUSE_MS = 10;
    private static final long LONGEST_PAUSE_MS = 1_000;
    private static final int LONGEST_ID = 128;
    private static final int MAX_NUMBER = 10_000;

    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private final OnceInvoker front;
    private final Invocation call;
    private final ResultForm<T> form;
    private final String name;
    private final long request;
    private final int number;
    private final long arrivedNs;

    /** How long before this attempt the first one may have been made. */
    private final long sinceFirstMs;

    /** A worker list version: any later attempt that may run is known to all workers in it. */
    private long roster;

    /** True if no earlier attempt has run or ever will. */
    private boolean isClear;

    private boolean wasHeldBack;
    private long runnerId;
    private long heardMs;

    Attempt(
            final OnceInvoker front,
            final Invocation call,
            final ResultForm<T> form,
            final long sinceFirstMs) {
        if (call.sdkInvocationId().length() > LONGEST_ID || call.attempt() > MAX_NUMBER) {
            throw new UserError(
                    "amz-sdk-invocation-id may have at most "
                            + LONGEST_ID
                            + " characters, and a request at most "
                            + MAX_NUMBER
                            + " attempts");
        }
        this.front = front;
        this.call = call;
        this.form = form;
        this.sinceFirstMs = sinceFirstMs;
        name = nameOf(call);
        request = AttemptQuery.requestOf(call.function().tenant(), name);
        number = Math.max(1, call.attempt());
        roster = front.roster.get();
        arrivedNs = front.clock.nanoTime();
    }

    /** Callers choose the invocation ID, so it alone must not fetch another tenant ID's result. */
    private static String nameOf(final Invocation call) {
        final String name = call.function().inCluster() + '\n' + call.sdkInvocationId();
        final String tenantId = call.options().attributes().tenantId();
        return tenantId.isEmpty() ? name : name + '\n' + tenantId;
    }

    CompletableFuture<T> start() {
        if (call.attempt() == 0) {
            // Unnumbered attempts all count as 1. This one may run, so forget an earlier refusal.
            front.refusals.take(request, 2);
        }
        isClear = number == 1 || front.refusals.take(request, number);
        // An unnumbered attempt may be a retry, so it queries the workers first.
        if (isClear && roster >= 0 && call.attempt() > 0) {
            send();
        } else {
            look(0);
        }
        return answer;
    }

    private void send() {
        final InvokeOptions options = call.options();
        final CallAttributes.Attempt identity = new CallAttributes.Attempt(request, roster, number);
        then(
                form.send(
                        call.withOptions(
                                options.withAttributes(
                                        options.attributes().withIdentity(identity)))),
                this::onSent);
    }

    private void onSent(final T sent) {
        final InvocationResult end = form.endOf(sent);
        final AttemptStatus heldBack =
                end == null ? null : AttemptStatus.ofHeldBack(end.attributes(), end.payload());
        if (heldBack == null) {
            if (end != null && end.end() == ClientEnd.NOT_RUN) {
                front.refusals.add(request, number);
            }
            answer.complete(sent);
        } else if (heldBack.kind() == Kind.BARRED) {
            throw barred();
        } else if (heldBack.roster() > roster && heldBack.memberMs() > ageMs() + KNOWN_MS) {
            sendWith(heldBack.roster());
        } else if (wasHeldBack && ageMs() - heardMs > PATIENCE_MS) {
            throw refused();
        } else {
            final long pauseMs = wasHeldBack ? pauseMs() : 0;
            heardMs = wasHeldBack ? heardMs : ageMs();
            wasHeldBack = true;
            look(pauseMs);
        }
    }

    private void sendWith(final long newer) {
        isClear = true;
        roster = Math.max(roster, newer);
        front.roster.accumulateAndGet(newer, Math::max);
        send();
    }

    private void look(final long afterMs) {
        if (front.isLeaderAway.getAsBoolean()) {
            then(CompletableFuture.completedFuture(AttemptStatus.NONE), this::onDoubt);
            return;
        }
        final long reachMs = ageMs() + afterMs + (isClear ? PATIENCE_MS : sinceFirstMs);
        then(
                front.lookout.look(
                        new AttemptLookup.Question(
                                call.function().tenant(), name, number, reachMs, runnerId),
                        afterMs),
                this::onFound);
    }

    private void onFound(final AttemptLookup.Answer found) {
        final AttemptStatus sighting = found.sighting();
        switch (sighting.kind()) {
            case ENDED -> answer.complete(form.replay(found.run(), sighting.workerId()));
            case RESULT_GONE ->
                    throw new Failure(
                            Failure.Kind.RESULT_LOST,
                            "An earlier attempt at this request has run, and its result is no longer kept.");
            case BARRED -> throw barred();
            case ABSENT -> sendWith(sighting.roster());
            case RUNNING -> {
                isClear = false;
                runnerId = sighting.workerId();
                heardMs = ageMs();
                look(pauseMs());
            }
            case SILENT, UNTRACEABLE -> onDoubt(sighting);
        }
    }

    private void onDoubt(final AttemptStatus sighting) {
        if (isClear && sighting.memberMs() > ageMs()) {
            sendWith(sighting.roster()); // a worker older than this attempt saw any later one
        } else if (isClear && roster < 0) {
            sendWith(0); // a worker that refuses the run reports when it joined
        } else if (isClear && call.attempt() == 0 && !wasHeldBack) {
            sendWith(roster); // most unnumbered requests are first attempts: don't refuse them
        } else if (sighting.kind() == Kind.SILENT
                && ageMs() - heardMs < PATIENCE_MS
                && !front.isLeaderAway.getAsBoolean()) {
            look(pauseMs());
        } else if (isClear) {
            throw refused();
        } else {
            throw new Failure(
                    Failure.Kind.OUTCOME_UNKNOWN,
                    "An earlier attempt at this request may have run, and "
                            + (sighting.kind() == Kind.SILENT
                                    ? "a worker or the cluster does not respond."
                                    : "the worker that would know is gone or no longer has a record of it."));
        }
    }

    private Failure refused() {
        front.refusals.add(request, number);
        return new Failure(
                Failure.Kind.UNAVAILABLE,
                "The workers changed while the call waited. It has not run.");
    }

    private static Failure barred() {
        return new Failure(
                Failure.Kind.OUTCOME_UNKNOWN,
                "A later attempt at this request has replaced this one.");
    }

    private <V> void then(final CompletableFuture<V> step, final Consumer<V> next) {
        step.thenAccept(next)
                .exceptionally(
                        failure -> {
                            answer.completeExceptionally(failure);
                            return null;
                        });
    }

    private long pauseMs() {
        return Math.min(LONGEST_PAUSE_MS, SHORTEST_PAUSE_MS + ageMs() / 4);
    }

    private long ageMs() {
        return TimeUnit.NANOSECONDS.toMillis(front.clock.nanoTime() - arrivedNs);
    }
}
