package io.berth.catalog;

import io.berth.client.AdminClient;
import io.berth.client.AdminReply;
import io.berth.code.CodeClient;
import io.berth.control.ControlException;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.nio.file.Path;

/** Where a cluster keeps its tenants' files, and the digest of each tenant's document. */
public interface TenantStorage {

    /** Returns the {@link Qualifier#versionFloor} of the cluster, which is 0 until a restore. */
    default int versionFloor() {
        return 0;
    }

    /** Returns the digest of the tenant's document, or an empty string if it has none. */
    String digest(String tenant);

    /** Replaces the digest. Returns false if it is no longer {@code expected}. */
    boolean replace(String tenant, String expected, String digest, String note) throws IOException;

    byte[] get(String tenant, String digest) throws IOException;

    /** Stores a document and returns its digest. */
    String put(String tenant, byte[] document) throws IOException;

    /** Stores a zip. */
    void put(String tenant, String digest, Path file) throws IOException;

    /** Returns the storage of a running cluster. */
    static TenantStorage of(final CodeClient nodes, final Admin admin) {
        return new TenantStorage() {

            @Override
            public int versionFloor() {
                return admin.ask(AdminClient::featureLevel) < Qualifier.EPOCH_LEVEL
                        ? 0
                        : Qualifier.versionFloor(admin.ask(AdminClient::cellEpoch).cellEpoch());
            }

            @Override
            public String digest(final String tenant) {
                return admin.ask(client -> client.documents().read(tenant));
            }

            @Override
            public boolean replace(
                    final String tenant,
                    final String expected,
                    final String digest,
                    final String note)
                    throws IOException {
                final AdminReply reply =
                        admin.change(
                                client ->
                                        client.documents().replace(tenant, expected, digest, note));
                return switch (reply.reason()) {
                    case NONE -> true;
                    case ALREADY_EXISTS -> false;
                    case TOO_MANY_TENANTS ->
                            throw new ControlException(
                                    ControlException.FULL,
                                    "the cluster has no room for another tenant: use an existing one");
                    default ->
                            throw new IOException(
                                    "the cluster rejected the change: " + reply.reason());
                };
            }

            @Override
            public byte[] get(final String tenant, final String digest) throws IOException {
                return nodes.get(tenant, digest);
            }

            @Override
            public String put(final String tenant, final byte[] document) throws IOException {
                return nodes.put(tenant, document);
            }

            @Override
            public void put(final String tenant, final String digest, final Path file)
                    throws IOException {
                nodes.put(tenant, digest, file);
            }
        };
    }
}
