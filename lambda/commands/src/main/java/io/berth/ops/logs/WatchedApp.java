package io.berth.ops.logs;

import io.berth.errors.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The functions of an application, which deployments may change while its logs are followed. */
public final class WatchedApp {
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private final AppFunctions source;
    private final String name;
    private List<String> functions;
    private long readNs = System.nanoTime();

    public WatchedApp(final AppFunctions source, final String name, final List<String> functions) {
        this.source = source;
        this.name = name;
        this.functions = functions;
    }

    /** Returns the functions as they were a few seconds ago at most, or as last known. */
    public List<String> functions() {
        if (System.nanoTime() - readNs > INTERVAL.toNanos()) {
            try {
                functions = source.of(name).orElse(List.of());
            } catch (final IOException | Failure ignored) {
                // The logs of the known functions need no leader.
            }
            readNs = System.nanoTime();
        }
        return functions;
    }
}
