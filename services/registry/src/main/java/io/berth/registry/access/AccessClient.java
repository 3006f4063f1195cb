package io.berth.registry.access;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.front.SharedKey;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** An operator's client of {@link AccessRoutes}. Blocking. */
public final class AccessClient {
    private static final int LIMIT_MS = 5_000;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final AnyNode nodes;

    /** {@code nodes} must include the leader. */
    public AccessClient(final AnyNode nodes) {
        this.nodes = nodes;
    }

    public List<SharedKey> seal(final List<SharedKey> keys) throws IOException {
        return convert(AccessRoutes.SEAL, keys);
    }

    public List<SharedKey> open(final List<SharedKey> keys) throws IOException {
        return convert(AccessRoutes.OPEN, keys);
    }

    private List<SharedKey> convert(final String path, final List<SharedKey> keys)
            throws IOException {
        final Map<String, IOException> failures = new LinkedHashMap<>();
        return nodes.first(
                        node -> {
                            if (!node.isPrivate()) {
                                throw new IOException(
                                        "access keys need TLS between the hosts: turn it on as docs/operate/encryption.md describes");
                            }
                            try (InputStream in =
                                    node.open(path, ControlJson.write(keys), LIMIT_MS)) {
                                return List.of(
                                        ControlJson.read(
                                                in.readNBytes(ControlJson.MAX_BYTES),
                                                SharedKey[].class));
                            }
                        },
                        failures)
                .orElseThrow(
                        () ->
                                failures.values().stream()
                                        .max(
                                                Comparator.comparing(
                                                        ControlException.class::isInstance))
                                        .orElseThrow());
    }

    /** Returns the front ends once they meet the condition, or as they are at the time limit. */
    public List<FrontEndState> await(
            final Duration limit, final Predicate<List<FrontEndState>> condition)
            throws IOException {
        return repeat(AccessRoutes.LIST, limit, condition);
    }

    /**
     * Like {@link #await}, but also orders one run of a front end to exit. {@code order} must be
     * new and not 0.
     */
    public List<FrontEndState> restart(
            final long run,
            final long order,
            final Duration limit,
            final Predicate<List<FrontEndState>> condition)
            throws IOException {
        return repeat(
                ControlChannel.request(AccessRoutes.RESTART, "run", run, "order", order),
                limit,
                condition);
    }

    private List<FrontEndState> repeat(
            final String request,
            final Duration limit,
            final Predicate<List<FrontEndState>> condition)
            throws IOException {
        final long deadlineNs = System.nanoTime() + limit.toNanos();
        while (true) {
            final boolean isLast =
                    System.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted();
            try {
                final List<FrontEndState> all =
                        List.of(
                                ControlJson.read(
                                        nodes.ask(request, null, LIMIT_MS), FrontEndState[].class));
                if (isLast || condition.test(all)) {
                    return all;
                }
            } catch (final IOException ex) {
                // Unlike a refusal, an election passes.
                if (isLast || ex instanceof ControlException) {
                    throw ex;
                }
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }
}
