package io.berth.events;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.events.wire.Operation;
import io.berth.tls.TlsMismatch;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One request to the event store's leader. While a member is silent, the others are asked too, so a
 * new leader is found at once and a slow one can still respond. Followers refuse without any
 * effect. Single-threaded.
 */
final class StoreRequest {
    /** How long a member may be silent before the next one is asked. */
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final Executor THREADS =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-event-request"));
    private static final int RESPONSE_MS = 4_000;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The members to which the JDK may keep a connection. Its cache is shared by the whole process.
     */
    private static final Set<String> CONNECTED = ConcurrentHashMap.newKeySet();

    private final AnyNode members;
    private final String request;
    private final byte[] body;
    private final CompletionService<byte[]> ended = new ExecutorCompletionService<>(THREADS);
    private final Map<Future<byte[]>, Attempt> open = new HashMap<>();
    private boolean isSecret;
    private boolean isInDoubt;
    private boolean isInterrupted;
    private boolean hasReachedMember;
    private Runnable onSilence = () -> {};
    private String reason = "";
    private IOException refusal;

    private record Attempt(ControlChannel member, boolean wasConnected) {}

    StoreRequest(final AnyNode members, final String request, final byte[] body) {
        this.members = members;
        this.request = request;
        this.body = body;
    }

    /** Sets whether to refuse a member that the body would reach in clear text. */
    StoreRequest secret(final boolean isWanted) {
        isSecret = isWanted;
        return this;
    }

    /** Sets a task for each round of attempts until a member responds. It must not block. */
    StoreRequest onSilence(final Runnable task) {
        onSilence = task;
        return this;
    }

    /**
     * Returns the response, or null if none came. The deadline or an interrupt ends the retries,
     * but not the current round of attempts.
     */
    byte[] send(final long deadlineNs) {
        byte[] response;
        do {
            response = askEach();
            if (isUndecided(response) && !hasReachedMember) {
                onSilence.run();
            }
        } while (isUndecided(response) && System.nanoTime() - deadlineNs < 0 && !isInterrupted);
        while (isUndecided(response) && !open.isEmpty()) {
            response = await(SILENCE_NS);
        }
        open.values().forEach(silent -> members.tryLast(silent.member));
        restoreInterrupt();
        if (ControlException.is(refusal, Operation.INVALID)) {
            throw new IllegalArgumentException(refusal.getMessage());
        }
        if (refusal != null) {
            final Outcome known =
                    ControlException.is(refusal, ControlException.NOT_FOUND)
                            ? Outcome.LEVEL_TOO_LOW
                            : Outcome.NOT_ALLOWED;
            throw new EventStoreException(
                    isInDoubt() ? Outcome.UNKNOWN : known, refusal.getMessage());
        }
        return response;
    }

    /**
     * Returns whether an attempt without a returned response may have had an effect. It may block.
     */
    boolean isInDoubt() {
        while (!isInDoubt && !open.isEmpty()) {
            if (await(SILENCE_NS) != null) {
                isInDoubt = true;
            }
        }
        restoreInterrupt();
        return isInDoubt;
    }

    /** Returns why the last attempt failed. */
    String reason() {
        return reason;
    }

    private boolean isUndecided(final byte[] response) {
        return response == null && refusal == null;
    }

    private byte[] askEach() {
        for (final ControlChannel member : members.known()) {
            if (open.values().stream().noneMatch(attempt -> attempt.member == member)) {
                final Attempt attempt = new Attempt(member, CONNECTED.contains(member.address()));
                open.put(ended.submit(() -> ask(member)), attempt);
                final byte[] response = await(SILENCE_NS);
                if (!isUndecided(response)) {
                    return response;
                }
            }
        }
        return await(open.isEmpty() ? RETRY_NS : SILENCE_NS);
    }

    private byte[] ask(final ControlChannel member) throws IOException {
        if (isSecret) {
            member.requirePrivate();
        }
        try (InputStream in = member.open(request, body, RESPONSE_MS)) {
            CONNECTED.add(member.address());
            return in.readNBytes(ControlJson.MAX_BYTES);
        }
    }

    /** Waits for any attempt to end, and returns its response if it succeeded. */
    private byte[] await(final long limitNs) {
        Attempt attempt = null;
        try {
            final Future<byte[]> result = ended.poll(limitNs, TimeUnit.NANOSECONDS);
            attempt = open.remove(result);
            return result == null ? null : result.get();
        } catch (final InterruptedException stopping) {
            isInterrupted = true;
        } catch (final ExecutionException failed) {
            if (!(failed.getCause() instanceof IOException failure)) {
                throw new IllegalStateException(failed.getCause());
            }
            onFailure(attempt, failure);
        }
        return null;
    }

    private void onFailure(final Attempt attempt, final IOException failure) {

        if (request.startsWith(Operation.ACCEPT_WITH_TENANT_IDS.path())
                        && ControlException.is(failure, ControlException.NOT_FOUND)
                || ControlException.is(failure, Operation.INVALID)
                || ControlException.is(failure, ControlException.REFUSED)) {
            refusal = failure;
            return;
        }
        hasReachedMember |= failure instanceof ControlException;
        isInDoubt |= mayHaveArrived(attempt.member, failure, attempt.wasConnected);
        reason = attempt.member.address() + ": " + failure.getMessage();
        members.tryLast(attempt.member);
    }

    private void restoreInterrupt() {
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * If a kept connection breaks, the JDK silently connects again, and reports only that failure.
     */
    private static boolean mayHaveArrived(
            final ControlChannel member, final IOException failure, final boolean wasConnected) {
        if (failure instanceof ConnectException
                || failure instanceof NoRouteToHostException
                || failure instanceof TlsMismatch) {
            return CONNECTED.remove(member.address()) || wasConnected;
        }
        CONNECTED.add(member.address());
        return !ControlException.is(failure, ControlException.BUSY);
    }
}
