package io.berth.front.events;

import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.events.Target;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Converts names and times between AWS's APIs and the event store. */
final class ApiValues {
    private static final Pattern FUNCTION_ARN =
            Pattern.compile("arn:[^:]+:lambda:[^:]+:\\d{12}:function:.+");

    private static final Pattern UUID_FORM =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private ApiValues() {}

    static Target targetOf(final FunctionName name) {
        return new Target(
                name.tenant(), name.name(), Objects.toString(name.qualifier(), ""), name.region());
    }

    /** Returns the ARN of {@code NAME[:QUALIFIER]}. */
    static String arnOf(final Caller caller, final String function) {
        return new FunctionName(caller.tenant(), caller.region(), function, null).arn();
    }

    /** Returns the caller with the region that ARNs show for a resource with this target. */
    static Caller inRegionOf(final Target target, final Caller caller) {
        return new Caller(
                caller.tenant(),
                Arn.shownRegion(target.region(), caller.region()),
                caller.accessKeyId());
    }

    static boolean isFunctionArn(final String arn) {
        return FUNCTION_ARN.matcher(arn).matches();
    }

    /** Returns a timestamp in seconds. A double would be written with an exponent. */
    static BigDecimal seconds(final long ms) {
        return BigDecimal.valueOf(ms, 3);
    }

    /** Returns a field's time in milliseconds since 1970, or 0 if it is missing. */
    static long timeOf(final Input input, final String field) {
        if (!input.has(field)) {
            return 0;
        }
        if (!input.json().get(field).isNumber()) {
            throw LambdaError.invalidParameter(field + " must be a number of seconds since 1970.");
        }
        // The store would take 0 for no date.
        return Math.max(1, Math.round(input.json().get(field).asDouble() * 1_000));
    }

    static Optional<UUID> uuid(final String text) {
        return Optional.of(text).filter(UUID_FORM.asMatchPredicate()).map(UUID::fromString);
    }
}
