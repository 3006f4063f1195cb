package io.berth.proof.harness;

import io.berth.authority.MasterKeyFile;
import io.berth.client.transport.LinkChoice;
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
import java.util.Optional;
import java.util.stream.Stream;

/** Gives a local cluster the TLS and the links of an installed one. */
public final class LocalLinks {
    private LocalLinks() {}

    /**
     * Requires both in every process from its next start, and in this one. Returns the CA's file.
     */
    public static Path require(final LocalCluster cluster) {
        return require(cluster, true);
    }

    /** Like {@link #require}, but keeps UDP, for a comparison in which only the links differ. */
    public static Path requireOnlyTls(final LocalCluster cluster) {
        return require(cluster, false);
    }

    /** Returns the CA's file if this process must use links with the cluster. */
    static Optional<Path> authorityOf(final LocalCluster cluster) {
        final LinkChoice choice = LinkChoice.of(cluster.ingress());
        return choice.settings().isRequired() ? choice.tls().authorityFile() : Optional.empty();
    }

    private static Path require(final LocalCluster cluster, final boolean hasLinks) {
        LocalMasterKey.ensure(cluster);
        final Path authority = cluster.directory().resolve(TlsSettings.CA_FILE);
        try {
            Files.writeString(
                    authority,
                    ClusterTls.textOf(
                            new MasterKeyFile(LocalMasterKey.find(cluster).orElseThrow())
                                    .get()
                                    .authority(),
                            hasLinks));
            for (final LocalProcess process : cluster.processes().toList()) {
                set(process, TlsSettings.CA, authority.toString());
                set(process, TlsSettings.KEY, "required");
                set(process, LinkSettings.KEY, hasLinks ? "required" : "off");
            }
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
        ClusterTls.use(
                cluster.ingress(),
                new TlsSettings(
                        TlsSettings.Mode.REQUIRED, authority, hasLinks ? null : LinkSettings.OFF));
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
