package io.berth.front.invoke;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.LambdaError;
import io.berth.invoker.Invocation;

/** Maps call outcomes to Lambda's errors. Only calls that certainly did not run get 429 or 5xx. */
public final class Outcomes {
    private static final String NO_LEADER =
            "The function has not run: the cluster has no leader or is unreachable.";

    private Outcomes() {}

    public static boolean isForLackOfLeader(final LambdaError error) {
        return NO_LEADER.equals(error.getMessage());
    }

    /** Returns the API error for a result, or null if the function itself returned or failed. */
    public static LambdaError refusal(final FunctionName function, final InvocationResult result) {
        if (result.reason() == EndReason.RESULT_LOST) {
            return LambdaError.resultLost(result.message());
        }
        return switch (result.end()) {
            case RAN -> null;
            case UNKNOWN -> LambdaError.outcomeUnknown(result.message());
            case NOT_RUN -> notRun(function, result);
        };
    }

    private static LambdaError notRun(final FunctionName function, final InvocationResult result) {
        return switch (Invocation.why(result)) {
            case START_FAILED -> null;
            case UNKNOWN_FUNCTION, UNKNOWN_TENANT, INVALID_ARGUMENT -> notFound(function);
            case NOT_ALLOWED ->
                    LambdaError.denied(
                            "The cluster rejects the front end's key: " + result.message());
            case PAYLOAD_TOO_LARGE ->
                    LambdaError.tooLarge(
                            result.message()
                                    + "; 'berth policy set --max-payload' raises the cluster's limit.");
            case POOL_IS_SHARED -> LambdaError.invalidParameter(result.message());
            case TENANT_ID -> tenantIdMismatch(result.limitAllowed() == 1);
            case CANCELLED -> LambdaError.conflict("The call was cancelled before it started.");
            case FUNCTION_CONCURRENCY, FUNCTION_DISABLED ->
                    throttled(LambdaError.RESERVED_CONCURRENCY, result);
            case TENANT_CONCURRENCY,
                    UNRESERVED_CONCURRENCY,
                    TENANT_QUEUE_FULL,
                    TEAM_CONCURRENCY,
                    TENANT_MEMORY,
                    FAIR_SHARE,
                    NO_CAPACITY,
                    TOO_MANY_SANDBOXES,
                    TOO_MANY_INVOCATIONS,
                    SANDBOX_EXPECTED,
                    NO_CPU,
                    NO_START_SLOT,
                    DEADLINE ->
                    throttled("ConcurrentInvocationLimitExceeded", result);
            case QUEUE_FULL, SCALE_UP_RATE ->
                    throttled("FunctionInvocationRateLimitExceeded", result);
            case NO_SERVER ->
                    result.limitCurrent() == 0
                            ? new LambdaError(503, "ServiceUnavailableException", result.message())
                            : throttled("ConcurrentInvocationLimitExceeded", result);
            case CLIENT_QUEUE_FULL -> LambdaError.busy(result.message());
            case NO_LABELLED_WORKER ->
                    new LambdaError(
                            502,
                            "ResourceNotReadyException",
                            result.message()
                                    + ". If it is a new image function, check that its state is Active.");
            case UNAVAILABLE -> LambdaError.service(NO_LEADER);
            default -> LambdaError.service(result.message());
        };
    }

    /**
     * Returns the error for a call that lacks a tenant ID, or that has one which it must not have.
     */
    public static LambdaError tenantIdMismatch(final boolean isMissing) {
        // The first message is Lambda's.
        return LambdaError.invalidParameter(
                isMissing
                        ? "The invoked function is enabled with tenancy configuration. Add a valid tenant ID in your request and try again."
                        : "The invoked function has no tenancy configuration. Send the request without a tenant ID, or create a function with TenancyConfig.");
    }

    static LambdaError notFound(final FunctionName function) {
        return LambdaError.of(
                (function.isLatest() ? function.withQualifier(FunctionName.LATEST) : function)
                        .notFound());
    }

    private static LambdaError throttled(final String reason, final InvocationResult result) {
        final String hint =
                switch (Invocation.why(result)) {
                    // A call that waited in the client for a booking never asked the leader, so the
                    // cause is unknown.
                    case DEADLINE ->
                            ": no sandbox became free in time; 'berth explain FUNCTION' shows what the"
                                    + " function's calls wait for";
                    case NO_CAPACITY ->
                            ": all workers are full, drained or absent; 'berth workers list' shows which";
                    default -> "";
                };
        return LambdaError.throttled(reason, result.retryAfterNs(), result.message() + hint);
    }
}
