package io.berth.ops.local;

import io.berth.config.LocalUsers;
import io.berth.config.RelaySetting;
import io.berth.errors.UserError;
import io.berth.front.BerthFrontEnd;
import io.berth.storage.PrivateFiles;
import io.berth.wire.LabelText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Configures a {@link LocalCluster}. {@link #conclude()} validates it and applies defaults. */
public final class LocalClusterContext {
    /** The maximum number of nodes, and of workers. */
    public static final int MAX_PROCESSES = 7;

    private static final Set<String> PROFILES = Set.of("dev", "low-latency");
    private static final Set<String> FAILOVER_PROFILES = Set.of("default", "fast", "patient");
    private static final int MAX_MEMORY_MB = 16 * 1024 * 1024;

    private static final String NODES = "nodes";
    private static final String WORKERS = "workers";
    private static final String EVENT_MEMBERS = "event members";
    private static final String USERS = "users";
    private static final String COMPILERS = "-XX:TieredStopAtLevel=";

    /** System tests set this property, because their clusters end before C2 would pay. */
    private static final String SHORT_LIVED = "io.berth.short.lived";

    /**
     * Options that cut the C2 compiler's CPU use: less inlining, few loop optimisations and higher
     * thresholds. C1 starts sooner, so that rarely called functions do not stay interpreted.
     */
    private static final List<String> THRIFTY_COMPILER =
            List.of(
                    "-XX:MaxInlineLevel=9",
                    "-XX:FreqInlineSize=150",
                    "-XX:InlineSmallCode=1000",
                    "-XX:LoopOptsCount=5",
                    "-XX:LoopUnrollLimit=0",
                    "-XX:Tier0InvokeNotifyFreqLog=6",
                    "-XX:Tier3InvocationThreshold=60",
                    "-XX:Tier4BackEdgeThreshold=400000",
                    "-XX:Tier4MinInvocationThreshold=10000",
                    "-XX:Tier4InvocationThreshold=15000",
                    "-XX:Tier4CompileThreshold=45000");

    /** A function that runs out of memory fails its call, not its worker. */
    private static final String GO_ON_WITHOUT_MEMORY = "-XX:-ExitOnOutOfMemoryError";

    private String nodeMain = "io.berth.node.BerthNode";
    private String workerMain = "io.berth.worker.BerthWorker";
    private String frontEndMain = BerthFrontEnd.class.getName();
    private String eventMain = LocalEventStore.MAIN;
    private int nodes = 3;
    private int workers = 3;

    /** The keys that were set explicitly. For other keys, an existing cluster's values apply. */
    private final Set<String> given = new HashSet<>();

    private Path directory;
    private boolean temporary;
    private boolean stays;
    private boolean records;
    private String profile = "dev";
    private String failoverProfile = "default";
    private int workerMemoryMb = 65_536;
    private int workerMaxSandboxes = 10_000;

    /** A large young generation holds minutes of a node's garbage; little data stays live. */
    private final List<String> nodeJvmOptions =
            new ArrayList<>(List.of("-Xms256m", "-Xmx256m", "-Xmn176m"));

    private final List<String> workerJvmOptions =
            new ArrayList<>(List.of("-Xms32m", "-Xmx768m", GO_ON_WITHOUT_MEMORY));
    private final Map<String, String> nodeProperties = new LinkedHashMap<>();
    private final Map<String, String> workerProperties = new LinkedHashMap<>();
    private final Map<Integer, String> workerLabels = new TreeMap<>();
    private final List<String> frontEndJvmOptions =
            new ArrayList<>(List.of("-Xms48m", "-Xmx768m", "-Xmn24m"));
    private final Map<String, String> frontEndProperties = new LinkedHashMap<>();
    private final List<String> eventJvmOptions =
            new ArrayList<>(List.of("-Xms64m", "-Xmx768m", "-Xmn32m"));
    private int eventMembers;
    private int frontEnds;
    private boolean isSeparate = true;
    private int httpPort;
    private String allowedUsers = "";
    private ProcessPlaces places = ProcessPlaces.LOOPBACK;

    /** Sets whether workers and this process's clients record a history (default: false). */
    public LocalClusterContext records(final boolean history) {
        records = history;
        return this;
    }

    public boolean records() {
        return records;
    }

    /** Sets the number of nodes: 1, 3 (default), 5 or 7. */
    public LocalClusterContext nodes(final int count) {
        nodes = count;
        given.add(NODES);
        return this;
    }

    public int nodes() {
        return nodes;
    }

    /** Sets the number of workers: 0 to {@value #MAX_PROCESSES} (default: 3). */
    public LocalClusterContext workers(final int count) {
        workers = count;
        given.add(WORKERS);
        return this;
    }

    public int workers() {
        return workers;
    }

    /** Sets the cluster's directory. The default is a temporary one that is deleted on close. */
    public LocalClusterContext directory(final Path path) {
        directory = path;
        return this;
    }

    public Path directory() {
        return directory;
    }

    /** Returns whether the directory is deleted when the cluster is closed. */
    public boolean temporary() {
        return temporary;
    }

    /** Keeps the cluster running after the command that started it exits or is killed. */
    public LocalClusterContext stays() {
        stays = true;
        return this;
    }

    boolean isToStay() {
        return stays;
    }

    /** Sets the processes' hosts (default: loopback). Not kept for {@link LocalCluster#open}. */
    public LocalClusterContext places(final ProcessPlaces of) {
        places = of;
        return this;
    }

    public ProcessPlaces places() {
        return places;
    }

    /** Sets the {@link AllowedUsers} (default: those of an existing cluster, otherwise none). */
    public LocalClusterContext allowedUsers(final String users) {
        allowedUsers = users;
        given.add(USERS);
        return this;
    }

    /** The kernel names no user for a peer in another network namespace. */
    String allowedUsers() {
        return places == ProcessPlaces.LOOPBACK ? allowedUsers : LocalUsers.ALL;
    }

    /** Sets the nodes' threading profile: dev (default) or low-latency. */
    public LocalClusterContext profile(final String name) {
        profile = name;
        given.add(LocalSettings.PROFILE);
        return this;
    }

    public String profile() {
        return profile;
    }

    /** Sets the nodes' fail-over timings: default, fast or patient. */
    public LocalClusterContext failoverProfile(final String name) {
        failoverProfile = name;
        given.add(LocalSettings.FAILOVER_PROFILE);
        return this;
    }

    public String failoverProfile() {
        return failoverProfile;
    }

    /**
     * Sets the memory that each worker offers. Synthetic sandboxes count against it but use none.
     */
    public LocalClusterContext workerMemoryMb(final int mb) {
        workerMemoryMb = mb;
        given.add(LocalSettings.WORKER_MEMORY);
        return this;
    }

    public int workerMemoryMb() {
        return workerMemoryMb;
    }

    /** Gives workers enough nominal memory for any number of synthetic sandboxes. */
    public LocalClusterContext workersHaveRoom() {
        return workerMemoryMb(1_048_576);
    }

    public LocalClusterContext workerMaxSandboxes(final int count) {
        workerMaxSandboxes = count;
        given.add(LocalSettings.WORKER_SANDBOXES);
        return this;
    }

    public int workerMaxSandboxes() {
        return workerMaxSandboxes;
    }

    /**
     * Replaces the nodes' main class, to inject a fault. Not kept for {@link LocalCluster#open}.
     */
    public LocalClusterContext nodeMain(final String className) {
        nodeMain = className;
        return this;
    }

    public String nodeMain() {
        return nodeMain;
    }

    /** Replaces the workers' main class, like {@link #nodeMain(String)}. */
    public LocalClusterContext workerMain(final String className) {
        workerMain = className;
        return this;
    }

    public String workerMain() {
        return workerMain;
    }

    /**
     * Replaces the main class of every process, like {@link #nodeMain(String)}, and adds a JVM
     * option for it.
     */
    public LocalClusterContext everyMain(final String className, final String jvmOption) {
        frontEndMain = className;
        eventMain = className;
        List.of(nodeJvmOptions, workerJvmOptions, frontEndJvmOptions, eventJvmOptions)
                .forEach(options -> options.add(jvmOption));
        return nodeMain(className).workerMain(className);
    }

    String frontEndMain() {
        return frontEndMain;
    }

    String eventMain() {
        return eventMain;
    }

    public LocalClusterContext nodeJvmOption(final String option) {
        nodeJvmOptions.add(option);
        return this;
    }

    public List<String> nodeJvmOptions() {
        return List.copyOf(nodeJvmOptions);
    }

    public LocalClusterContext workerJvmOption(final String option) {
        workerJvmOptions.add(option);
        return this;
    }

    public List<String> workerJvmOptions() {
        return List.copyOf(workerJvmOptions);
    }

    /** Adds a property to every node, overriding the generated settings. */
    public LocalClusterContext nodeProperty(final String key, final String value) {
        nodeProperties.put(key, value);
        return this;
    }

    public Map<String, String> nodeProperties() {
        return Map.copyOf(nodeProperties);
    }

    /** Adds a property to every worker, overriding the generated settings. */
    public LocalClusterContext workerProperty(final String key, final String value) {
        workerProperties.put(key, value);
        return this;
    }

    public Map<String, String> workerProperties() {
        return Map.copyOf(workerProperties);
    }

    /** Adds a label to the worker with this zero-based index. */
    public LocalClusterContext workerLabel(final int worker, final String label) {
        workerLabels.merge(worker, label, (labels, another) -> labels + "," + another);
        return this;
    }

    /** Returns a worker's labels, separated by commas. */
    public String workerLabels(final int worker) {
        return workerLabels.getOrDefault(worker, "");
    }

    /** Sets the number of front ends (default: 0). */
    public LocalClusterContext frontEnds(final int count) {
        frontEnds = count;
        return this;
    }

    int frontEnds() {
        return frontEnds;
    }

    /**
     * Sets whether the first front end has a process of its own (the default), or joins that of
     * worker-0. An existing cluster stays as it is unless this is called.
     */
    public LocalClusterContext separate(final boolean hasOwnProcess) {
        isSeparate = hasOwnProcess;
        given.add(RelaySetting.KEY);
        return this;
    }

    boolean isSeparate() {
        return isSeparate || frontEnds == 0;
    }

    /** Sets the first front end's port. The default, 0, means its previous port or a free one. */
    public LocalClusterContext httpPort(final int port) {
        httpPort = port;
        return this;
    }

    int httpPort() {
        return httpPort;
    }

    public LocalClusterContext frontEndProperty(final String key, final String value) {
        frontEndProperties.put(key, value);
        return this;
    }

    Map<String, String> frontEndProperties() {
        return frontEndProperties;
    }

    public LocalClusterContext frontEndJvmOption(final String option) {
        frontEndJvmOptions.add(option);
        return this;
    }

    public List<String> frontEndJvmOptions() {
        return List.copyOf(frontEndJvmOptions);
    }

    /** Sets the number of event store members: 0 (default) to the number of nodes. */
    public LocalClusterContext eventMembers(final int count) {
        eventMembers = count;
        given.add(EVENT_MEMBERS);
        return this;
    }

    int eventMembers() {
        return eventMembers;
    }

    /** Adds a JVM option for the members of the event store. */
    public LocalClusterContext eventJvmOption(final String option) {
        eventJvmOptions.add(option);
        return this;
    }

    List<String> eventJvmOptions() {
        return List.copyOf(eventJvmOptions);
    }

    /** Returns whether this key was set explicitly. */
    boolean isGiven(final String key) {
        return given.contains(key);
    }

    /**
     * Takes the values that were not set explicitly from the existing cluster.
     *
     * @throws UserError if a different number of nodes, workers or existing members was set.
     */
    public void takeUp(final ClusterDescription stored) {
        final int storedNodes = stored.nodePorts().size();
        final int storedWorkers = stored.workerPorts().size();
        if (given.contains(NODES) && nodes != storedNodes
                || given.contains(WORKERS) && workers != storedWorkers) {
            throw new UserError(
                    ("the cluster in %s has %s nodes and %s workers; give the same numbers or "
                                    + "another --dir")
                            .formatted(directory, storedNodes, storedWorkers));
        }
        final int storedMembers = stored.eventPorts().size();
        eventMembers = given.contains(EVENT_MEMBERS) ? eventMembers : storedMembers;
        check(
                storedMembers == 0 || eventMembers == storedMembers,
                ("the event store in %s has %s member(s); omit --event-members,"
                                + " or change the number with 'berth cluster resize'")
                        .formatted(directory, storedMembers));
        nodes = storedNodes;
        workers = storedWorkers;
        profile = given.contains(LocalSettings.PROFILE) ? profile : stored.profile();
        failoverProfile =
                given.contains(LocalSettings.FAILOVER_PROFILE)
                        ? failoverProfile
                        : stored.failoverProfile();
        allowedUsers = given.contains(USERS) ? allowedUsers : stored.allowedUsers();
        records |= LocalSettings.records(directory);
    }

    /** Creates the directory, after throwing {@link UserError} for the first invalid value. */
    public LocalClusterContext conclude() {
        check(
                nodes >= 1 && nodes <= MAX_PROCESSES && nodes % 2 == 1,
                "nodes must be 1, 3, 5 or 7, not " + nodes);
        check(
                workers >= 0 && workers <= MAX_PROCESSES,
                "workers must be 0 to " + MAX_PROCESSES + ", not " + workers);
        check(
                eventMembers >= 0 && eventMembers <= nodes,
                "event members must be 0 to "
                        + nodes
                        + ", the number of nodes, not "
                        + eventMembers);
        check(PROFILES.contains(profile), "profile must be dev or low-latency, not " + profile);
        check(
                FAILOVER_PROFILES.contains(failoverProfile),
                "fail-over profile must be default, fast or patient, not " + failoverProfile);
        check(
                workerMemoryMb >= 1 && workerMemoryMb <= MAX_MEMORY_MB,
                "memory of a worker must be 1 to " + MAX_MEMORY_MB + " MB, not " + workerMemoryMb);
        check(
                workerMaxSandboxes >= 1,
                "a worker must allow at least 1 sandbox, not " + workerMaxSandboxes);
        workerLabels.forEach(
                (worker, labels) -> {
                    check(
                            worker >= 0 && worker < workers,
                            "labels for worker " + worker + ", but there are " + workers);
                    check(
                            LabelText.isValid(labels),
                            "labels '" + labels + "' are not " + LabelText.RULE);
                });
        AllowedUsers.requireEnforceable(allowedUsers());
        fitJvmsToMachine();
        try {
            if (directory == null) {
                directory = Files.createTempDirectory("berth-");
                temporary = true;
            }
            directory = directory.toAbsolutePath().normalize();
            PrivateFiles.createDirectory(directory);
        } catch (final IOException ex) {
            throw new UserError("cannot create the directory " + directory, ex);
        }
        return this;
    }

    /** Tunes the JIT options. Opened clusters need this too, to restart with the same options. */
    LocalClusterContext fitJvmsToMachine() {
        return fitJvmsTo(Runtime.getRuntime().availableProcessors());
    }

    LocalClusterContext fitJvmsTo(final int cpus) {
        final boolean isShortLived = Boolean.getBoolean(SHORT_LIVED);
        if (isShortLived || cpus < nodes + workers) {
            // On a small machine, the JVMs' C2 compilers would starve the processes of CPU.
            addUnlessChosen(nodeJvmOptions, List.of(COMPILERS + 1));
            final List<String> others = isShortLived ? List.of(COMPILERS + 1) : THRIFTY_COMPILER;
            addUnlessChosen(workerJvmOptions, others);
            addUnlessChosen(frontEndJvmOptions, others);
            // Compiling the store's rare usage reports early would only delay calls.
            addUnlessChosen(
                    eventJvmOptions,
                    others.stream().filter(option -> !option.matches("-XX:Tier[03].*")).toList());
        }
        return this;
    }

    /** Adds the JIT options, unless the caller has set -XX:TieredStopAtLevel. */
    private static void addUnlessChosen(final List<String> options, final List<String> compilers) {
        if (options.stream().noneMatch(option -> option.startsWith(COMPILERS))) {
            options.addAll(0, compilers);
        }
    }

    private static void check(final boolean holds, final String message) {
        if (!holds) {
            throw new UserError(message);
        }
    }
}
