package io.berth.registry.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.authority.MasterKey;
import io.berth.catalog.StoredSecret;
import io.berth.catalog.TenantDocuments;
import io.berth.catalog.TenantStorage;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** One pass that encrypts stored values again under the current master key. Single-threaded. */
public final class Resealing {
    private final MasterKey master;
    private final Set<String> done = new HashSet<>();
    private final Set<String> unreadable = new TreeSet<>();

    public Resealing(final MasterKey master) {
        this.master = master;
    }

    /**
     * Returns the value under the current key, or as it is if it cannot be decrypted.
     *
     * @param title names the value for an operator.
     */
    public String of(final String title, final String purpose, final String sealed) {
        if (master.isCurrent(sealed)) {
            return sealed;
        }
        try {
            final String next = master.seal(purpose, master.open(purpose, sealed));
            done.add(title);
            return next;
        } catch (final IOException unknownKey) {
            unreadable.add(title);
            return sealed;
        }
    }

    /**
     * Does the same for the file that an entry of a document names, and returns whether the entry
     * has changed.
     */
    public boolean ofFile(
            final String title,
            final String purpose,
            final TenantStorage storage,
            final String tenant,
            final ObjectNode entry)
            throws IOException {
        final String sealed =
                new String(storage.get(tenant, entry.path("archive").asText()), UTF_8);
        final String next = of(title, purpose, sealed);
        if (!next.equals(sealed)) {
            entry.put("archive", storage.put(tenant, next.getBytes(UTF_8)));
        }
        return !next.equals(sealed);
    }

    /**
     * Encrypts a tenant's secrets again. Their sandboxes keep running, because the identities stay.
     */
    public void ofSecrets(final TenantDocuments documents, final String tenant) throws IOException {
        documents.change(
                tenant,
                StoredSecret.SECTION,
                section -> {
                    boolean hasChanged = false;
                    for (final Map.Entry<String, StoredSecret> secret :
                            StoredSecret.allIn(section).entrySet()) {
                        final String name = secret.getKey();
                        final ObjectNode entry =
                                section.withObjectProperty(name)
                                        .put(StoredSecret.FIRST, secret.getValue().identity());
                        hasChanged |=
                                ofFile(
                                        "the secret " + name + " of tenant " + tenant,
                                        StoredSecret.purpose(tenant, name),
                                        documents.storage(),
                                        tenant,
                                        entry);
                    }
                    return hasChanged ? "encrypt-again:secrets" : null;
                });
    }

    public int count() {
        return done.size();
    }

    public List<String> unreadable() {
        return List.copyOf(unreadable);
    }
}
