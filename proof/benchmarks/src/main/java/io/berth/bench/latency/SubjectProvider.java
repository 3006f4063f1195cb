package io.berth.bench.latency;

import java.util.Optional;

/** Creates a {@link Subject}. {@link java.util.ServiceLoader} finds those in other modules. */
public interface SubjectProvider {
    String name();

    /** Returns why the subject can't run on this machine, or empty if it can. */
    default Optional<String> missing() {
        return Optional.empty();
    }

    /** Creates the subject without starting it. */
    Subject create(SubjectContext context);
}
