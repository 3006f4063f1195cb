package io.berth.registry.restore;

import io.berth.control.ControlJson;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * What a restored node must revoke before it admits anybody. Applying it again changes nothing.
 *
 * @param revoked the {@link Credentials} of the backup that are no longer valid.
 * @param list the list of keys that the restore has replaced, as in {@link ValidKeys}, which also
 *     describes the other components.
 */
record Revocations(
        Set<String> revoked,
        String list,
        Map<String, Long> expiries,
        Map<String, String> revokedImports) {
    static Path fileIn(final Path nodeDir) {
        return nodeDir.resolve("revocations.json");
    }

    static Revocations in(final Path nodeDir) throws IOException {
        try {
            return ControlJson.read(Files.readAllBytes(fileIn(nodeDir)), Revocations.class);
        } catch (final IOException ex) {
            throw new IOException(
                    fileIn(nodeDir) + " is unreadable or damaged: restore the backup again", ex);
        }
    }

    void writeTo(final Path nodeDir) throws IOException {
        DurableFiles.write(fileIn(nodeDir), ControlJson.write(this));
    }
}
