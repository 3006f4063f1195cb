package io.berth.front.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.ChangeRejected;
import io.berth.catalog.VersionInUse;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** An error in Lambda's format. It becomes the response if a route throws or fails with it. */
public final class LambdaError extends RuntimeException {
    /** The {@code Reason} of a 429 response when a function reaches its reserved concurrency. */
    public static final String RESERVED_CONCURRENCY =
            "ReservedFunctionConcurrentInvocationLimitExceeded";

    private static final String RATE_EXCEEDED = "Rate Exceeded.";
    private static final String ERROR_TYPE = "x-amzn-ErrorType";

    /** The error types whose JSON field Lambda spells {@code Message}, not {@code message}. */
    private static final Set<String> CAPITAL_MESSAGE =
            Set.of(
                    "RecursiveInvocationException",
                    "ResourceNotFoundException",
                    "ServiceException",
                    "ServiceQuotaExceededException");

    private final int status;
    private final String type;
    private boolean saysWhoseFault;
    private String reason;
    private long retryAfterSeconds;
    private String detail;
    private Response inOtherProtocol;

    /** Creates an error. SDKs retry a request only if {@code status} is 429 or 5xx. */
    public LambdaError(final int status, final String type, final String message) {
        super(message, null, false, false);
        this.status = status;
        this.type = type;
        saysWhoseFault = !type.equals("ValidationException");
    }

    /** Returns Lambda's form of an expected error, or null for any other exception. */
    public static LambdaError of(final Throwable error) {
        final String message = error.getMessage();
        if (error instanceof final ChangeRejected rejected) {
            return ofChange(rejected, rejected.function);
        }
        if (error instanceof final VersionInUse used) {
            return conflict(
                    "Unable to delete version because the following aliases reference it: "
                            + used.aliases);
        }
        if (error instanceof final Failure failure) {
            return switch (failure.kind()) {
                case NOT_FOUND -> notFound(message);
                case CONFLICT -> conflict(message);
                case DENIED -> denied(message);
                case STORAGE_FULL -> new LambdaError(400, "CodeStorageExceededException", message);
                case BUSY -> busy(message);
                case UNAVAILABLE, OTHER -> service(message);
                case OUTCOME_UNKNOWN -> outcomeUnknown(message);
                case RESULT_LOST -> resultLost(message);
            };
        }
        if (error instanceof UserError) {
            return invalidParameter(message);
        }
        return error instanceof final LambdaError own ? own : null;
    }

    private static LambdaError ofChange(final ChangeRejected rejected, final FunctionName name) {
        return switch (rejected.reason) {
            case UNKNOWN_FUNCTION -> of(name.notFound());
            case ALREADY_EXISTS ->
                    conflict(
                            "The operation cannot be performed at this time. An update is in progress for resource: "
                                    + name.arn());
            case PROVISIONED_TOO_HIGH ->
                    invalidParameter(
                            "The provisioned concurrency of all versions may not exceed the function's reserved concurrency, "
                                    + "or the account's limit.");
            case TOO_MANY_FUNCTIONS, TOO_MANY_TENANTS, TOO_MANY_LABELS ->
                    new LambdaError(
                            400,
                            "CodeStorageExceededException",
                            "A cluster limit is reached (%s). A function has at most %s versions and %s aliases."
                                    .formatted(
                                            rejected.reason,
                                            Qualifier.MAX_VERSIONS,
                                            Qualifier.MAX_ALIASES));
            case INVALID_ARGUMENT, RESERVED_TOO_HIGH ->
                    invalidParameter(
                            "The cluster does not accept this name or value for " + name.arn());
            default -> service("The cluster rejected the change: " + rejected.reason);
        };
    }

    public static LambdaError invalidParameter(final String message) {
        return new LambdaError(400, "InvalidParameterValueException", message);
    }

    public static LambdaError invalidContent(final String message) {
        return new LambdaError(400, "InvalidRequestContentException", message);
    }

    /** Returns the error for an unsupported feature. {@code what} is a singular noun phrase. */
    public static LambdaError unsupported(final String what) {
        return invalidParameter(what + " is not supported by Berth.");
    }

    /** Returns a ValidationException that lists messages created by {@link #violation}. */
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

    /** Formats one validation failure. {@code constraint} is the text after "Member must". */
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

    /** Reports that the function may have run, with a status that SDKs do not retry. */
    public static LambdaError outcomeUnknown(final String why) {
        return new LambdaError(409, "OutcomeUnknownException", "The function may have run: " + why);
    }

    /** Reports that the request ran but its result is lost, with a status SDKs do not retry. */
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
     * Returns a 429. {@code detail} names the limit and is appended to the message, because SDKs
     * show nothing else. Only the message for reserved concurrency stays exactly as in Lambda.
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

    /** Returns a 429 for when the front end itself is out of capacity. */
    public static LambdaError busy(final String detail) {
        return throttled("CallerRateLimitExceeded", 0, detail);
    }

    /** Returns a 500. SDKs retry this status, so use it only where a retry is safe. */
    public static LambdaError service(final String message) {
        return new LambdaError(500, "ServiceException", message);
    }

    /** Omits the JSON field {@code Type}, as Lambda does for a few errors. */
    public LambdaError withoutTypeField() {
        saysWhoseFault = false;
        return this;
    }

    /** Replaces the response, for a client that does not speak Lambda's protocol. */
    public LambdaError sentAs(final Response response) {
        inOtherProtocol = response;
        return this;
    }

    public boolean hasOwnResponse() {
        return inOtherProtocol != null;
    }

    public int status() {
        return status;
    }

    public String type() {
        return type;
    }

    /** Returns the cause of a 429, or null for any other error. */
    public String detail() {
        return detail;
    }

    public Response response() {
        if (inOtherProtocol != null) {
            return inOtherProtocol;
        }
        if (reason != null) {
            return throttleResponse();
        }
        final ObjectNode body = Json.object();
        if (saysWhoseFault) {
            body.put("Type", status < 500 ? "User" : "Service");
        }
        body.put(CAPITAL_MESSAGE.contains(type) ? "Message" : "message", getMessage());
        final Response response = Response.json(status, body).header(ERROR_TYPE, type);
        return status == 503 ? response.header("Retry-After", "1") : response;
    }

    /** An overload brings more of these than results, so they use no JSON tree and no pattern. */
    private Response throttleResponse() {
        final StringBuilder body =
                new StringBuilder("{\"Reason\":\"")
                        .append(reason)
                        .append("\",\"Type\":\"User\",\"message\":\"");
        JsonStringEncoder.getInstance().quoteAsString(getMessage(), body);
        final byte[] printable = detail.getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < printable.length; i++) {
            if (printable[i] < ' ' || printable[i] > '~') {
                printable[i] = '?';
            }
        }
        return Response.of(
                        status,
                        Response.JSON,
                        body.append("\"}").toString().getBytes(StandardCharsets.UTF_8))
                .header(ERROR_TYPE, type)
                .header("Retry-After", Long.toString(retryAfterSeconds))
                .header("X-Berth-Detail", new String(printable, StandardCharsets.US_ASCII));
    }
}
