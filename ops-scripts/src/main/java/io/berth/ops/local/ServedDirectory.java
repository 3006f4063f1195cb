package io.berth.ops.local;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.client.WorkerInfo;
import io.berth.code.FileTrees;
import io.berth.errors.UserError;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKeys;
import io.berth.metrics.HttpAddress;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.HostSettings;
import io.berth.schemas.protocol.KeyRole;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import io.berth.storage.Sha256;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import io.berth.transport.FreePorts;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import io.berth.worker.WorkerContext;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The directory of {@code berth serve}: the settings, keys and data of a node, a worker and a front
 * end. Each start writes the addresses, and keeps the settings that a user has added.
 */
public final class ServedDirectory {
    /** The name at which the console and the API remain, because the pool has all others. */
    public static final String API_HOST = "berth.localhost";

    private static final String LOOPBACK = "127.0.0.1";
    private static final String WORKER = "worker-serve";
    private static final String FRONT_END = "front-end-serve";
    private static final String INGRESS = FrontEndSettings.INGRESS;
    private static final String WORKER_ENDPOINT = "berth.worker.endpoint";
    private static final int NODE_PORT = 20_110;
    private static final int WORKER_PORT = 20_210;

    /** The ports of a node or a worker, with that of its links. */
    private static final int PORTS = LinkSettings.PORT_OFFSET + 1;

    /** So few that the 64 MB of shared memory in a container are enough. */
    private static final int LOCAL_SESSIONS = 16;

    private final Path directory;

    public ServedDirectory(final Path directory) {
        this.directory = directory.toAbsolutePath().normalize();
    }

    public static boolean isIn(final Path directory) {
        return Files.exists(directory.resolve("keys").resolve(FRONT_END + ".key"));
    }

    public Path nodeFile() {
        return directory.resolve("node.properties");
    }

    public Path workerFile() {
        return directory.resolve("worker.properties");
    }

    public Path frontEndFile() {
        return directory.resolve("front-end.properties");
    }

    public Path operatorKey() {
        return key("operator");
    }

    private Path key(final String name) {
        return directory.resolve("keys").resolve(name + ".key");
    }

    /** Returns the keys that the cluster must accept. */
    public List<Grant> grants() {
        return List.of(
                Grant.of(WORKER, publicKey(WORKER), KeyRole.WORKER),
                Grant.of(FRONT_END, publicKey(FRONT_END), KeyRole.OWNER, Grant.ALL_TENANTS));
    }

    private PublicKey publicKey(final String name) {
        return Identity.loadOrMake(key(name)).publicKey();
    }

    /** Creates the directory, and keeps other processes out until the result is closed. */
    public FileChannel lock() throws IOException {
        if (Files.isRegularFile(directory)) {
            throw new UserError("--dir: " + directory + " is not a directory");
        }
        if (!isIn(directory)
                && !Files.exists(directory.resolve("pid"))
                && FileTrees.list(directory).stream()
                        .anyMatch(file -> !file.endsWith("lost+found"))) {
            throw new UserError(
                    directory
                            + " has other files, such as those of a local cluster: choose another directory with --dir");
        }
        PrivateFiles.createDirectory(directory);
        PrivateFiles.closeToGroupAndOthers(directory);
        final FileChannel pid =
                FileChannel.open(
                        directory.resolve("pid"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        if (pid.tryLock() == null) {
            pid.close();
            throw new UserError(
                    "another 'berth serve' uses "
                            + directory
                            + ": stop it, or choose another directory with --dir");
        }
        pid.truncate(0).write(US_ASCII.encode(ProcessHandle.current().pid() + "\n"));
        return pid;
    }

    /** Returns whether the process has stopped in order, which empties the file of its ID. */
    public boolean isStopped() {
        return directory.resolve("pid").toFile().length() == 0;
    }

    /** Returns whether this is the directory's worker, as it ran at another address. */
    public boolean isFormerWorker(final WorkerInfo worker) {
        return worker.name().equals(WORKER)
                && !worker.endpoint()
                        .equals(new HostSettings(workerFile()).stored(WORKER_ENDPOINT));
    }

    /** Returns whether other hosts can reach the node. */
    public boolean hasAddress() {
        return new HostSettings(nodeFile()).stored(LinkSettings.KEY) != null;
    }

    /**
     * Writes the settings.
     *
     * @param address that for other hosts, or null to keep the previous choice.
     * @param site the one that gets all requests, as TENANT/SITE.
     */
    public void layOut(final HostAddress listen, final String address, final String site)
            throws IOException {
        PrivateFiles.createDirectory(key(WORKER).getParent());
        grants();
        final boolean isLinked = address != null || hasAddress();
        if (isLinked) {
            createAuthority();
        }
        final HostSettings node = settings(nodeFile(), isLinked);
        final List<MemberEndpoints> members =
                members(node.stored(MemberEndpoints.KEY), address, isLinked);
        node.set("berth.node.id", 0, null);
        node.set(MemberEndpoints.KEY, MemberEndpoints.format(members), null);
        node.set("berth.node.dir", directory.resolve("node"), null);
        node.set("berth.aeron.dir", sharedMemory("node"), null);
        node.set("berth.keys.operator", null, publicKey("operator"));
        node.set("berth.restart", "in-process", null);
        final boolean hasFew =
                Integer.toString(LOCAL_SESSIONS).equals(node.stored("berth.sessions.max"));
        node.set(
                "berth.sessions.max",
                isLinked && hasFew ? NodeConfiguration.DEFAULT_SESSIONS : null,
                isLinked ? null : LOCAL_SESSIONS);
        node.write(draft -> {});
        layOutWorker(members, isLinked);
        layOutFrontEnd(members, isLinked, listen, site);
    }

    private static HostSettings settings(final Path file, final boolean isLinked) {
        final HostSettings settings = new HostSettings(file);
        if (isLinked) {
            settings.set(TlsSettings.KEY, null, "required");
            settings.set(LinkSettings.KEY, null, "required");
        }
        return settings;
    }

    private void createAuthority() throws IOException {
        final MasterKeyFile master = new MasterKeyFile(directory.resolve(MasterKeyFile.NAME));
        if (!master.exists()) {
            master.create(MasterKey.generate());
        }
        if (!Files.exists(directory.resolve("ca.crt"))) {
            DurableFiles.write(
                    directory.resolve("ca.crt"),
                    ClusterTls.textOf(master.get().authority(), true).getBytes(US_ASCII));
        }
    }

    private static List<MemberEndpoints> members(
            final String stored, final String address, final boolean isLinked) {
        final List<MemberEndpoints> members =
                stored == null ? List.of() : MemberEndpoints.parse(stored);
        final String former = stored == null ? null : members.get(0).ingress();
        if (members.size() > 1) {
            if (address != null && !address.equals(MemberEndpoints.host(former))) {
                throw new UserError(
                        "the other nodes know this one at %s: omit --address"
                                .formatted(MemberEndpoints.host(former)));
            }
            return members;
        }
        final String host =
                address != null ? address : isLinked ? MemberEndpoints.host(former) : LOOPBACK;
        return List.of(MemberEndpoints.from(0, host, isLinked ? NODE_PORT : freePorts(former)));
    }

    /** Returns the first of the previous ports, or of others if a program has taken one. */
    private static int freePorts(final String former) {
        final int first = former == null ? 0 : MemberEndpoints.port(former);
        return first != 0 && IntStream.range(first, first + PORTS).allMatch(FreePorts::isFree)
                ? first
                : new FreePorts().nextRun(PORTS);
    }

    /** The worker only checks the servers, and forwards what the front end cannot send itself. */
    private void layOutWorker(final List<MemberEndpoints> members, final boolean isLinked)
            throws IOException {
        final HostSettings worker = settings(workerFile(), isLinked);
        worker.set("berth.worker.name", WORKER, null);
        worker.set(INGRESS, MemberEndpoints.ingressEndpoints(members), null);
        worker.set(
                WORKER_ENDPOINT,
                MemberEndpoints.host(members.get(0).ingress())
                        + ':'
                        + (isLinked ? WORKER_PORT : freePorts(worker.stored(WORKER_ENDPOINT))),
                null);
        worker.set("berth.worker.key", key(WORKER), null);
        worker.set("berth.aeron.dir", sharedMemory("worker"), null);
        worker.set(
                "berth.worker.function.log.dir",
                directory.resolve("worker").resolve("functions"),
                null);
        worker.set(
                "berth.worker.code.dir",
                PrivateFiles.createDirectory(directory.resolve("worker").resolve("code")),
                null);
        worker.set(WorkerContext.PLATFORM, null, "off");
        worker.set("berth.worker.memory.mb", null, 1);
        worker.set("berth.shm.min", null, "16m");
        worker.set("berth.warm.up.calls", null, 0);
        worker.write(draft -> {});
    }

    private void layOutFrontEnd(
            final List<MemberEndpoints> members,
            final boolean isLinked,
            final HostAddress listen,
            final String site)
            throws IOException {
        final HostSettings front = settings(frontEndFile(), isLinked);
        final Path accessKeys = directory.resolve(AccessKeys.FILE_NAME);
        final String formerKey = front.stored(FrontEndSettings.KEY);
        // A directory that was moved or copied must not use the keys of the original.
        if (formerKey != null
                && Path.of(formerKey)
                        .getParent()
                        .resolveSibling(AccessKeys.FILE_NAME)
                        .toString()
                        .equals(front.stored(FrontEndSettings.ACCESS_KEYS))) {
            front.set(FrontEndSettings.ACCESS_KEYS, accessKeys, null);
        }
        front.set(INGRESS, MemberEndpoints.ingressEndpoints(members), null);
        front.set(HttpAddress.KEY, listen, null);
        front.set(FrontEndSettings.KEY, key(FRONT_END), null);
        front.set(FrontEndSettings.DEFAULT_SITE, site, null);
        front.set(FrontEndSettings.API_HOSTS, null, API_HOST);
        front.set(FrontEndSettings.HOSTS, directory.resolve("hosts"), null);
        front.set(FrontEndSettings.DRAIN_NOTICE, null, "0s");
        front.set("berth.warm.up.calls", null, 0);
        if (isLinked) {
            front.set(FrontEndSettings.ACCESS, null, "cluster");
        } else if (!listen.isLoopback() && !front.has(FrontEndSettings.ACCESS_KEYS)) {
            front.set(FrontEndSettings.ACCESS_KEYS, AccessKeys.loadOrMake(accessKeys).file(), null);
        }

        front.write(draft -> {});
    }

    private Path sharedMemory(final String role) {
        final String id = Sha256.of(directory.toString().getBytes(UTF_8)).substring(0, 12);
        return LocalCluster.sharedMemory().resolve("berth-serve-" + id + '-' + role);
    }

    /** Throws if the state has another pool, whose servers and routes would remain. */
    public void requirePool(final String title) throws IOException {
        final Path file = directory.resolve("pool");
        final String former = Files.exists(file) ? Files.readString(file).strip() : title;
        if (!former.equals(title)) {
            throw new UserError(
                    "%s serves the pool %s, not %s: keep that name in the file, or choose another directory with --dir"
                            .formatted(directory, former, title));
        }
    }

    public void recordPool(final String title) throws IOException {
        DurableFiles.write(directory.resolve("pool"), List.of(title));
    }

    /** Assigns the pool's custom hosts to its tenant. */
    public void assignHosts(final String tenant, final List<String> hosts) throws IOException {
        DurableFiles.write(
                directory.resolve("hosts"),
                hosts.stream().map(host -> host + " = " + tenant).toList());
    }
}
