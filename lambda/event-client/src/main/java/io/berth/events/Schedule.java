package io.berth.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.aws.Arn;
import io.berth.events.wire.Ranges;
import io.berth.events.wire.Since;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A schedule, which belongs to the tenant of its target.
 *
 * @param expression {@code at(...)}, {@code rate(...)} or {@code cron(...)}, as in EventBridge
 *     Scheduler.
 * @param startMs no time before this is due, in milliseconds since 1970; 0 for none.
 * @param endMs no time after this is due; 0 for none.
 * @param input the payload, or empty for EventBridge's scheduled event.
 * @param deletesItself whether the schedule is deleted after its last time.
 * @param token identifies the request that creates the schedule, so that it can be repeated.
 * @param document what a front end stores for its API. The store does not read it.
 * @param provisions whether a due time sets the target's provisioned concurrency instead of
 *     invoking it.
 * @param sandboxes that provisioned concurrency, from 0 to 1,000,000.
 */
public record Schedule(
        String group,
        String name,
        Target target,
        String expression,
        String zone,
        long startMs,
        long endMs,
        boolean enabled,
        String input,
        boolean deletesItself,
        String token,
        String document,
        // Stored releases of applications must keep their form, and never provision.
        @Since(Schedule.PROVISION_LEVEL) @JsonInclude(JsonInclude.Include.NON_DEFAULT)
                boolean provisions,
        @Since(Schedule.PROVISION_LEVEL) @JsonInclude(JsonInclude.Include.NON_DEFAULT)
                int sandboxes) {
    public static final String DEFAULT_GROUP = "default";
    public static final int MAX_INPUT = 256 << 10;

    /** The feature level from which a schedule can set provisioned concurrency. */
    public static final int PROVISION_LEVEL = 5;

    private static final int MAX_SANDBOXES = 1_000_000;
    private static final int MAX_DOCUMENT = 16 << 10;
    private static final long LAST_MS = Instant.parse("9999-12-31T23:59:59Z").toEpochMilli();
    private static final Pattern NAME = Pattern.compile("[0-9a-zA-Z_.-]{1,64}");

    public Schedule {
        if (!NAME.matcher(group).matches() || !NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name and the group of a schedule must have 1 to 64 letters, digits, '-', '_' or '.'");
        }
        Objects.requireNonNull(target, "target");
        Ranges.name("expression", expression, 1);
        Ranges.name("time zone", zone, 1);
        Ranges.name("token", token, 1);
        Ranges.within("the start in ms since 1970", startMs, 0, LAST_MS);
        Ranges.within("the end in ms since 1970", endMs, 0, LAST_MS);
        Ranges.within("the size of the input in bytes", input.getBytes(UTF_8).length, 0, MAX_INPUT);
        Ranges.within("the length of the other settings", document.length(), 0, MAX_DOCUMENT);
        Ranges.within("the provisioned concurrency", sandboxes, 0, provisions ? MAX_SANDBOXES : 0);
        if (provisions && !input.isEmpty()) {
            throw new IllegalArgumentException(
                    "a schedule that sets provisioned concurrency takes no payload");
        }
    }

    /** Creates a schedule that invokes its target. */
    public Schedule(
            final String group,
            final String name,
            final Target target,
            final String expression,
            final String zone,
            final long startMs,
            final long endMs,
            final boolean enabled,
            final String input,
            final boolean deletesItself,
            final String token,
            final String document) {
        this(
                group,
                name,
                target,
                expression,
                zone,
                startMs,
                endMs,
                enabled,
                input,
                deletesItself,
                token,
                document,
                false,
                0);
    }

    /** Returns a copy that sets its target's provisioned concurrency instead of invoking it. */
    public Schedule provisioning(final int wanted) {
        return new Schedule(
                group,
                name,
                target,
                expression,
                zone,
                startMs,
                endMs,
                enabled,
                input,
                deletesItself,
                token,
                document,
                true,
                wanted);
    }

    /**
     * Throws {@link IllegalArgumentException} if a store at this feature level would invoke the
     * target instead of provisioning it.
     */
    public void checkLevel(final int level) {
        if (provisions && level < PROVISION_LEVEL) {
            throw new IllegalArgumentException(
                    "a schedule that sets provisioned concurrency needs feature level "
                            + PROVISION_LEVEL
                            + ": upgrade all nodes and event store members");
        }
    }

    public String arn() {
        return Arn.of("scheduler", target.region(), "schedule/" + group + '/' + name);
    }
}
