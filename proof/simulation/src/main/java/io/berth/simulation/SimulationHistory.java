package io.berth.simulation;

import io.berth.simulation.workload.Mix;
import io.berth.wire.Drafts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A reproducible failure: the settings and actions of a run, and the violation that they cause.
 *
 * @param reason the description of the violation.
 * @param kind identifies the failed check.
 * @param entries number of entries applied before the failure.
 * @param rollingDigest the state machine's digest at the failure.
 */
public record SimulationHistory(
        SimulationSettings settings, String reason, String kind, long entries, long rollingDigest) {
    /** Returns a history limited to the actions and the time that led to the failure. */
    public static SimulationHistory of(final SimulationFailure failure) {
        return new SimulationHistory(
                failure.settings()
                        .withActs(ActSelection.of(failure.acts()))
                        .withActiveNs(failure.activeNs()),
                failure.reason(),
                failure.kind(),
                failure.entries(),
                failure.rollingDigest());
    }

    /** Returns the number of actions. */
    public int size() {
        return settings.acts().byStream().values().stream().mapToInt(List::size).sum();
    }

    /** Returns whether the failure has exactly the recorded reason, entry count and digest. */
    public boolean isSame(final SimulationFailure failure) {
        return failure.reason().equals(reason)
                && failure.entries() == entries
                && failure.rollingDigest() == rollingDigest;
    }

    /** Returns the history as numbers, strings, booleans, lists and maps, for writing to a file. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("reason", reason);
        map.put("kind", kind);
        map.put("failsAtEntry", entries);
        map.put("rollingDigest", Long.toHexString(rollingDigest));
        map.putAll(Drafts.values(settings));
        map.remove("traceLines");
        map.put("mix", settings.mix().name());
        map.put("wire", true); // Older releases require this key.
        map.put("acts", settings.acts().byStream());
        return map;
    }

    /** Inverts {@link #toMap()}; throws IllegalArgumentException with a one-line reason. */
    public static SimulationHistory ofMap(final Map<String, ?> map) {
        final Fields fields = new Fields(map);
        final SimulationSettings settings =
                new SimulationSettings(
                        fields.number("seed", Long.MIN_VALUE, Long.MAX_VALUE),
                        (int) fields.number("entries", 1, Integer.MAX_VALUE),
                        fields.number("activeNs", 0, Long.MAX_VALUE),
                        (int) fields.number("clients", 1, 100),
                        (int) fields.number("workers", 1, 100),
                        fields.truth("faults"),
                        (int) fields.number("maxOpenCallsPerClient", 1, 10_000),
                        (int) fields.number("forgedMacPerMille", 0, 1_000),
                        fields.truth("copies"),
                        (int) fields.number("walkEvery", 1, Integer.MAX_VALUE),
                        0,
                        fields.mix(),
                        fields.truth("restores"),
                        fields.option("bookings"),
                        fields.option("sharing"),
                        fields.option("transfers"),
                        fields.option("versions"),
                        fields.option("cpus"),
                        fields.option("upgrade"),
                        fields.option("outages"),
                        fields.option("routing"),
                        ActSelection.ofStreams(fields.acts()));
        fields.truth("wire"); // Only validated: every run now encodes its messages.
        return new SimulationHistory(
                settings,
                fields.text("reason"),
                fields.text("kind"),
                fields.number("failsAtEntry", 0, Long.MAX_VALUE),
                fields.digest());
    }

    /** Reads and validates the fields of a history file. */
    private record Fields(Map<String, ?> map) {
        private Object value(final String name) {
            final Object value = map.get(name);
            if (value == null) {
                throw new IllegalArgumentException("not a history: " + name + " is missing");
            }
            return value;
        }

        private static IllegalArgumentException wrong(final String name, final Object value) {
            return new IllegalArgumentException(
                    "not a history: " + name + " can't be " + abbreviated(String.valueOf(value)));
        }

        private static String abbreviated(final String text) {
            return text.length() > 40 ? text.substring(0, 40) + "…" : text;
        }

        private long number(final String name, final long least, final long most) {
            final Object value = value(name);
            final boolean isWhole = value instanceof Integer || value instanceof Long;
            if (!isWhole
                    || ((Number) value).longValue() < least
                    || ((Number) value).longValue() > most) {
                throw wrong(name, value);
            }
            return ((Number) value).longValue();
        }

        /** Reads an optional flag, which older files lack. */
        private boolean option(final String name) {
            return map.containsKey(name) && truth(name);
        }

        private boolean truth(final String name) {
            if (value(name) instanceof Boolean truth) {
                return truth;
            }
            throw wrong(name, value(name));
        }

        private String text(final String name) {
            if (value(name) instanceof String text) {
                return text;
            }
            throw wrong(name, value(name));
        }

        private long digest() {
            try {
                return Long.parseUnsignedLong(text("rollingDigest"), 16);
            } catch (final NumberFormatException e) {
                throw wrong("rollingDigest", value("rollingDigest"));
            }
        }

        private Mix mix() {
            for (final Mix mix : Mix.values()) {
                if (mix.name().equals(text("mix"))) {
                    return mix;
                }
            }
            throw wrong("mix", value("mix"));
        }

        private Map<String, List<Long>> acts() {
            if (!(value("acts") instanceof Map<?, ?> streams)) {
                throw wrong("acts", value("acts"));
            }
            final Map<String, List<Long>> acts = new LinkedHashMap<>();
            streams.forEach((stream, ordinals) -> acts.put(stream.toString(), ordinals(ordinals)));
            return acts;
        }

        private static List<Long> ordinals(final Object value) {
            if (!(value instanceof List<?> list)) {
                throw wrong("acts", value);
            }
            final List<Long> ordinals = new ArrayList<>();
            for (final Object ordinal : list) {
                if (!(ordinal instanceof Integer || ordinal instanceof Long)) {
                    throw wrong("acts", ordinal);
                }
                ordinals.add(((Number) ordinal).longValue());
            }
            return ordinals;
        }
    }
}
