package io.berth.ops.local;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.Await;
import io.berth.config.LocalUsers;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.control.LocalControl;
import io.berth.node.control.NodeControl;
import io.berth.relay.BerthRelay;
import io.berth.transport.DriverDirectory;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster on this machine, with one JVM per process, on loopback and under one directory. Every
 * wait has a timeout. Not thread safe, except {@link #close()}, which a shutdown hook may call.
 *
 * <p>The directory holds {@code cluster.properties} (ports), {@code keys/}, and a subdirectory per
 * process with its properties, log, pid file and data. The media drivers' directories are in
 * /dev/shm and are deleted when the cluster stops.
 */
public final class LocalCluster implements ClusterNodes, AutoCloseable {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final Duration AFTER_KILL = Duration.ofSeconds(5);

    private final Path directory;
    private final ClusterDescription description;
    private final List<LocalProcess> nodes;
    private final List<LocalProcess> workers;
    private final LocalFrontEnds frontEnds;
    private final List<LocalProcess> eventMembers;
    private final List<LocalProcess> clients = new CopyOnWriteArrayList<>();
    private final ProcessPlaces places;
    private final boolean temporary;
    private final ClusterHistory history;
    private final Object closing = new Object();
    private final boolean endsWithCommand;
    private OrphanWatch watch;
    private List<String> changes = List.of();
    private boolean closed;
    private Path keyFile;

    private LocalCluster(
            final Path directory,
            final ClusterDescription description,
            final LocalClusterContext context,
            final boolean temporary) {
        this.directory = directory;
        this.description = description;
        this.temporary = temporary;
        this.endsWithCommand = !context.isToStay();
        history =
                new ClusterHistory(
                        context.records() ? directory.resolve("history") : null, this::processes);
        this.places = context.places();
        nodes =
                processes(
                        names("node-", description.nodePorts().size()),
                        context.nodeJvmOptions(),
                        context.nodeMain(),
                        "node.properties");
        workers =
                processes(
                        names("worker-", description.workerPorts().size()),
                        context.workerJvmOptions(),
                        context.workerMain(),
                        "worker.properties");
        eventMembers =
                processes(
                        names(LocalEventStore.PREFIX, description.eventPorts().size()),
                        context.eventJvmOptions(),
                        context.eventMain(),
                        LocalEventStore.FILE);
        frontEnds =
                new LocalFrontEnds(
                        this,
                        context,
                        processes(
                                names(
                                        LocalFrontEnds.PREFIX,
                                        LocalFrontEnds.count(directory, context.frontEnds())),
                                context.frontEndJvmOptions(),
                                context.frontEndMain(),
                                LocalFrontEnds.FILE));
    }

    /**
     * Lays out a new cluster, or reuses the data and settings of the cluster in the directory if
     * any of its processes is stopped. Starts nothing.
     */
    public static LocalCluster create(final LocalClusterContext context) {
        if (context.directory() != null && ClusterDescription.isIn(context.directory())) {
            ResizeFiles.requireNone(context.directory());
            context.takeUp(ClusterDescription.read(context.directory()));
        }
        context.conclude();
        final Path directory = context.directory();
        try {
            if (ClusterDescription.isIn(directory)) {
                return takeUp(context);
            }
            final ClusterDescription description =
                    ClusterDescription.plan(context, newId(), sharedMemory());
            ClusterDescription.requireNothingOf(directory, names("node-", context.nodes()));
            ClusterDescription.requireNothingOf(directory, names("worker-", context.workers()));
            ClusterDescription.requireNothingOf(
                    directory, List.of("keys", "history", LocalFrontEnds.PREFIX + 0));
            final LocalCluster cluster =
                    new LocalCluster(directory, description, context, context.temporary());
            cluster.events().checkLayout();
            cluster.frontEnds.layOut();
            KeyFiles.make(directory.resolve("keys"), names("worker-", context.workers()));
            new LocalSettings(cluster, description, context).write();
            description.write(directory);
            return ClusterPrivacy.protect(cluster);
        } catch (final IOException ex) {
            throw new UserError(
                    "cannot set up a cluster in " + directory + ": " + Errors.reason(ex), ex);
        }
    }

    /** Reuses the cluster in the directory. Its settings cannot change while any process runs. */
    private static LocalCluster takeUp(final LocalClusterContext context) throws IOException {
        final Path directory = context.directory();
        final ClusterDescription stored = ClusterDescription.read(directory);
        final ClusterDescription description =
                LocalSettings.isCopy(directory)
                        ? ClusterDescription.plan(context, newId(), sharedMemory())
                        : stored.with(context);
        final LocalCluster cluster = new LocalCluster(directory, description, context, false);
        final LocalSettings settings = new LocalSettings(cluster, description, context);
        final long running = cluster.processes().filter(LocalProcess::isRunning).count();
        if (running > 0 && running == cluster.processes().count()) {
            throw new UserError(
                    "a cluster is already running in "
                            + directory
                            + "; 'berth cluster stop' stops it");
        }
        final List<String> changes = settings.changes();
        if (!description.allowedUsers().equals(stored.allowedUsers())) {
            changes.add("allowed.users=" + description.allowedUsers());
        }
        if (running > 0 && !changes.isEmpty()) {
            throw new UserError(
                    ("part of the cluster in %s is running with different settings: %s; omit that option,"
                                    + " or run 'berth cluster stop' first")
                            .formatted(directory, String.join(", ", changes)));
        }
        for (int node = 0; node < cluster.nodes.size(); node++) {
            if (!cluster.node(node).isRunning()) {
                requireFree(description.nodePorts().get(node), directory);
            }
        }
        cluster.events().checkLayout();
        cluster.frontEnds.layOut();
        cluster.changes = changes;
        settings.write();
        description.write(directory);
        return ClusterPrivacy.protect(cluster);
    }

    static void requireFree(final List<Integer> ports, final Path directory) {
        for (final int port : ports) {
            if (!FreePorts.isFree(port)) {
                throw new UserError(
                        "port " + port + " of the cluster in " + directory + " is in use");
            }
        }
    }

    /** Returns whether the directory holds a cluster. */
    public static boolean isIn(final Path directory) {
        return ClusterDescription.isIn(directory);
    }

    /** Opens the existing cluster in the directory, running or not. */
    public static LocalCluster open(final Path directory) {
        final Path path = directory.toAbsolutePath().normalize();
        final ClusterDescription description = ClusterDescription.read(path);
        return ClusterPrivacy.protect(
                new LocalCluster(
                        path,
                        // A copy needs a new ID: the original may use the Aeron directories.
                        LocalSettings.isCopy(path) ? description.withId(newId()) : description,
                        new LocalClusterContext()
                                .stays()
                                .nodes(description.nodePorts().size())
                                .workers(description.workerPorts().size())
                                .fitJvmsToMachine(),
                        false));
    }

    private List<LocalProcess> processes(
            final List<String> names,
            final List<String> jvmOptions,
            final String mainClass,
            final String propertiesFile) {
        return names.stream()
                .map(name -> process(name, jvmOptions, mainClass, propertiesFile, List.of()))
                .toList();
    }

    private LocalProcess process(
            final String name,
            final List<String> jvmOptions,
            final String mainClass,
            final String propertiesFile,
            final List<String> launcher) {
        final Path home = directory.resolve(name);
        final LocalProcess.Command command =
                more -> {
                    final boolean isRelay = LocalRelay.isIn(home);
                    final List<String> options = new ArrayList<>(jvmOptions);
                    options.addAll(isRelay ? JavaCommand.OF_RELAY : List.of());
                    // Unlike a setting, this is ignored by the previous release after a rollback.
                    options.add("-D" + LocalUsers.PROPERTY + '=' + description.allowedUsers());
                    options.addAll(more);
                    options.add(JavaCommand.gcLogOption(LocalProcess.gcLogIn(home)));
                    final List<String> words = new ArrayList<>(places.launcher(name));
                    words.addAll(launcher);
                    words.addAll(
                            JavaCommand.of(
                                    home,
                                    options,
                                    isRelay ? BerthRelay.class.getName() : mainClass,
                                    home.resolve(propertiesFile).toString()));
                    return words;
                };
        return new LocalProcess(name, command, home, description.aeronDirectory(name));
    }

    public Path directory() {
        return directory;
    }

    /** Returns the settings that differ from the stored ones, as {@code key=new (was old)}. */
    public List<String> changes() {
        return changes;
    }

    @Override
    public String ingress() {
        return description.ingress();
    }

    @Override
    public ClusterHandle handle() {
        return new ClusterHandle(ingress(), keyFile);
    }

    /** Sets the key of {@link #handle}. Null selects the usual search for a key. */
    public LocalCluster keyFile(final Path file) {
        keyFile = file;
        return this;
    }

    public List<LocalProcess> nodes() {
        return nodes;
    }

    public List<LocalProcess> workers() {
        return workers;
    }

    public LocalFrontEnds frontEnds() {
        return frontEnds;
    }

    /** Returns the event store's members. Member N belongs to node N. */
    public List<LocalProcess> eventMembers() {
        return eventMembers;
    }

    LocalEventStore events() {
        return new LocalEventStore(this, description);
    }

    /** Waits until the event store, if there is one, responds and its members have joined it. */
    public void awaitEventStore(final Duration limit) {
        events().await(limit);
    }

    @Override
    public Optional<String> eventStore() {
        return Optional.of(description.eventStore().ingress()).filter(text -> !text.isEmpty());
    }

    public LocalProcess node(final int id) {
        return nodes.get(id);
    }

    public LocalProcess worker(final int index) {
        return workers.get(index);
    }

    /**
     * Lays out a client process without starting it. It is stopped before the cluster's workers.
     *
     * @param name a unique name that {@link ProcessPlaces} knows, such as {@code client-0}.
     * @param mainClass takes the path of a properties file as its only argument.
     * @param lowPriority whether to lower its CPU priority, for a client that simulates many hosts.
     * @param properties added to {@code berth.cluster.ingress} and {@code berth.aeron.dir}.
     */
    public LocalProcess addClient(
            final String name,
            final String mainClass,
            final List<String> jvmOptions,
            final boolean lowPriority,
            final Map<String, String> properties) {
        final LocalProcess client =
                process(
                        name,
                        jvmOptions,
                        mainClass,
                        "client.properties",
                        lowPriority ? JavaCommand.atLowPriority() : List.of());
        final Map<String, String> all = new LinkedHashMap<>();
        all.put("berth.cluster.ingress", description.ingress());
        all.put("berth.aeron.dir", client.aeronDirectory().toString());
        all.putAll(properties);
        try {
            PropertiesFile.write(client.directory().resolve("client.properties"), all);
        } catch (final IOException ex) {
            throw new Failure("cannot set up " + name + ": " + Errors.reason(ex), ex);
        }
        clients.add(client);
        return client;
    }

    /** Returns the recorded history. Recording is off for a cluster from {@link #open}. */
    public ClusterHistory history() {
        return history;
    }

    public String failoverProfile() {
        return description.failoverProfile();
    }

    public Stream<LocalProcess> processes() {
        return Stream.concat(servers(), clients.stream());
    }

    /** Returns all processes except those from {@link #addClient}. */
    Stream<LocalProcess> servers() {
        return Stream.of(nodes, workers, frontEnds.processes(), eventMembers).flatMap(List::stream);
    }

    /** Starts every stopped node, without waiting. */
    public void startNodes() {
        new LocalKeys(this).link();
        nodes.stream().filter(node -> !node.isRunning()).forEach(this::start);
    }

    /** Starts every stopped worker, without waiting. */
    public void startWorkers() {
        workers.stream().filter(worker -> !worker.isRunning()).forEach(this::start);
    }

    /** Starts a process of this cluster. Throws if the cluster was closed. */
    public void start(final LocalProcess process) {
        start(process, process::start);
    }

    synchronized void start(final LocalProcess process, final Runnable how) {
        if (closed) {
            throw new Failure("the cluster is being stopped");
        }
        if (!nodes.contains(process) && process.identity().isPresent() && !process.isRunning()) {
            history.gone(process);
        }
        try {
            if (endsWithCommand && watch == null) {
                watch = OrphanWatch.over(directory, temporary);
            }
        } catch (final IOException ex) {
            throw new Failure("cannot start a shell: " + Errors.reason(ex), ex);
        }
        how.run();
    }

    /** Adopts the client processes that another command started. */
    void findClients() {
        final String properties = "client.properties";
        try (Stream<Path> homes = Files.list(directory)) {
            final List<String> names =
                    homes.filter(home -> Files.isRegularFile(home.resolve(properties)))
                            .map(home -> home.getFileName().toString())
                            .toList();
            clients.addAll(processes(names, List.of(), "", properties));
        } catch (final IOException ex) {
            throw new Failure("cannot read " + directory + ": " + Errors.reason(ex), ex);
        }
    }

    @Override
    public List<Integer> ids() {
        return IntStream.range(0, nodes.size()).boxed().toList();
    }

    @Override
    public NodeView view(final int node) {
        return NodeView.of(node, node(node).isRunning(), counters(node));
    }

    @Override
    public CounterFile counters(final int node) {
        return CounterFile.of(node(node));
    }

    @Override
    public NodeControl control(final int node) {
        return new LocalControl(
                directory.toString(),
                node,
                NodeFiles.data(node(node)),
                node(node).aeronDirectory());
    }

    @Override
    public void restart(final int node, final Duration grace, final Consumer<String> lines) {
        final LocalProcess process = node(node);
        if (!process.stop(grace)) {
            lines.accept(
                    "%s had not exited after %s ms and was killed"
                            .formatted(process.name(), grace.toMillis()));
        }
        start(process);
    }

    @Override
    public void failIfEnded(final int node) {
        failIfEnded(List.of(node(node)));
    }

    @Override
    public int awaitLeader(final Duration limit) {
        return awaitLeader(limit, node -> true);
    }

    /**
     * Waits for a leader that matches the predicate, and returns its ID.
     *
     * @throws Failure on timeout, or if a majority of the nodes has exited.
     */
    public int awaitLeader(final Duration limit, final IntPredicate willDo) {
        final OptionalInt found =
                Await.find(
                        limit,
                        () -> leader().stream().filter(willDo).findFirst(),
                        () -> !hasMajority());
        if (found.isPresent()) {
            return found.getAsInt();
        }
        failIfEnded(nodes);
        throw new Failure("no leader after " + limit.toMillis() + " ms; logs are in " + directory);
    }

    public void failIfNoneRuns() {
        if (nodes.stream().noneMatch(LocalProcess::isRunning)) {
            throw new UserError(
                    "the cluster in "
                            + directory
                            + " is not running; 'berth cluster start' starts it");
        }
    }

    private boolean hasMajority() {
        return nodes.stream().filter(LocalProcess::isRunning).count() > nodes.size() / 2;
    }

    /** Throws with the last log line of the first of these processes that has exited. */
    public void failIfEnded(final List<LocalProcess> processes) {
        for (final LocalProcess process : processes) {
            if (!process.isRunning()) {
                throw new Failure(process.name() + " has exited: " + process.lastLogLine());
            }
        }
    }

    /** Sums a counter over the running workers. A missing counter counts as 0. */
    public long sumOfWorkers(final String label) {
        return workers.stream().mapToLong(worker -> worker.counter(label)).sum();
    }

    /**
     * Stops all processes, nodes last and gracefully if possible, and frees their shared memory.
     */
    public void stop() {
        stop(process -> true);
    }

    private void stop(final Predicate<LocalProcess> which) {
        end(clients.stream().filter(which).toList());
        end(frontEnds.processes().stream().filter(which).toList());
        end(eventMembers.stream().filter(which).toList());
        end(workers.stream().filter(which).toList());
        end(nodes.stream().filter(which).toList());
        new LocalKeys(this).unlink();
        processes()
                .filter(which)
                .filter(process -> !process.isRunning())
                .forEach(process -> DriverDirectory.clear(process.aeronDirectory()));
        DriverDirectory.clearAbandoned();
    }

    private static void end(final List<LocalProcess> processes) {
        processes.forEach(LocalProcess::keepDown);
        processes.forEach(process -> process.signal(Signal.TERM));
        // A process paused by SIGSTOP must resume to handle SIGTERM.
        processes.forEach(process -> process.signal(Signal.CONT));
        Await.until(GRACE, () -> processes.stream().noneMatch(LocalProcess::isRunning));
        processes.stream()
                .filter(LocalProcess::isRunning)
                .forEach(process -> process.signal(Signal.KILL));
        Await.until(AFTER_KILL, () -> processes.stream().noneMatch(LocalProcess::isRunning));
    }

    /** Deletes the cluster's files. Throws if any of its processes is running. */
    public void delete() {
        ClusterRemoval.delete(this, temporary);
    }

    /** Stops the cluster and deletes its directory if that is temporary. Idempotent. */
    @Override
    public void close() {
        close(process -> true);
    }

    /** Like {@link #close()}, but leaves processes running that another command started. */
    public void closeOwn() {
        close(LocalProcess::isOwn);
    }

    private void close(final Predicate<LocalProcess> which) {
        // A second caller must wait, or the JVM could exit and leave processes behind.
        synchronized (closing) {
            synchronized (this) {
                if (closed) {
                    return;
                }
                closed = true;
            }
            stop(which);
            history.close();
            if (temporary) {
                delete();
            }
            if (watch != null) {
                watch.close();
            }
        }
    }

    static Path sharedMemory() {
        return Files.isDirectory(SHARED_MEMORY) && Files.isWritable(SHARED_MEMORY)
                ? SHARED_MEMORY
                : Path.of(System.getProperty("java.io.tmpdir"));
    }

    private static String newId() {
        final String user =
                System.getProperty("user.name", "user").replaceAll("[^A-Za-z0-9_]", "_");
        return user + "-" + Long.toHexString(ThreadLocalRandom.current().nextLong() & 0xFFFF_FFFFL);
    }

    private static List<String> names(final String prefix, final int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }
}
