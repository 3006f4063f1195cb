package io.berth.code;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.Fields;
import io.berth.storage.Sha256;
import io.berth.wire.Identity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Uploads code to a majority of nodes, and downloads it from any node. Thread-safe. Methods block
 * with timeouts, and throw a {@link ControlException} if the nodes reject the request.
 */
public final class CodeClient implements CodeSource {
    /** The path that returns the addresses of all nodes. */
    public static final String NODES = "/code/nodes";

    /** The path that starts an upload and returns its ID, or 0 if the node has the file. */
    public static final String OFFER = "/code/offer";

    /** The path for a piece of an upload. The last response is sent once the file is on disk. */
    public static final String PIECE = "/code/piece";

    /** The path that succeeds if the node has all parts of an image. */
    public static final String HOLD = "/code/hold";

    /** The path that downloads a file. */
    public static final String GET = "/code/get";

    private static final int SILENCE_MS = 3_000;
    private static final int ATTEMPTS = 5;
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final AnyNode nodes;

    /**
     * @param ingress the endpoints of some or all nodes, to which the client connects on demand.
     * @param key supplies an owner's, worker's or operator's key, or null if there is none.
     */
    public CodeClient(final String ingress, final Supplier<Identity> key) {
        nodes = new AnyNode(ingress, key);
        // A random order spreads the workers' downloads over the nodes.
        final List<ControlChannel> order = new ArrayList<>(nodes.known());
        Collections.shuffle(order);
        order.forEach(nodes::tryLast);
    }

    /** Stores a document and returns its digest. Nodes keep it while their state refers to it. */
    public String put(final String tenant, final byte[] document) throws IOException {
        return put(tenant, document, MajorityUpload.Kind.DOCUMENT);
    }

    private String put(final String tenant, final byte[] document, final MajorityUpload.Kind kind)
            throws IOException {
        if (document.length > StoredDocument.MAX_BYTES) {
            throw new BadCode(
                    "the settings of a function must be at most "
                            + StoredDocument.MAX_BYTES
                            + " bytes");
        }
        final CodeKey code = new CodeKey(tenant, Sha256.of(document));
        new MajorityUpload(
                        code,
                        document.length,
                        kind,
                        () -> new ByteArrayInputStream(document),
                        nodes)
                .run();
        return code.digest();
    }

    /** Stores a zip or a part of an image. Nodes keep it while a document refers to it. */
    public void put(final String tenant, final String digest, final Path file) throws IOException {
        new MajorityUpload(
                        new CodeKey(tenant, digest),
                        Files.size(file),
                        MajorityUpload.Kind.CODE,
                        () -> Files.newInputStream(file),
                        nodes)
                .run();
    }

    /**
     * Stores the description of an image, and checks that a majority still has all its layers.
     * Calling it again restarts the time for which nodes keep an image that nothing refers to.
     */
    public void putImage(final String tenant, final byte[] description) throws IOException {
        put(tenant, description, MajorityUpload.Kind.IMAGE);
    }

    @Override
    public byte[] get(final String tenant, final String digest) throws IOException {
        final CodeKey code = new CodeKey(tenant, digest);
        return fromAny(
                code,
                node -> {
                    final ByteArrayOutputStream out = new ByteArrayOutputStream();
                    copy(node, code, out, StoredDocument.MAX_BYTES);
                    return out.toByteArray();
                });
    }

    @Override
    public void download(final String tenant, final String digest, final Path file)
            throws IOException {
        final CodeKey code = new CodeKey(tenant, digest);
        fromAny(
                code,
                node -> {
                    try (OutputStream out = new LocalFile(file)) {
                        copy(node, code, out, CodeStore.MAX_FILE_BYTES);
                    }
                    return file;
                });
    }

    private static void copy(
            final ControlChannel node,
            final CodeKey code,
            final OutputStream out,
            final long mostBytes)
            throws IOException {
        try (InputStream in =
                node.open(
                        ControlChannel.request(
                                GET, "tenant", code.tenant(), "digest", code.digest()),
                        null,
                        SILENCE_MS)) {
            if (!Sha256.copy(in, out, mostBytes).equals(code.digest())) {
                throw new ControlException(ControlException.NOT_FOUND, "its copy is damaged");
            }
        }
    }

    private <T> T fromAny(final CodeKey code, final AnyNode.Request<T> request) throws IOException {
        final Map<String, IOException> failures = new TreeMap<>();
        for (int attempt = 0; ; attempt++) {
            final Optional<T> result = nodes.first(node -> send(request, node), failures);
            if (result.isPresent()) {
                return result.get();
            }
            if (failures.values().stream().noneMatch(CodeClient::mayPass) || !pause(attempt)) {
                throw failure("no node can provide " + code, failures);
            }
            failures.values().removeIf(CodeClient::mayPass);
        }
    }

    /** Sends the request. If the node has no intact copy, learns the other nodes' addresses. */
    private <T> T send(final AnyNode.Request<T> request, final ControlChannel node)
            throws IOException {
        try {
            return request.send(node);
        } catch (final ControlException failure) {
            if (failure.status() == ControlException.NOT_FOUND) {
                try {
                    learn(nodes, node.ask(NODES, null, SILENCE_MS));
                } catch (final IOException ignored) {
                    // The first failure is the one to report.
                }
            }
            throw failure;
        }
    }

    /** Adds the nodes that a response to {@link #NODES} names, and returns them. */
    static List<ControlChannel> learn(final AnyNode nodes, final Fields response)
            throws IOException {
        try {
            return nodes.learn(response.text("ingress"));
        } catch (final IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** Returns whether a failure is transient: the node is starting or has too many connections. */
    static boolean mayPass(final IOException failure) {
        return ControlException.is(failure, ControlException.BUSY)
                || failure.getClass() == SocketException.class;
    }

    /** Backs off before a retry, or returns false if no retries remain. */
    static boolean pause(final int attempt) {
        if (attempt == ATTEMPTS) {
            return false;
        }
        LockSupport.parkNanos(FIRST_PAUSE_NS << attempt);
        return true;
    }

    /** Merges the nodes' failures into one, keeping the HTTP status if all responses agree. */
    static IOException failure(final String what, final Map<String, IOException> byNode) {
        final Map<String, String> nodesByReason = new LinkedHashMap<>();
        final Set<Integer> statuses = new HashSet<>();
        byNode.forEach(
                (node, failure) -> {
                    nodesByReason.merge(
                            String.valueOf(failure.getMessage()), node, (a, b) -> a + ", " + b);
                    if (failure instanceof ControlException answer) {
                        statuses.add(answer.status());
                    }
                });
        final StringJoiner line = new StringJoiner("; ", what + ": ", "");
        nodesByReason.forEach((reason, nodes) -> line.add(reason + " (TCP " + nodes + ")"));
        return statuses.size() == 1
                ? new ControlException(statuses.iterator().next(), line.toString())
                : new IOException(line.toString());
    }
}
