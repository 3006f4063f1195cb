package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.code.BadCode;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.code.StoredDocument;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.placement.view.FunctionListing;
import io.berth.schemas.protocol.SandboxKind;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Serves one page of a tenant's functions to its owner without writing to the Raft log. The request
 * carries an entry count reported by the leader, and any node that has applied that many entries
 * responds. The page therefore includes every change acknowledged earlier.
 */
public final class FunctionsRoute implements ControlRoute {
    public static final String PATH = "/functions";

    private final ServiceWindow service;
    private final CodeStore store;

    /**
     * @param archiveBytes code sizes by manifest digest, if requested. Manifests that this node
     *     lacks are omitted.
     */
    record Answer(FunctionListing listing, Map<String, Long> archiveBytes) {}

    public FunctionsRoute(final ServiceWindow service, final CodeStore store) {
        this.service = service;
        this.store = store;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireOwner(tenant);
        final long entries = request.number("entries");
        final FunctionListing.Query query =
                new FunctionListing.Query(
                        tenant,
                        request.parameter("afterName"),
                        request.number("afterVersion"),
                        Boolean.parseBoolean(request.parameter("versions")),
                        request.number("limit"));
        final FunctionListing listing =
                service.look(
                                journal ->
                                        Optional.of(journal.directory())
                                                .filter(state -> state.entries() >= entries)
                                                .map(state -> state.functions(query)))
                        .orElseThrow(
                                () ->
                                        new ControlException(
                                                ControlException.BUSY,
                                                "this node is behind the leader"));
        final boolean withSizes = Boolean.parseBoolean(request.parameter("sizes"));
        request.answer(
                ControlJson.write(
                        new Answer(listing, withSizes ? sizes(tenant, listing) : Map.of())));
    }

    private Map<String, Long> sizes(final String tenant, final FunctionListing listing) {
        final Map<String, Long> sizes = new HashMap<>();
        for (final FunctionListing.Item item : listing.items()) {
            if (item.kind() == SandboxKind.PROCESS) {
                sizes.computeIfAbsent(item.code(), digest -> archiveBytes(tenant, digest));
            }
        }
        return sizes;
    }

    /** Returns null if this node has no intact manifest; the caller then asks the other nodes. */
    private Long archiveBytes(final String tenant, final String digest) {
        try {
            final byte[] bytes = store.readDocument(new CodeKey(tenant, digest));
            return Long.valueOf(StoredDocument.fields(bytes).get(StoredDocument.ARCHIVE_BYTES));
        } catch (final IOException | BadCode | NumberFormatException ex) {
            return null;
        }
    }
}
