package io.berth.ops.backups;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.catalog.TenantDocuments;
import io.berth.code.FileTrees;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.install.ServiceUser;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.output.TextTable;
import io.berth.registry.backup.BackupIndex;
import io.berth.registry.backup.BackupLocation;
import io.berth.registry.backup.BackupPlan;
import io.berth.registry.backup.BackupRepository;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that reads the store itself, and so needs no running cluster. */
abstract class StoredBackupsCommand extends ReportingCommand {
    @Mixin private ConnectOptions connection;

    @Option(
            names = "--from",
            paramLabel = "LOCATION",
            description =
                    "s3://BUCKET/PREFIX or a directory (default: where the cluster sends its backups).")
    private String from;

    @Mixin private LocationOptions options;

    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description =
                    "The cluster's master key (default: that of the node on this host, or of the local cluster).")
    private Path masterKey;

    abstract Map<String, ?> use(BackupRepository repository) throws IOException;

    @Override
    protected final boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected final void execute() {
        try (BackupRepository repository = open()) {
            writeJson(use(repository));
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        }
    }

    /** Returns whether the command decrypts a backup. */
    boolean decrypts() {
        return true;
    }

    private BackupRepository open() throws IOException {
        if (from != null) {
            final BackupLocation location = options.locationOf(from);
            return new BackupRepository(
                    location, options.loginFor(location), decrypts() ? master() : null);
        }
        Checks.check(!options.isGiven(), "--endpoint and --secrets need --from");
        final MasterKey master = master();
        try (AdminSession cluster = connection.connect()) {
            final TenantDocuments documents =
                    new TenantDocuments(cluster.catalog(output::warn).storage);
            return new BackupRepository(
                    BackupPlan.read(documents).orElseThrow(BackupsCommand::noPlan).location(),
                    BackupPlan.login(documents, master),
                    master);
        }
    }

    private MasterKey master() {
        final Optional<Path> ofLocal =
                masterKey == null
                                && connection.isLocal()
                                && LocalCluster.isIn(connection.directory())
                        ? LocalMasterKey.find(connection.localCluster())
                        : Optional.ofNullable(masterKey);
        return LocationOptions.masterKeyIn(
                ofLocal.orElse(ServiceUser.SETTINGS.resolve(MasterKeyFile.NAME)));
    }

    @Command(
            name = "list",
            description =
                    "Lists the backups in the store, oldest first, with the ID of the master key that each needs.")
    static final class ListAll extends StoredBackupsCommand {
        @Override
        boolean decrypts() {
            return false;
        }

        @Override
        Map<String, ?> use(final BackupRepository repository) throws IOException {
            final List<String> names = repository.names();
            if (names.isEmpty()) {
                output.tell("There is no backup at this location.");
            }
            TextTable.of(names)
                    .column("NAME", name -> name)
                    .column("MASTER KEY", BackupRepository::keyIdOf)
                    .print(out);
            return Map.of(
                    "backups",
                    names.stream()
                            .map(
                                    name ->
                                            Map.of(
                                                    "name",
                                                    name,
                                                    "masterKey",
                                                    BackupRepository.keyIdOf(name)))
                            .toList());
        }
    }

    @Command(
            name = "verify",
            description = {
                "Reads and decrypts a whole backup, and checks that a cluster could start from it.",
                "Exits with 1 and names the object if one is missing, truncated or altered."
            })
    static final class Verify extends StoredBackupsCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                description = "Name of the backup (default: the newest).")
        private String given;

        @Option(
                names = "--to",
                paramLabel = "DIR",
                description =
                        "Keep it unencrypted in this new directory, for 'berth cluster restore'.")
        private Path target;

        @Override
        Map<String, ?> use(final BackupRepository repository) throws IOException {
            Checks.check(
                    target == null
                            || !Files.exists(target)
                            || Files.isDirectory(target) && FileTrees.list(target).isEmpty(),
                    target + " is not an empty directory");
            final String name = repository.find(given);
            final BackupIndex index = repository.read(name);
            final Path directory =
                    target == null ? Files.createTempDirectory("berth-backup") : target;
            try {
                repository.extract(name, directory, target != null);
            } catch (final FileSystemException local) {
                throw new IOException(
                        "cannot write to " + directory + ": " + FileTrees.reason(local), local);
            } finally {
                if (target == null) {
                    FileTrees.delete(directory);
                }
            }
            out.printf(
                    "The backup %s is intact, with %s files and %s MiB.%n",
                    name, index.files().size(), Math.max(1, index.bytes() >> 20));
            return Map.of("name", name, "bytes", index.bytes(), "verified", true);
        }
    }
}
