package io.berth.registry.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.aeron.AeronCounters;
import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.IngressEndpoints;
import io.berth.config.OpenJars;
import io.berth.control.AnyNode;
import io.berth.control.ControlJson;
import io.berth.control.EventStoreAddress;
import io.berth.errors.Errors;
import io.berth.node.control.ControlClient;
import io.berth.node.control.NodeControl;
import io.berth.node.storage.BackupManifest;
import io.berth.programs.Subprocess;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import io.berth.wire.Identity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends one backup. It has a JVM of its own at the lowest priority, so that neither encryption nor
 * a store that hangs takes a node's CPU time, heap or threads. It exits when its input ends.
 */
public final class BackupProcess {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(30);
    private static final Duration SNAPSHOT_LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(200);

    private BackupProcess() {}

    /** Starts a process. {@code spare} is a directory for the jars that an update has replaced. */
    static Process start(final BackupJob job, final Path spare) throws IOException {
        final List<String> command = new ArrayList<>();
        Subprocess.find("/usr/bin:/bin", "nice")
                .findFirst()
                .ifPresent(nice -> command.addAll(List.of(nice.toString(), "-n", "19")));
        command.addAll(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms32m",
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-Xlog:disable",
                        "-XX:+DisplayVMOutputToStderr"));
        // These name an operator's trust store or proxy.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("-D(javax\\.net\\.ssl|https?)\\..*"))
                .forEach(command::add);
        command.add(BackupProcess.class.getName());
        final ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS|AWS_.*"));
        builder.environment().put("CLASSPATH", OpenJars.classPath(spare));
        final Process process = builder.start();
        process.getOutputStream().write(ControlJson.write(job));
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return process;
    }

    /** Waits for the result of a process. */
    static BackupJob.Result resultOf(final Process process) throws IOException {
        try {
            final String line = process.inputReader(UTF_8).readLine();
            if (line == null) {
                throw new IOException(
                        "its process has ended without a result, and the leader's log may say why");
            }
            return ControlJson.read(line.getBytes(UTF_8), BackupJob.Result.class);
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(final String[] args) throws IOException {
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        final BackupJob job = ControlJson.read(in.readLine().getBytes(UTF_8), BackupJob.class);
        BackgroundThread.daemon(
                        "berth-backup-parent",
                        () -> Runtime.getRuntime().halt((int) in.lines().count()))
                .start();
        ClusterTls.useInProcess(new TlsSettings(job.tls(), Path.of(job.authority())));
        BackupJob.Result result;
        try {
            result = run(job);
        } catch (final IOException | RuntimeException failure) {
            result = BackupJob.Result.of(failure);
        }
        System.out.write(ControlJson.write(result));
        System.out.println();
        System.exit(0);
    }

    private static BackupJob.Result run(final BackupJob job) throws IOException {
        final MasterKey master = new MasterKeyFile(Path.of(job.masterKey())).get();
        try (BackupRepository repository =
                new BackupRepository(job.plan().location(), job.login(), master)) {
            if (job.state().isEmpty()) {
                repository.probe();
                return new BackupJob.Result("", 0, "");
            }
            final BackupUpload upload = new BackupUpload(repository);
            // The events come first, because sending code may take hours.
            if (!sendEvents(job, upload) && hadEvents(repository, job.plan().last())) {
                throw new IOException("no node says where the event store is: start its members");
            }
            BackupTree.copy(Path.of(job.state()), upload);
            final String name = upload.complete(Instant.ofEpochSecond(job.timeS()), job.origin());
            final int missing = BackupManifest.read(Path.of(job.state())).missingCode();
            if (missing > 0) {
                return new BackupJob.Result(
                        name,
                        upload.sentBytes(),
                        "it lacks "
                                + missing
                                + " code files that no node has, so older backups are kept: deploy those functions again");
            }
            final Set<String> keyIds = new HashSet<>(job.plan().keyIds());
            keyIds.add(master.id());
            try {
                repository.prune(name, job.plan().keep(), keyIds);
                return new BackupJob.Result(name, upload.sentBytes(), "");
            } catch (final IOException failure) {
                return new BackupJob.Result(
                        name,
                        upload.sentBytes(),
                        "older backups still take space: " + Errors.reason(failure));
            }
        }
    }

    /** A store cannot be removed, but a new node does not know it until its own member has run. */
    private static boolean hadEvents(final BackupRepository repository, final String last)
            throws IOException {
        return repository.names().contains(last)
                && repository.hasKeyFor(last)
                && repository.read(last).files().stream()
                        .anyMatch(file -> file.name().startsWith(BackupIndex.EVENTS));
    }

    /** Returns false if no node knows an event store. */
    private static boolean sendEvents(final BackupJob job, final BackupUpload upload)
            throws IOException {
        final Identity key = Identity.load(Path.of(job.nodeKey()));
        final Optional<EventStoreAddress> store =
                EventStoreAddress.ask(new AnyNode(job.ingress(), () -> key));
        if (store.isPresent()) {
            final List<ControlClient> members =
                    IngressEndpoints.addresses(store.get().ingress()).stream()
                            .map(address -> new ControlClient(address, key))
                            .toList();
            snapshotOf("the event store", members)
                    .backup((name, content) -> upload.put(BackupIndex.EVENTS + name, content));
        }
        return store.isPresent();
    }

    /** Has the leader among these take a snapshot, and returns it when that is complete. */
    static ControlClient snapshotOf(final String group, final List<ControlClient> members)
            throws IOException {
        final long startNs = System.nanoTime();
        String reason = "no leader accepts the request";
        while (System.nanoTime() - startNs < LEADER_LIMIT.toNanos()) {
            for (final ControlClient member : members) {
                try {
                    if (takesSnapshot(member)) {
                        return member;
                    }
                } catch (final IOException failure) {
                    reason = member.address() + ": " + Errors.reason(failure);
                }
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        throw new IOException(
                group + " takes no snapshot (" + reason + "): see 'berth cluster status'");
    }

    private static boolean takesSnapshot(final ControlClient member) throws IOException {
        final NodeControl.Disk disk = member.disk();
        if (disk.freeBytes() < disk.wantedBytes()) {
            throw new IOException("its disk is too full");
        }
        final long before = snapshotsOf(member);
        if (!member.requestSnapshot()) {
            return false;
        }
        final long startNs = System.nanoTime();
        while (snapshotsOf(member) <= before) {
            if (System.nanoTime() - startNs > SNAPSHOT_LIMIT.toNanos()) {
                throw new IOException("it does not finish it");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }

    private static long snapshotsOf(final ControlClient member) throws IOException {
        return member.report()
                .byType()
                .getOrDefault(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, 0L);
    }
}
