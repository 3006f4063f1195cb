package io.berth.node.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.catalog.StoredSecret;
import io.berth.control.ControlException;
import io.berth.manifest.SecretReference;
import io.berth.requests.SecretClient;
import io.berth.requests.SecretSource.Document;
import io.berth.requests.SecretSource.Opened;
import io.berth.requests.SecretSource.Revision;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Encrypts values, and puts them into variables. A failure that only a person can remove has the
 * status NOT_FOUND. No message shows a part of a value. Thread-safe.
 */
final class SecretVault {
    /**
     * With the manifest's 32 KiB, each variable stays below the 128 KiB that Linux passes to a
     * program.
     */
    private static final int MAX_FUNCTION_BYTES = 96 << 10;

    private final MasterKeyFile masterKey;
    private final Store store;

    /** Reads a file of the code store. */
    interface Store {
        byte[] get(String tenant, String digest) throws IOException;
    }

    SecretVault(final MasterKeyFile masterKey, final Store store) {
        this.masterKey = masterKey;
        this.store = store;
    }

    byte[] seal(final String tenant, final String name, final String value) throws IOException {
        if (value.indexOf(0) >= 0 || value.getBytes(UTF_8).length > SecretClient.MAX_VALUE_BYTES) {
            throw new IOException(
                    "a secret is text of at most " + SecretClient.MAX_VALUE_BYTES + " bytes");
        }
        return key().seal(StoredSecret.purpose(tenant, SecretReference.checkName(name)), value)
                .getBytes(UTF_8);
    }

    Revision revision(final Document document, final long entries) throws IOException {
        final Map<String, String> secrets = new HashMap<>();
        secretsIn(document).forEach((name, secret) -> secrets.put(name, secret.identity()));
        return new Revision(document, entries, secrets);
    }

    private Map<String, StoredSecret> secretsIn(final Document document) throws IOException {
        return document.digest().isEmpty()
                ? Map.of()
                : StoredSecret.allIn(store.get(document.tenant(), document.digest()));
    }

    /**
     * Replaces the references in the variables. The result's revision has only the secrets that
     * they use.
     */
    Opened open(final Document document, final long entries, final Map<String, String> variables)
            throws IOException {
        final Map<String, StoredSecret> secrets = secretsIn(document);
        final Map<SecretReference, String> parts = new HashMap<>();
        final Map<String, String> used = new HashMap<>();

        long bytes = 0;
        for (final String text : variables.values()) {
            for (final SecretReference reference : SecretReference.allIn(text)) {
                if (!parts.containsKey(reference)) {
                    parts.put(
                            reference,
                            partOf(document.tenant(), secrets.get(reference.name()), reference));
                    used.put(reference.name(), secrets.get(reference.name()).identity());
                }
                bytes += parts.get(reference).getBytes(UTF_8).length;
                if (bytes > MAX_FUNCTION_BYTES) {
                    throw unusable(
                            "the secrets of a function have at most "
                                    + (MAX_FUNCTION_BYTES >> 10)
                                    + " KiB in all: use fewer or shorter ones");
                }
            }
        }
        final Map<String, String> values = new HashMap<>(variables);
        values.replaceAll((name, text) -> SecretReference.replaceIn(text, parts::get));
        return new Opened(values, new Revision(document, entries, used));
    }

    private String partOf(
            final String tenant, final StoredSecret secret, final SecretReference reference)
            throws IOException {
        final String name = reference.name();
        if (secret == null) {
            throw unusable(StoredSecret.missing(tenant, name));
        }
        final String sealed = new String(store.get(tenant, secret.archive()), UTF_8);

        final String value;
        try {
            value = key().open(StoredSecret.purpose(tenant, name), sealed);
        } catch (final IOException ex) {
            throw unusable(
                    "the secret " + name + " cannot be decrypted, because " + ex.getMessage());
        }
        return reference
                .partOf(value)
                .orElseThrow(
                        () ->
                                unusable(
                                        "the secret %s is not a JSON object with a text or number under the key %s: set it again"
                                                .formatted(name, reference.key())));
    }

    private MasterKey key() throws ControlException {
        try {
            return masterKey.get();
        } catch (final IOException ex) {
            throw unusable(ex.getMessage());
        }
    }

    private static ControlException unusable(final String reason) {
        return new ControlException(ControlException.NOT_FOUND, reason);
    }
}
