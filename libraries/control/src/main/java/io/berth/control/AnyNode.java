package io.berth.control;

import io.berth.config.IngressEndpoints;
import io.berth.config.KnownNodes;
import io.berth.tls.ClusterTls;
import io.berth.tls.Trust;
import io.berth.wire.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;

/**
 * Sends a request to one node of a cluster after another until it succeeds. A node that fails moves
 * to the end of the order, so that other requests do not wait for it again. Thread-safe.
 */
public final class AnyNode {
    private final Supplier<Identity> key;
    private final ClusterTls tls;
    private final Map<String, ControlChannel> nodes = new LinkedHashMap<>();
    private final KnownNodes announced;
    private List<String> followed;

    /** Sends a request to one node and reads the response, which must not be null. */
    public interface Request<T> {
        T send(ControlChannel node) throws IOException;
    }

    /** Reads a response. If that fails, the next node is asked. */
    public interface Reader<T> {
        T read(InputStream response) throws IOException;
    }

    /**
     * @param key supplies the key that signs the requests, or null if there is none.
     */
    public AnyNode(final String ingress, final Supplier<Identity> key) {
        this(ingress, key, ClusterTls.of(IngressEndpoints.addresses(ingress)));
    }

    private AnyNode(final String ingress, final Supplier<Identity> key, final ClusterTls tls) {
        this.key = key;
        this.tls = tls;
        announced = KnownNodes.of(ingress);
        follow();
    }

    /** Returns a client of other servers of the same cluster, with the same key and CA. */
    public AnyNode at(final String endpoints) {
        return new AnyNode(endpoints, key, tls);
    }

    /** Adds the nodes of an ingress list that are not known yet, and returns all in that list. */
    public synchronized List<ControlChannel> learn(final String ingress) {
        follow();
        return IngressEndpoints.addresses(ingress).stream().map(this::channelTo).toList();
    }

    /** Call it only if TLS is on. */
    public Trust trust() throws IOException {
        return tls.trust();
    }

    /** Returns the key that signs the requests, or null. */
    Identity key() {
        return key.get();
    }

    /** Returns the addresses that the nodes have announced. */
    public KnownNodes announced() {
        return announced;
    }

    private ControlChannel channelTo(final String address) {
        tls.extendTo(List.of(address));
        return nodes.computeIfAbsent(
                address, at -> new ControlChannel(() -> at, key, tls, announced::learn));
    }

    /** Exchanges replaced hosts for their successors. */
    private void follow() {
        final List<String> addresses = announced.addresses();
        if (addresses != followed) {
            followed = addresses;
            nodes.keySet().retainAll(addresses);
            addresses.forEach(this::channelTo);
        }
    }

    /** Returns the known nodes in the order in which they are tried. */
    public synchronized List<ControlChannel> known() {
        follow();
        return List.copyOf(nodes.values());
    }

    /**
     * Returns the JSON response to a request, whose arguments are those of {@link
     * ControlChannel#open}.
     *
     * @throws ControlException if no node succeeded, and one refused the key or responded with 404.
     */
    public byte[] ask(final String request, final byte[] body, final int limitMs)
            throws IOException {
        return ask(request, body, limitMs, in -> in.readNBytes(ControlJson.MAX_BYTES));
    }

    /**
     * Like {@link #ask(String, byte[], int)}, for a request or response with a secret, which clear
     * text must not carry.
     */
    public byte[] askInPrivate(final String request, final byte[] body, final int limitMs)
            throws IOException {
        if (!known().stream().allMatch(ControlChannel::isPrivate)) {
            throw new IOException(
                    "this needs TLS between the hosts: turn it on as docs/operate/encryption.md describes");
        }
        return ask(request, body, limitMs);
    }

    /** Like {@link #ask(String, byte[], int)}, for a response of any format. */
    public <T> T ask(
            final String request, final byte[] body, final int limitMs, final Reader<T> reader)
            throws IOException {
        final Map<String, IOException> failures = new LinkedHashMap<>();
        final Request<T> send =
                node -> {
                    try (InputStream in = node.open(request, body, limitMs)) {
                        return reader.read(in);
                    }
                };
        return first(send, failures).orElseThrow(() -> summary(failures));
    }

    /**
     * Returns the first successful response. Even a refusal does not end the search, because that
     * node may lag.
     *
     * @param failures receives the failure of each node by address. Nodes in it are skipped.
     * @throws FileSystemException if a local file fails, which no other node can help with.
     */
    public <T> Optional<T> first(final Request<T> request, final Map<String, IOException> failures)
            throws FileSystemException {
        for (ControlChannel node = next(failures); node != null; node = next(failures)) {
            try {
                return Optional.of(request.send(node));
            } catch (final FileSystemException local) {
                throw local;
            } catch (final IOException failure) {
                failures.put(node.address(), failure);
                tryLast(node);
            }
        }
        return Optional.empty();
    }

    /** Moves a node to the end of the order. */
    public synchronized void tryLast(final ControlChannel node) {
        final ControlChannel known = nodes.remove(node.address());
        if (known != null) {
            nodes.put(node.address(), known);
        }
    }

    private synchronized ControlChannel next(final Map<String, IOException> failures) {
        follow();
        return nodes.values().stream()
                .filter(node -> !failures.containsKey(node.address()))
                .findFirst()
                .orElse(null);
    }

    /** Returns a refusal among the failures of {@link #first}, or else all their reasons. */
    public static IOException summary(final Map<String, IOException> failures) {
        final StringJoiner reasons = new StringJoiner("; ");
        IOException refusal = null;
        for (final Map.Entry<String, IOException> node : failures.entrySet()) {
            if (ControlException.is(node.getValue(), ControlException.REFUSED)
                    || ControlException.is(node.getValue(), ControlException.NOT_FOUND)) {
                refusal = node.getValue();
            }
            reasons.add(node.getKey() + ": " + node.getValue().getMessage());
        }
        return refusal == null ? new IOException(reasons.toString()) : refusal;
    }
}
