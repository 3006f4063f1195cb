package io.berth.proof.harness;

import io.berth.wire.Drafts;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of one drill. The keys of {@link #toMap()} must stay stable.
 *
 * @param skipped why the drill did not run, or null if it ran.
 * @param checks the number of checks made.
 * @param measured measurements by name; each name includes its unit.
 * @param violations the violated guarantees, each with what was observed.
 */
public record DrillReport(
        String name,
        String skipped,
        long seed,
        long seconds,
        int checks,
        Map<String, Object> measured,
        List<String> violations) {
    static DrillReport skipped(final String name, final String reason, final long seed) {
        return new DrillReport(name, reason, seed, 0, 0, Map.of(), List.of());
    }

    public DrillReport {
        measured = Collections.unmodifiableMap(new LinkedHashMap<>(measured));
        violations = List.copyOf(violations);
    }

    public boolean isSkipped() {
        return skipped != null;
    }

    public boolean passed() {
        return !isSkipped() && violations.isEmpty();
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", name);
        map.put("passed", passed());
        map.putAll(Drafts.values(this));
        return map;
    }
}
