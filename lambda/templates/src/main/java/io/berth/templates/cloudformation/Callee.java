package io.berth.templates.cloudformation;

import io.berth.aws.Arn;
import io.berth.events.QueueArn;
import io.berth.events.Target;
import io.berth.templates.MissingValue;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The function that a route, a schedule or a mapping calls.
 *
 * @param name {@code NAME} or {@code NAME:QUALIFIER}, or null if nothing can be called.
 * @param obstacle why nothing can be called, or null.
 */
record Callee(String name, String obstacle) {
    /** The name in the plan of a function or queue that depends on a missing value. */
    static final String UNKNOWN = "unknown";

    private static final Pattern FUNCTION =
            Pattern.compile(
                    "(?:arn:[\\w-]+:apigateway:[\\w-]*:lambda:path/[\\d-]+/functions/)?"
                            + "(?:arn:[\\w-]+:lambda:[\\w-]*:(\\d+):function:)?"
                            + "([\\w.-]{1,64})(?::\\$LATEST|(:[\\w-]{1,128}))?(?:/[a-z-]*invocations)?");
    private static final Pattern SERVICE =
            Pattern.compile("arn:[\\w-]+:(?:apigateway:[\\w-]*:)?([\\w-]+):");

    static Callee named(final String name) {
        return new Callee(name, null);
    }

    static Callee none(final String obstacle) {
        return new Callee(null, obstacle);
    }

    static Callee leftOut(final Resource resource) {
        return none("it calls " + resource.id() + ", which is left out");
    }

    /** Reads a function's name, its ARN, or API Gateway's URI for it. */
    static Callee of(final Stack stack, final Property property) {
        return of(stack, property, Map.of());
    }

    static Callee of(
            final Stack stack, final Property property, final Map<String, String> stageVariables) {
        final Value value = property.use();
        final String service = serviceOf(stack, value);
        if (!service.isEmpty() && !service.equals("lambda")) {
            return none("its target is " + service + ", but Berth only calls functions");
        }
        for (final MissingValue missing : value.missing()) {
            final Resource resource = stack.ownerOf(missing.name());
            if (resource != null) {
                return leftOut(resource);
            }
        }
        if (!value.isKnown()) {
            return named(UNKNOWN);
        }
        String text = value.node().text().strip();
        for (final Map.Entry<String, String> variable : stageVariables.entrySet()) {
            text = text.replace("${stageVariables." + variable.getKey() + '}', variable.getValue());
            stack.budget().spendOn(value.node(), text);
        }
        final Matcher function = FUNCTION.matcher(text);
        if (!function.matches()) {
            return none("its target is not the name or the ARN of a function");
        }
        if (function.group(1) != null && !function.group(1).equals(Arn.ACCOUNT)) {
            return none("it calls a function in the AWS account " + function.group(1));
        }
        final Resource absent = stack.leftOutFunctions().get(function.group(2));
        return absent == null
                ? named(function.group(2) + Objects.toString(function.group(3), ""))
                : leftOut(absent);
    }

    /**
     * Returns the service of an ARN, such as {@code sqs}, or nothing if that cannot be told yet.
     */
    static String serviceOf(final Stack stack, final Value arn) {
        final Matcher service = SERVICE.matcher(arn.textOrEmpty());
        if (service.lookingAt()) {
            return service.group(1);
        }
        for (final MissingValue missing : arn.missing()) {
            final Resource resource = stack.ownerOf(missing.name());
            if (resource != null) {
                final String[] parts = resource.type().split("::");
                final String name =
                        parts.length < 3 ? resource.type() : parts[resource.isSam() ? 2 : 1];
                return name.equals("Function") ? "lambda" : name.toLowerCase(Locale.ROOT);
            }
        }
        return "";
    }

    /** Reads a queue's ARN, and returns a placeholder while it is missing. */
    static String queueArn(final Stack stack, final Value arn) {
        if (!arn.isKnown()) {
            return stack.arn("sqs", UNKNOWN);
        }
        final String text = arn.node().text().strip();
        if (QueueArn.parse(text).isEmpty()) {
            throw arn.node().mustBe("a queue's ARN such as " + stack.arn("sqs", "NAME"));
        }
        return text;
    }

    boolean exists() {
        return name != null;
    }

    String function() {
        return name.split(":", 2)[0];
    }

    /** Returns the alias or version, or null. */
    String qualifier() {
        return name.contains(":") ? name.split(":", 2)[1] : null;
    }

    Target target(final Stack stack) {
        return new Target(
                stack.inputs().tenant(),
                function(),
                Objects.toString(qualifier(), ""),
                stack.region());
    }
}
