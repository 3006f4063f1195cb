package io.berth.proof.latency;

import io.berth.bench.latency.Subject;
import io.berth.bench.latency.SubjectContext;
import io.berth.bench.latency.SubjectProvider;
import io.berth.errors.UserError;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Function;

/** The systems that {@code berth bench} can measure: built in, or found on the class path. */
public final class Subjects {
    private final Map<String, SubjectProvider> byName = new LinkedHashMap<>();

    public Subjects() {
        add(new Own("udp", UdpSubject::new));
        add(new Own("echo", ClusterSubject::echo));
        add(new Own("decision", ClusterSubject::decision));
        add(new Own("invoke", InvokeSubject::invoke));
        add(new Own("booked", InvokeSubject::booked));
        ServiceLoader.load(SubjectProvider.class).forEach(this::add);
    }

    private void add(final SubjectProvider provider) {
        byName.put(provider.name(), provider);
    }

    public Map<String, SubjectProvider> byName() {
        return Map.copyOf(byName);
    }

    /** Returns all subjects in the order in which they are measured. */
    public List<SubjectProvider> all() {
        return List.copyOf(byName.values());
    }

    /**
     * Returns the subjects in a comma-separated list, or all if {@code only} is null.
     *
     * @throws UserError if a name is unknown.
     */
    public List<SubjectProvider> chosen(final String only) {
        if (only == null) {
            return all();
        }
        final List<String> names = Arrays.stream(only.split(",", -1)).map(String::strip).toList();
        for (final String name : names) {
            if (!byName.containsKey(name)) {
                throw new UserError(
                        ("--only: cannot measure '%s'; choose from %s (build with"
                                        + " -Pbenchmarks to add other systems)")
                                .formatted(name, String.join(", ", byName.keySet())));
            }
        }
        return all().stream().filter(provider -> names.contains(provider.name())).toList();
    }

    /** A built-in subject. */
    private record Own(String name, Function<SubjectContext, Subject> maker)
            implements SubjectProvider {
        @Override
        public Subject create(final SubjectContext context) {
            return maker.apply(context);
        }
    }
}
