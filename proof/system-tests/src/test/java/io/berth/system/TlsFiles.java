package io.berth.system;

import io.berth.authority.MasterKeyFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.local.LocalProcess;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives the processes of a local cluster the files and settings of {@code
 * docs/operate/encryption.md}.
 */
final class TlsFiles {
    private TlsFiles() {}

    /**
     * Creates the master key, copies the CA to all but the event store's members, and returns its
     * file.
     */
    static Path distribute(final LocalCluster cluster) throws IOException {
        LocalMasterKey.ensure(cluster);
        final String ca =
                PemFile.format(
                        new MasterKeyFile(LocalMasterKey.find(cluster).orElseThrow())
                                .get()
                                .authority());
        for (final LocalProcess process : cluster.processes().toList()) {
            if (!cluster.eventMembers().contains(process)) {
                Files.writeString(process.directory().resolve(TlsSettings.CA_FILE), ca);
            }
        }
        return cluster.node(0).directory().resolve(TlsSettings.CA_FILE);
    }

    static void set(final LocalProcess process, final String key, final String value)
            throws IOException {
        final Path file =
                process.directory().resolve(process.name().replaceFirst("-\\d+$", ".properties"));
        final List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.removeIf(line -> line.startsWith(key + '='));
        lines.add(key + '=' + value);
        Files.write(file, lines);
    }
}
