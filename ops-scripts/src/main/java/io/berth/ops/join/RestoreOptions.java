package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.MasterKey;
import io.berth.code.FileTrees;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.node.member.Membership;
import io.berth.node.storage.BackupManifest;
import io.berth.ops.backups.LocationOptions;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.cluster.BackupKey;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.EventRestore;
import io.berth.ops.cluster.NodeHost;
import io.berth.ops.cluster.RevokeOption;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.install.MemberSettings;
import io.berth.ops.local.NodeFiles;
import io.berth.ops.setup.SetUpCommand;
import io.berth.registry.backup.BackupIndex;
import io.berth.registry.backup.BackupLocation;
import io.berth.registry.backup.BackupRepository;
import io.berth.registry.join.JoinMessages;
import io.berth.registry.join.Restoration;
import io.berth.registry.restore.KeyCheck;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import io.berth.tls.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options with which {@code berth init} starts a cluster from a backup, and the steps on each
 * host.
 */
final class RestoreOptions {
    /**
     * Describes the backup from which the node has started, so that the command can be repeated.
     */
    private static final String RESTORED = "restored-from";

    @Option(
            names = "--from",
            paramLabel = "LOCATION",
            description =
                    "Restore a cluster on empty hosts: the location of 'berth backups enable', or a directory of 'berth cluster backup'.")
    private String from;

    @Option(
            names = "--backup",
            paramLabel = "NAME",
            description = "With --from: the backup to restore (default: the newest).")
    private String given;

    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description = "With --from: your copy of the cluster's master key.")
    private Path masterKey;

    @Option(
            names = "--keep-events-paused",
            description =
                    "Keep the restored events, schedules and mappings paused, which is the default.")
    private boolean keepsEventsPaused;

    @Mixin private RevokeOption revoke;

    @Mixin private LocationOptions options;

    private BackupLocation location;
    private MasterKey master;

    /** Null for a directory that is not encrypted. */
    private String name;

    private BackupIndex.Origin origin;

    /** What a repeated command must know of the restore. {@code origin} has at most one item. */
    record Done(String id, String source, List<BackupIndex.Origin> origin) {}

    /** Returns whether this command is about to restore a backup. */
    boolean isPending() {
        return from != null && !isDone();
    }

    /** Returns the key with which to restore, or nothing for a new cluster. It changes no file. */
    Optional<MasterKey> masterKey() throws IOException {
        if (from == null) {
            Checks.check(
                    given == null
                            && masterKey == null
                            && !keepsEventsPaused
                            && !options.isGiven()
                            && revoke.names().isEmpty(),
                    "--backup, --master-key, --endpoint, --secrets, --revoke-keys and --keep-events-paused need --from");
            Checks.check(
                    !isInterrupted(),
                    "a restore was interrupted on this host: repeat 'berth init' with --from");
            return Optional.empty();
        }
        location = options.locationOf(from);
        Checks.check(
                isDone() || isInterrupted() || !Membership.hasData(HostFiles.nodeDirectory()),
                "this host already has a cluster's data: restore on empty hosts, or use 'berth cluster restore'");
        Checks.check(
                isDone() || !revoke.names().isEmpty(),
                "a new host cannot know which keys were revoked after the backup: "
                        + KeyCheck.ADVICE);
        master = LocationOptions.masterKeyIn(masterKey == null ? HostFiles.masterKey() : masterKey);
        return Optional.of(master);
    }

    private static boolean isDone() {
        return Files.exists(HostFiles.nodeDirectory().resolve(RESTORED));
    }

    static boolean isInterrupted() {
        return !isDone() && Files.exists(new Restoration(HostFiles.nodeDirectory()).directory());
    }

    /** Finds the backup before the host is changed, and returns what it says about its cluster. */
    Optional<BackupIndex.Origin> origin(final Output output) throws IOException {
        if (from == null) {
            return Optional.empty();
        }
        if (isDone()) {
            output.warn("this host keeps what it has restored from " + done().source);
            return done().origin.stream().findFirst();
        }
        if (!location.needsLogin() && BackupManifest.isIn(Path.of(location.to()))) {
            Checks.check(given == null, "--from names one backup already: omit --backup");
            ClusterBackup.verify(Path.of(location.to()), line -> {});
            requireStoreFor(Path.of(location.to()));

            return Optional.empty();
        }
        Checks.check(
                !location.to().matches(".*/backups/\\d{8}T\\d{6}Z-\\w+"),
                "--from takes the location of 'berth backups enable', and the name of one backup goes into --backup");
        try (BackupRepository repository = repository()) {
            name = repository.find(given);
            origin = repository.read(name).origin();
            if (!origin.authority().equals(Trust.fingerprintOf(master.authority()))) {
                output.warn(
                        "this copy of the master key has another CA than the cluster had at the backup; if it is an earlier one, run 'berth cluster rotate-ca' after the restore");
            }
            return Optional.of(origin);
        }
    }

    private BackupRepository repository() {
        return new BackupRepository(location, options.loginFor(location), master);
    }

    /** Gives the first host's node and member the backup, which stays there for the other hosts. */
    void restore(final Output output) throws IOException {
        if (!isPending()) {
            return;
        }
        final Restoration restoration = new Restoration(HostFiles.nodeDirectory());
        FileTrees.delete(restoration.directory());
        PrivateFiles.createDirectory(restoration.directory());
        if (name == null) {
            NodeFiles.copyBackup(Path.of(location.to()), restoration.backup());
            BackupKey.problem(restoration.backup(), List.of(HostFiles.masterKey()))
                    .ifPresent(output::warn);
        } else {
            try (BackupRepository repository = repository()) {
                repository.extract(name, restoration.backup(), true);
            }
        }

        // The ID tells the other hosts which keys to revoke. No name contains a space.
        final String id = UUID.randomUUID() + " " + String.join(" ", revoke.names());
        restoration.begin(id);
        install(restoration, id, output);
        try (Stream<Path> files = Files.walk(restoration.directory())) {
            // The service gets the outermost directory last, so that it cannot redirect root.
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                SetUpCommand.serviceUser(output).give(file);
            }
        }
        markDone(
                new Done(
                        id,
                        Objects.toString(name, location.to()),
                        Stream.ofNullable(origin).toList()));
        output.out()
                .printf(
                        "Restored the backup %s. When the cluster starts, it revokes the old hosts' keys.%n",
                        Objects.toString(name, location.to()));
        if (BackupManifest.isIn(restoration.backup().resolve("events"))) {
            output.out()
                    .println(
                            "Events, schedules and mappings stay paused, because events that ended after the backup would run again: check 'berth events list', then run 'berth events resume --all'.");
        }
        output.out()
                .println(
                        "It sends no backups until you run 'berth backups take', in case this is a rehearsal.");
        if (name != null && !BackupRepository.keyIdOf(name).equals(master.id())) {
            output.warn(
                    "the backup's values are encrypted under the previous master key: run 'berth cluster rotate-master-key' when the cluster is ready");
        }
    }

    /**
     * Throws if a joining host has other data than those of the restore that it is to take part in.
     */
    static void requireNoOtherData(final String id) throws IOException {
        Checks.check(
                id.isEmpty()
                        || isInterrupted()
                        || !Membership.hasData(HostFiles.nodeDirectory())
                        || isDone() && done().id.equals(id),
                "the first host is restoring a backup, but this one has other data: stop its services, and move /etc/berth and /var/lib/berth away");
    }

    /**
     * Gives a joining host the backup of a restore, or for an empty ID removes what an interrupted
     * attempt has left.
     */
    static void fetch(
            final String id,
            final ControlChannel first,
            final MasterKey master,
            final Output output)
            throws IOException {
        final Path nodeDir = HostFiles.nodeDirectory();
        final Restoration restoration = new Restoration(nodeDir);
        if (id.isEmpty() && isInterrupted()) {
            // The node has never run, and gets its state from the leader instead.
            NodeFiles.discardRestore(nodeDir);
            if (Files.exists(HostService.EVENTS.file())) {
                NodeFiles.discardRestore(MemberSettings.load(HostService.EVENTS.file()).nodeDir());
            }
        } else if (!id.isEmpty() && (isInterrupted() || !Membership.hasData(nodeDir))) {
            try (InputStream in =
                    first.open(
                            JoinMessages.BACKUP,
                            master.seal(JoinMessages.BACKUP, "").getBytes(UTF_8),
                            HostCommand.RESPONSE_MS)) {
                restoration.receive(in);
            }
            install(restoration, id, output);
            markDone(new Done(id, "the host at " + first.address(), List.of()));
            output.out().println("Restored the backup of the first host.");
        }
        if (!restoration.hasOldKeys()) {
            FileTrees.delete(restoration.directory());
        }
    }

    private static void requireStoreFor(final Path backup) {
        if (Files.exists(backup.resolve("events"))) {
            EventStoreTools.require("restoring the events and schedules in this backup");
        }
    }

    private static void install(
            final Restoration restoration, final String id, final Output output) {
        requireStoreFor(restoration.backup());
        new NodeHost(
                        HostService.NODE.file(),
                        line -> {
                            if (line.startsWith("warning")) {
                                output.tell(line);
                            }
                        })
                .restore(
                        restoration.backup(),
                        EventRestore.Choice.NONE,
                        Stream.of(id.split(" ")).skip(1).toList());
    }

    private static void markDone(final Done done) throws IOException {
        DurableFiles.write(HostFiles.nodeDirectory().resolve(RESTORED), ControlJson.write(done));
    }

    private static Done done() throws IOException {
        return ControlJson.read(
                Files.readAllBytes(HostFiles.nodeDirectory().resolve(RESTORED)), Done.class);
    }
}
