package io.berth.events;

import io.berth.aws.Arn;
import io.berth.events.wire.Ranges;
import io.berth.wire.Qualifier;

/**
 * The function that an event invokes. It is named rather than identified, so a waiting event runs
 * the code that is current when its turn comes.
 *
 * @param qualifier a version or an alias, or empty for {@code $LATEST}.
 * @param region the region in the ARN that the function sees.
 */
public record Target(String tenant, String function, String qualifier, String region) {
    /** The region of an event that did not arrive through Lambda's API. */
    public static final String DEFAULT_REGION = Arn.DEFAULT_REGION;

    public Target {
        Ranges.name("tenant", tenant, 1);
        Ranges.name("function", function, 1);
        if (function.indexOf(':') >= 0) {
            throw new IllegalArgumentException(
                    "the function must be named without a version or an alias");
        }
        Ranges.name("qualifier", qualifier, 0);
        Ranges.name("region", region, 1);
        qualifier = qualifier.equals(Qualifier.LATEST) ? "" : qualifier;
    }

    /** Returns the target for {@code NAME} or {@code NAME:QUALIFIER}. */
    public static Target of(final String tenant, final String name) {
        final String[] parts = name.split(":", 2);
        return new Target(tenant, parts[0], parts.length > 1 ? parts[1] : "", DEFAULT_REGION);
    }

    /**
     * Returns whether this stands for a queue, to which the store itself sends the event as a
     * message.
     */
    public boolean isQueue() {
        return function.startsWith(QueueArn.MARK);
    }

    /** Returns {@code NAME} or {@code NAME:QUALIFIER}. */
    public String qualifiedName() {
        return qualifier.isEmpty() ? function : function + ':' + qualifier;
    }

    /** Returns the function's ARN, which always ends in a qualifier. */
    public String arn() {
        return Arn.ofFunction(
                region, function + ':' + (qualifier.isEmpty() ? Qualifier.LATEST : qualifier));
    }

    /** Returns why the store cannot create events for a function in tenant isolation mode. */
    public static String needsTenantId(final String function) {
        return function
                + " is in tenant isolation mode, but schedules, event source mappings and destinations send no tenant ID: have them call another function that invokes it with one";
    }
}
