package io.berth.requests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Sends the requests about secrets to any node that can serve them. Thread-safe. */
public final class SecretClient implements SecretSource {
    public static final String SEAL = "/secrets/seal";
    public static final String OPEN = "/secrets/open";
    public static final String CHECK = "/secrets/check";

    /** A node passes this request on to the same path of each worker. */
    public static final String ANNOUNCE = "/secrets/announce";

    /** How long a node waits for a worker to confirm an announcement. */
    public static final Duration WORKER_LIMIT = Duration.ofSeconds(10);

    /** The largest value in UTF-8, as in Secrets Manager. */
    public static final int MAX_VALUE_BYTES = 64 << 10;

    private static final int LIMIT_MS = 3_000;
    private static final int RETRIES = 6;
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private final AnyNode nodes;
    private final AtomicInteger checks = new AtomicInteger();

    /** The reason for each worker that has not confirmed an announcement. */
    public record Unconfirmed(Map<String, String> workers) {}

    public SecretClient(final AnyNode nodes) {
        this.nodes = nodes;
    }

    /** Returns the encrypted value, which is valid only under this tenant and name. */
    public byte[] seal(final String tenant, final String name, final String value)
            throws IOException {
        final String request = ControlChannel.request(SEAL, "tenant", tenant, "name", name);
        return ask(node -> send(node.requirePrivate(), request, value.getBytes(UTF_8), LIMIT_MS));
    }

    @Override
    public Opened open(final Open request) throws IOException {
        final byte[] body = ControlJson.write(request);
        return ask(node -> parse(send(node.requirePrivate(), OPEN, body, LIMIT_MS)));
    }

    private static Opened parse(final byte[] response) throws IOException {
        try {
            return ControlJson.read(response, Opened.class);
        } catch (final IOException malformed) {
            throw new IOException("its response is malformed"); // The cause could quote a value.
        }
    }

    @Override
    public List<Revision> check(final Check request) throws IOException {
        final byte[] body = ControlJson.write(request);
        // A node that is cut off from the others would report no change for ever, so they take
        // turns.
        final List<ControlChannel> turns =
                nodes.known().stream()
                        .sorted(Comparator.comparing(ControlChannel::address))
                        .toList();
        final ControlChannel any = turns.get(Math.floorMod(checks.getAndIncrement(), turns.size()));
        byte[] response;
        try {
            response = send(any, CHECK, body, LIMIT_MS);
        } catch (final IOException unavailable) {
            nodes.tryLast(any);
            response = ask(node -> send(node, CHECK, body, LIMIT_MS));
        }
        return List.of(ControlJson.read(response, Revision[].class));
    }

    /** Has all workers check their secrets against the state after this many entries. */
    public Map<String, String> announce(final String tenant, final long entries)
            throws IOException {
        final String request =
                ControlChannel.request(ANNOUNCE, "tenant", tenant, "entries", entries);
        final int limitMs = (int) WORKER_LIMIT.toMillis() + LIMIT_MS;
        return ControlJson.read(ask(node -> send(node, request, null, limitMs)), Unconfirmed.class)
                .workers();
    }

    private static byte[] send(
            final ControlChannel node, final String request, final byte[] body, final int limitMs)
            throws IOException {
        try (InputStream in = node.open(request, body, limitMs)) {
            return in.readNBytes(ControlJson.MAX_BYTES);
        }
    }

    /** Asks the nodes that lag again, because they may be the only ones with the master key. */
    private <T> T ask(final AnyNode.Request<T> request) throws IOException {
        final Map<String, IOException> failures = new TreeMap<>();
        for (int attempt = 0; ; attempt++) {
            final Optional<T> response = nodes.first(request, failures);
            if (response.isPresent()) {
                return response.get();
            }
            if (attempt == RETRIES
                    || !failures.values()
                            .removeIf(
                                    failure ->
                                            ControlException.is(failure, ControlException.BUSY))) {
                throw AnyNode.summary(failures);
            }
            LockSupport.parkNanos(FIRST_PAUSE_NS << attempt);
        }
    }
}
