package io.berth.front.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A refusal as Lambda words it. Thrown by a route, or the failure of its future, it is the answer.
 */
public final class LambdaError extends RuntimeException {
    /** The reason of a 429 at a function's reserved concurrency. */
    public static final String RESERVED_CONCURRENCY =
            "ReservedFunctionConcurrentInvocationLimitExceeded";

    private static final String RATE_EXCEEDED = "Rate Exceeded.";

    /**
     * Lambda's model spells the field {@code Message} for these, {@code message} for the others.
     */
    private static final Set<String> CAPITAL_MESSAGE =
            Set.of(
                    "ResourceNotFoundException",
                    "ServiceException",
                    "ServiceQuotaExceededException");

    private final int status;
    private final String type;
    private boolean saysWhoseFault;
    private String reason;
    private long retryAfterSeconds;
    private String detail;

    /**
     * @param status SDKs repeat a request after 429 and 5xx, and after no other.
     */
    public LambdaError(final int status, final String type, final String message) {
        super(message, null, false, false);
        this.status = status;
        this.type = type;
        saysWhoseFault = !type.equals("ValidationException");
    }

    public static LambdaError invalidParameter(final String message) {
        return new LambdaError(400, "InvalidParameterValueException", message);
    }

    public static LambdaError invalidContent(final String message) {
        return new LambdaError(400, "InvalidRequestContentException", message);
    }

    /**
     * @param what in the singular, as the subject of a sentence.
     */
    public static LambdaError unsupported(final String what) {
        return invalidParameter(what + " is not supported by Berth.");
    }

    /**
     * @param violations each made by {@link #violation}.
     */
    public static LambdaError validation(final List<String> violations) {
        return new LambdaError(
                400,
                "ValidationException",
                "%s validation error%s detected: %s"
                        .formatted(
                                violations.size(),
                                violations.size() == 1 ? "" : "s",
                                String.join("; ", violations)));
    }

    /**
     * @param constraint what follows "Member must".
     */
    public static String violation(
            final Object value, final String field, final String constraint) {
        return "Value '%s' at '%s' failed to satisfy constraint: Member must %s"
                .formatted(value, field, constraint);
    }

    public static LambdaError denied(final String message) {
        return new LambdaError(403, "AccessDeniedException", message);
    }

    public static LambdaError notFound(final String message) {
        return new LambdaError(404, "ResourceNotFoundException", message);
    }

    public static LambdaError conflict(final String message) {
        return new LambdaError(409, "ResourceConflictException", message);
    }

    /** The function may have run, so the status is one that no SDK repeats. */
    public static LambdaError outcomeUnknown(final String why) {
        return new LambdaError(409, "OutcomeUnknownException", "The function may have run: " + why);
    }

    /** What was asked for is done, so the status is one that no SDK repeats. */
    public static LambdaError resultLost(final String why) {
        return new LambdaError(
                409,
                "ResultLostException",
                "The request was carried out, but its result is lost: " + why);
    }

    public static LambdaError tooLarge(final String message) {
        return new LambdaError(413, "RequestTooLargeException", message);
    }

    /**
     * @param detail which limit it is. It follows Lambda's words, because SDKs show only the
     *     message. Lambda itself has the reserved concurrency, so that message stays as it is
     *     there.
     */
    public static LambdaError throttled(
            final String reason, final long retryAfterNs, final String detail) {
        final LambdaError error =
                new LambdaError(
                        429,
                        "TooManyRequestsException",
                        reason.equals(RESERVED_CONCURRENCY)
                                ? RATE_EXCEEDED
                                : RATE_EXCEEDED + " Cause: " + detail);
        error.reason = reason;
        error.retryAfterSeconds = TimeUnit.NANOSECONDS.toSeconds(retryAfterNs - 1) + 1;
        error.detail = detail;
        return error;
    }

    /** The front end itself has no room. */
    public static LambdaError busy(final String detail) {
        return throttled("CallerRateLimitExceeded", 0, detail);
    }

    /** Only where a repeat does no harm. */
    public static LambdaError service(final String message) {
        return new LambdaError(500, "ServiceException", message);
    }

    /** For the few refusals in which Lambda leaves the field {@code Type} out. */
    public LambdaError withoutTypeField() {
        saysWhoseFault = false;
        return this;
    }

    public int status() {
        return status;
    }

    public String type() {
        return type;
    }

    /** The answer that says it. */
    public Response response() {
        final ObjectNode body = Json.object();
        if (reason != null) {
            body.put("Reason", reason);
        }
        if (saysWhoseFault) {
            body.put("Type", status < 500 ? "User" : "Service");
        }
        body.put(CAPITAL_MESSAGE.contains(type) ? "Message" : "message", getMessage());
        final Response response = Response.json(status, body).header("x-amzn-ErrorType", type);
        if (reason != null) {
            response.header("Retry-After", Long.toString(retryAfterSeconds))
                    .header("X-Berth-Detail", detail.replaceAll("[^ -~]", "?"));
        }
        return response;
    }
}
