package io.berth.registry.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.TenantDocuments;
import io.berth.catalog.TenantStorage;
import io.berth.code.StoredDocument;
import io.berth.control.ControlJson;
import io.berth.control.front.SharedAccess;
import io.berth.control.front.SharedKey;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.registry.node.OwnNode;
import io.berth.registry.node.Resealing;
import io.berth.wire.NameText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads and changes the cluster's access keys and custom hosts. They are one file, which a section
 * of the cluster's document names. Each change returns the revision that includes it. Blocking, and
 * needs an operator's key.
 */
public final class AccessCatalog {
    public static final int FEATURE_LEVEL = 4;
    static final String SECTION = "access";
    private static final int MAX_NOTE = 200;

    private final TenantStorage storage;
    private final TenantDocuments documents;

    /** The keys, with sealed secrets, and the hosts. The revision counts their changes. */
    public record Stored(long revision, SharedAccess access) {}

    /** Returns a file of the cluster's tenant. */
    interface Source {
        byte[] get(String tenant, String digest) throws IOException;
    }

    public AccessCatalog(final TenantStorage storage) {
        this.storage = storage;
        documents = new TenantDocuments(storage);
    }

    public Stored read() throws IOException {
        return read(documents.read(NameText.CLUSTER_TENANT, SECTION), storage::get);
    }

    /** Returns the keys and hosts as this node knows them. */
    public static SharedAccess of(final OwnNode node) throws IOException {
        return read(node.section(SECTION), node::file).access;
    }

    static Stored read(final JsonNode section, final Source files) throws IOException {
        final String digest = section.path("archive").asText();
        return new Stored(
                section.path("revision").asLong(),
                digest.isEmpty()
                        ? SharedAccess.NONE
                        : ControlJson.read(
                                files.get(NameText.CLUSTER_TENANT, digest), SharedAccess.class));
    }

    /** Adds all of these sealed keys, or none if an ID is taken. */
    public long add(final List<SharedKey> sealed) throws IOException {
        return change(
                sealed.size() == 1
                        ? "add-access-key:" + sealed.get(0).id() + ':' + sealed.get(0).tenant()
                        : "add-access-keys:" + sealed.size(),
                draft -> {
                    for (final SharedKey key : sealed) {
                        if (draft.keys().contains(key)) {
                            continue;
                        }
                        if (draft.revoked().containsKey(key.id())
                                || find(draft, key.id()).isPresent()) {
                            throw new UserError(
                                    "the cluster already has or had an access key "
                                            + key.id()
                                            + ": choose another ID");
                        }
                        draft.keys().add(key);
                    }
                });
    }

    public long revoke(final String id) throws IOException {
        return change(
                "revoke-access-key:" + id,
                draft -> {
                    final SharedKey key =
                            find(draft, id)
                                    .orElseThrow(
                                            () ->
                                                    new Failure(
                                                            "the cluster has no such access key: see 'berth access-keys list', and delete a file's key from that file"));
                    draft.keys().remove(key);
                    if (key.imported()) {
                        draft.revoked().put(id, key.tenant());
                    }
                });
    }

    /**
     * Revokes the keys with matching IDs.
     *
     * @param imports the tenants of further revoked keys, which front ends' files may still have.
     */
    public void revokeAll(final Predicate<String> ids, final Map<String, String> imports)
            throws IOException {
        change(
                "revoke-restored-access-keys",
                draft -> {
                    draft.revoked().putAll(imports);
                    draft.keys().stream()
                            .filter(key -> key.imported() && ids.test(key.id()))
                            .forEach(key -> draft.revoked().put(key.id(), key.tenant()));
                    draft.keys()
                            .removeIf(key -> ids.test(key.id()) || imports.containsKey(key.id()));
                });
    }

    /** Encrypts the keys' secrets again. */
    public void reseal(final Resealing pass) throws IOException {
        change(
                "encrypt-again:access-keys",
                draft ->
                        draft.keys()
                                .replaceAll(
                                        key ->
                                                key.withSecret(
                                                        pass.of(
                                                                "the access key " + key,
                                                                AccessSecrets.purpose(key),
                                                                key.secret()))));
    }

    public static Optional<SharedKey> find(final SharedAccess access, final String id) {
        return access.keys().stream().filter(key -> key.id().equals(id)).findFirst();
    }

    /** Assigns a normalised host or wildcard, unless another tenant has it. */
    public long assign(final String host, final String tenant) throws IOException {
        return change(
                "assign-host:" + host + ':' + tenant,
                draft -> {
                    final String other = draft.hosts().put(host, tenant);
                    if (other != null && !other.equals(tenant)) {
                        throw new UserError(
                                host
                                        + " belongs to tenant "
                                        + other
                                        + ": first remove it with 'berth domains remove'");
                    }
                });
    }

    public long remove(final String host) throws IOException {
        return change(
                "remove-host:" + host,
                draft -> {
                    if (draft.hosts().remove(host) == null) {
                        throw new Failure(host + " is not assigned: see 'berth domains list'");
                    }
                });
    }

    private long change(final String note, final Consumer<SharedAccess> edit) throws IOException {
        final long[] revision = new long[1];
        documents.change(
                NameText.CLUSTER_TENANT,
                SECTION,
                section -> {
                    final Stored stored = read(section, storage::get);
                    final SharedAccess draft =
                            new SharedAccess(
                                    new ArrayList<>(stored.access.keys()),
                                    new TreeMap<>(stored.access.revoked()),
                                    new TreeMap<>(stored.access.hosts()));
                    edit.accept(draft);
                    revision[0] = stored.revision;
                    if (draft.equals(stored.access)) {
                        return null;
                    }
                    final byte[] file = ControlJson.write(draft);
                    if (file.length > StoredDocument.MAX_BYTES) {
                        throw new Failure(
                                "the access keys and hosts would exceed %d KiB: revoke keys that are expired or unused"
                                        .formatted(StoredDocument.MAX_BYTES >> 10));
                    }
                    section.put("revision", ++revision[0])
                            .put("archive", storage.put(NameText.CLUSTER_TENANT, file));
                    return note.substring(0, Math.min(note.length(), MAX_NOTE));
                });
        return revision[0];
    }
}
