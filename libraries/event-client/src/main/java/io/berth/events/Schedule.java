package io.berth.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.Arn;
import io.berth.events.wire.Ranges;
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
        String document) {
    public static final String DEFAULT_GROUP = "default";
    public static final int MAX_INPUT = 256 << 10;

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
    }

    public String arn() {
        return Arn.of("scheduler", target.region(), "schedule/" + group + '/' + name);
    }
}
