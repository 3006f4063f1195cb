package io.berth.config;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The addresses that a cluster has last announced for its nodes. All clients in a process that were
 * given the same list share one instance, so what one learns over UDP or TCP serves the others.
 * Thread-safe.
 */
public final class KnownNodes {
    private static final Map<String, KnownNodes> BY_LIST = new ConcurrentHashMap<>();

    private final String configured;
    private volatile String current;
    private volatile List<String> addresses;
    private volatile Runnable listener = () -> {};

    private KnownNodes(final String configured) {
        this.configured = configured;
        current = configured;
        addresses = IngressEndpoints.addresses(configured);
    }

    /** Throws {@link IllegalArgumentException} if the list is malformed. */
    public static KnownNodes of(final String ingress) {
        return BY_LIST.computeIfAbsent(IngressEndpoints.parse(ingress), KnownNodes::new);
    }

    public String configured() {
        return configured;
    }

    /** Returns the announced list, or else the configured one, as {@code 0=host:port,…}. */
    public String current() {
        return current;
    }

    /**
     * Returns each {@code host:port} that is worth a request. The object stays the same until the
     * list changes.
     */
    public List<String> addresses() {
        return addresses;
    }

    /** Takes a complete list that a node has announced. A malformed one is ignored. */
    public synchronized void learn(final String announced) {
        if (current.equals(announced)) {
            return;
        }
        final Set<String> all;
        try {
            all = new LinkedHashSet<>(IngressEndpoints.addresses(announced));
        } catch (final IllegalArgumentException malformed) {
            return;
        }
        // A name may follow its node, and a cluster that has shrunk may grow again.
        final List<String> given = IngressEndpoints.addresses(configured);
        final boolean hasShrunk = all.size() < given.size();
        given.stream()
                .filter(address -> hasShrunk || !IngressEndpoints.areLiterals(address))
                .forEach(all::add);
        current = IngressEndpoints.parse(announced);
        addresses = List.copyOf(all);
        listener.run();
    }

    /** Sets the one task that runs after each change. It must not block. */
    public void onChange(final Runnable task) {
        listener = task;
    }
}
