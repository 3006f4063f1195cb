package io.berth.proof.harness;

import io.berth.authority.MasterKeyFile;
import io.berth.config.SettingsFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.local.LocalProcess;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Gives a local cluster the TLS and the links of an installed one. */
public final class LocalLinks {
    private LocalLinks() {}

    /**
     * Requires both in every process from its next start, and in this one. Returns the CA's file.
     */
    public static Path require(final LocalCluster cluster) {
        LocalMasterKey.ensure(cluster);
        final Path authority = cluster.directory().resolve(TlsSettings.CA_FILE);
        try {
            Files.writeString(
                    authority,
                    ClusterTls.textOf(
                            new MasterKeyFile(LocalMasterKey.find(cluster).orElseThrow())
                                    .get()
                                    .authority(),
                            true));
            for (final LocalProcess process : cluster.processes().toList()) {
                set(process, TlsSettings.CA, authority.toString());
                set(process, TlsSettings.KEY, "required");
                set(process, LinkSettings.KEY, "required");
            }
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
        ClusterTls.use(cluster.ingress(), new TlsSettings(TlsSettings.Mode.REQUIRED, authority));
        return authority;
    }

    /** Changes a setting of each service in the process. Null removes it. */
    public static void set(final LocalProcess process, final String key, final String value)
            throws IOException {
        for (final Path file :
                Stream.of("node", "events", "worker", "front-end")
                        .map(kind -> process.directory().resolve(kind + ".properties"))
                        .filter(Files::exists)
                        .toList()) {
            SettingsFile.set(file, key, value);
        }
    }
}
