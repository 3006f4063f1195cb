package io.berth.invoker;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.EndReason;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/**
 * A call of a function.
 *
 * @param sdkInvocationId the {@code amz-sdk-invocation-id}, constant across retries, or null.
 * @param attempt the attempt number in {@code amz-sdk-request}, from 1, or 0 if unknown.
 * @param trace null unless the call is sampled.
 * @param caller tells when the caller has closed its connection.
 */
public record Invocation(
        FunctionName function,
        byte[] payload,
        InvokeOptions options,
        String sdkInvocationId,
        int attempt,
        Trace trace,
        CallerWatch caller) {

    /** Creates a call that is not sampled. */
    public Invocation(
            final FunctionName function,
            final byte[] payload,
            final InvokeOptions options,
            final String sdkInvocationId,
            final int attempt) {
        this(function, payload, options, sdkInvocationId, attempt, null, () -> false);
    }

    public Invocation withOptions(final InvokeOptions other) {
        return new Invocation(function, payload, other, sdkInvocationId, attempt, trace, caller);
    }

    /** Returns the name that cluster clients use: {@code tenant/NAME[:QUALIFIER]}. */
    public String target() {
        return function.tenant() + '/' + function.inCluster();
    }

    /** Returns a random UUID. It need not be secret, and SecureRandom would lock on every call. */
    public static UUID newId() {
        final Random random = ThreadLocalRandom.current();
        return new UUID(
                random.nextLong() & ~0xF000L | 0x4000L, random.nextLong() >>> 2 | Long.MIN_VALUE);
    }

    /** Returns why a call has not run: the cause of its wait, if it waited until its deadline. */
    public static EndReason why(final InvocationResult result) {
        return result.reason() == EndReason.DEADLINE && result.cause() != EndReason.NONE
                ? result.cause()
                : result.reason();
    }

    /** Observes the connection of a call's caller. Thread-safe. */
    public interface CallerWatch {
        boolean hasLeft();

        /** Registers how to cancel a streamed call. By default, a call outlasts its caller. */
        default void onLeave(final Runnable cancel) {}
    }

    /** Observes a sampled call. */
    public interface Trace {
        /** Notes that the call goes to the cluster, and returns the receiver of its outcome. */
        BiConsumer<InvocationResult, Throwable> onSend();
    }
}
