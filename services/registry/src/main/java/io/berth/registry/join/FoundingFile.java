package io.berth.registry.join;

import io.berth.control.ControlJson;
import io.berth.json.Json;
import io.berth.registry.join.JoinMessages.Founding;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The tokens and hosts of a cluster that has never had a leader, in the directory of its first
 * node.
 */
final class FoundingFile {
    private final Path file;

    FoundingFile(final Path nodeDir) {
        file = nodeDir.resolve("founding.json");
    }

    boolean exists() {
        return Files.exists(file);
    }

    Founding read() throws IOException {
        return exists()
                ? ControlJson.read(Files.readAllBytes(file), Founding.class)
                : new Founding(JoinMessages.DEFAULT_DOMAIN, false, List.of(), List.of());
    }

    TokenLedger tokens() throws IOException {
        final TokenLedger ledger = new TokenLedger(Json.object(), Instant.now());
        for (final StoredToken token : read().tokens()) {
            ledger.add(token);
        }
        return ledger;
    }

    /**
     * Returns the hosts with this one, and without the nodes that it or a corrected {@code --hosts}
     * has displaced.
     */
    List<Applicant> hostsWith(final Applicant host, final List<String> nodeHosts)
            throws IOException {
        final List<Applicant> hosts = new ArrayList<>(read().hosts());
        hosts.removeIf(
                known ->
                        known.equals(host)
                                || known.has(HostRole.NODE)
                                        && (!nodeHosts.contains(known.address())
                                                || host.has(HostRole.NODE)
                                                        && known.address().equals(host.address())));
        hosts.add(host);
        return hosts;
    }

    void write(final Founding founding) throws IOException {
        DurableFiles.write(file, Json.bytes(founding));
    }

    void delete() throws IOException {
        DurableFiles.delete(file);
    }
}
