package io.berth.proof.watch;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A resource of a process whose use keeps growing.
 *
 * @param perHour the growth per hour.
 * @param from the use after the process had warmed up.
 * @param to the use at the end.
 * @param p the probability of such a rise by chance.
 */
public record Growth(
        String process,
        WatchedResource resource,
        double perHour,
        double from,
        double to,
        double p) {
    @Override
    public String toString() {
        return "%s: %s keep%s growing, by %s an hour (from %s to %s%s"
                .formatted(
                        process,
                        resource.label(),
                        resource.isBytes() ? "s" : "",
                        resource.text(perHour),
                        resource.text(from),
                        resource.text(to),
                        String.format(Locale.ROOT, ", p-value %.1g)", p));
    }

    Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("process", process);
        map.put("resource", resource.key());
        map.put("perHour", perHour);
        map.put("from", from);
        map.put("to", to);
        map.put("byChance", p);
        return map;
    }
}
