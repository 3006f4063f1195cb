package io.berth.node.control;

import io.berth.code.CodeClient;
import io.berth.code.CodeKey;
import io.berth.code.CodeQuota;
import io.berth.code.CodeStore;
import io.berth.code.StoredDocument;
import io.berth.control.ControlException;
import io.berth.control.ControlGate;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.KeyRole;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/**
 * Serves a node's code store to {@link CodeClient}. Owners may read and write their tenants' code,
 * workers may read all code, and callers have no access.
 */
final class CodeRoutes {
    private final NodeConfiguration configuration;
    private final CodeStore store;
    private final Quotas quotas;

    /** Limits the number of upload pieces held in memory. */
    private final Semaphore pieces = new Semaphore(16, true);

    /** Looks up a tenant's code quota in MB; 0 means no quota. */
    interface Quotas {
        long of(String tenant) throws IOException;
    }

    CodeRoutes(final NodeConfiguration configuration, final CodeStore store, final Quotas quotas) {
        this.quotas = quotas;
        this.configuration = configuration;
        this.store = store;
    }

    void addTo(final ControlServer control) {
        control.route(CodeClient.NODES, this::nodes);
        control.route(CodeClient.OFFER, this::offer);
        control.route(CodeClient.PIECE, this::piece);
        control.route(CodeClient.HOLD, this::hold);
        control.route(CodeClient.GET, this::get);
    }

    private void nodes(final ControlRequest request) throws IOException {
        request.answer(
                new Fields()
                        .with("node", configuration.nodeId())
                        .with("ingress", configuration.ingress()));
    }

    private void offer(final ControlRequest request) throws IOException {
        final CodeKey key = key(request);
        request.requireOwner(key.tenant());
        final long length = request.number("length");
        final boolean isDocument =
                length <= StoredDocument.MAX_BYTES && "1".equals(request.parameter("document"));
        final CodeQuota quota = new CodeQuota(quotas.of(key.tenant()), isDocument);
        request.answer(new Fields().with("upload", store.offer(key, length, quota)));
    }

    private void piece(final ControlRequest request) throws IOException {
        final CodeKey key = key(request);
        request.requireOwner(key.tenant());
        pieces.acquireUninterruptibly();
        try {
            // The store compares the whole file with the digest that the request names.
            final byte[] piece = request.unverifiedBody().readNBytes(ControlGate.MAX_BODY_BYTES);
            final boolean isStored =
                    store.write(key, request.number("upload"), request.number("offset"), piece);
            request.answer(new Fields().with("stored", isStored ? 1 : 0));
        } finally {
            pieces.release();
        }
    }

    private void hold(final ControlRequest request) throws IOException {
        final CodeKey key = key(request);
        request.requireOwner(key.tenant());
        if (!store.hold(key)) {
            // The client retries for some seconds, since the last parts may still be on their way.
            throw new ControlException(
                    ControlException.BUSY,
                    "it lacks parts of the image: try again, and raise berth.code.max.size or the tenant's code quota if the image does not fit");
        }
        request.answer(new Fields().with("stored", 1));
    }

    private void get(final ControlRequest request) throws IOException {
        final CodeKey key = key(request);
        if (request.grant() == null || request.grant().role() != KeyRole.WORKER) {
            request.requireOwner(key.tenant());
        }
        if (!store.has(key)) {
            throw new ControlException(ControlException.NOT_FOUND, "it is not there");
        }
        store.read(key, request.stream());
    }

    private static CodeKey key(final ControlRequest request) {
        return new CodeKey(request.parameter("tenant"), request.parameter("digest"));
    }
}
