package io.berth.ops.join;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.WritingCommand;
import io.berth.tls.LinkSettings;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth node master-key}. */
@Command(
        name = "master-key",
        description = {
            "Creates the master key for TLS and secrets, in a cluster that was set up by hand.",
            "Run it on one node's host. Then copy the key to the other nodes' hosts, and run it there too. It keeps an existing key, and writes ca.crt next to the settings. Before 'node init', it makes the new cluster require links."
        })
public final class MasterKeyCommand extends WritingCommand {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "/etc/berth/node.properties",
            description = "The node's settings file (default: ${DEFAULT-VALUE}).")
    private Path config;

    @Override
    public void run() {
        try {
            final Path directory = config.toAbsolutePath().getParent();
            final ProcessProperties settings =
                    Files.exists(config) ? ProcessProperties.load(config) : null;
            final Path file =
                    settings == null
                            ? directory.resolve(MasterKeyFile.NAME)
                            : settings.pathOrSibling(MasterKeyFile.KEY, MasterKeyFile.NAME);
            final boolean isNew = !Files.exists(file);
            Checks.check(
                    !isNew || !Files.exists(directory.resolve(HostFiles.AUTHORITY)),
                    "this host has a cluster's ca.crt, so that cluster has a master key: copy it to "
                            + file);
            final MasterKey key = isNew ? MasterKey.generate() : new MasterKeyFile(file).get();
            HostFiles.writeMasterKey(file, key, output);

            HostFiles.writeAuthority(
                    directory,
                    PemFile.format(key.trusted()),
                    settings == null ? LinkSettings.REQUIRED : TlsSettings.read(settings).links(),
                    output);
            out.printf(
                    "%s the master key with the ID %s. All nodes need the same one, and all hosts need %s%n%s%n",
                    isNew ? "Created" : "Kept",
                    key.id(),
                    directory.resolve(HostFiles.AUTHORITY),
                    HostFiles.adviceOn(file));
        } catch (final IOException | ConfigurationException ex) {
            throw new UserError(Errors.reason(ex), ex);
        }
    }
}
