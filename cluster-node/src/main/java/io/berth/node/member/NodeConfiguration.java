package io.berth.node.member;

import io.berth.cluster.EntrySkip;
import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.JdkAccess;
import io.berth.config.ProcessProperties;
import io.berth.config.ResponsePorts;
import io.berth.control.ControlChannel;
import io.berth.metrics.MetricsSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.tls.ClusterTls;
import io.berth.transport.DriverDirectory;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A node's validated configuration. Durations are in nanoseconds and lengths in bytes.
 *
 * @param maxSessions the sessions for which the node must have resources.
 * @param maySessionsGrow whether the node admits more if it can, because no limit is set.
 * @param electionLimitNs how long an election may stall before the node exits.
 * @param pausesNs for benchmarks: a cluster-wide pause that all timeouts must tolerate.
 * @param codeBytes the disk quota for function code.
 * @param skips the log entries to skip (rule 32).
 * @param minSharedMemory the free shared memory required at start, or negative to compute it.
 */
public record NodeConfiguration(
        int nodeId,
        MemberList memberList,
        Path nodeDir,
        Path aeronDir,
        NodeProfile profile,
        FailoverTimings failover,
        KeyFile keys,
        AccessSettings access,
        int maxSessions,
        boolean maySessionsGrow,
        long sessionTimeoutNs,
        long electionLimitNs,
        long pausesNs,
        int fileSyncLevel,
        int logTermLength,
        int egressTermLength,
        int archiveSegmentLength,
        long lowStorageBytes,
        long codeBytes,
        long minSharedMemory,
        int outboxMessages,
        long scrubIntervalNs,
        BackupSettings backup,
        RestartMode restart,
        MetricsSettings metrics,
        ResponsePorts responsePorts,
        List<EntrySkip> skips,
        ClusterSettings cell) {
    public static final int DEFAULT_SESSIONS = 256;
    public static final long DEFAULT_LOW_STORAGE = 64L << 20;

    private static final String SESSIONS = "berth.sessions.max";

    /**
     * A session takes 13 of the media driver's 32,768 counters, and 23 when a leader is elected
     * again.
     */
    private static final int MAX_SESSIONS = 1_200;

    private static final long SECOND = 1_000_000_000L;

    /** The minimum session timeout, given that peers send a keep-alive once a second. */
    private static final long SHORTEST_SESSION_TIMEOUT_NS = 3 * SECOND;

    private static final String OUR_PREFIX = "berth.";

    /** Loads a properties file. Throws {@link NodeStartException} for an invalid setting. */
    public static NodeConfiguration load(final Path file) {
        return load(file, line -> {});
    }

    /** Like {@link #load(Path)}, and logs warnings and the effective settings with their source. */
    public static NodeConfiguration load(final Path file, final Consumer<String> log) {
        try {
            JdkAccess.require();
            final ProcessProperties properties = ProcessProperties.load(file);
            final NodeConfiguration configuration;
            try {
                configuration = read(properties);
            } finally {
                properties.warnings().forEach(line -> log.accept("warning: " + line));
            }
            log.accept("settings " + properties.inForce());
            return configuration;
        } catch (final ConfigurationException e) {
            throw NodeStartException.badConfiguration(e.getMessage());
        }
    }

    /** Reads the settings. Throws {@link ConfigurationException} for an invalid one. */
    public static NodeConfiguration read(final ProcessProperties properties) {
        final int nodeId = nodeId(properties);
        final List<MemberEndpoints> members = members(properties, nodeId);
        final Path nodeDir =
                path(
                        properties,
                        "berth.node.dir",
                        "the directory of log, archive and lock of this node");
        final Path aeronDir = DriverDirectory.resolve(aeronDir(properties, nodeId, nodeDir));
        final NodeProfile profile =
                properties.choice("berth.profile", NodeProfile.class, NodeProfile.DEV);
        final FailoverTimings failover =
                FailoverTimings.read(
                        properties,
                        properties.choice(
                                "berth.failover.profile",
                                FailoverProfile.class,
                                FailoverProfile.DEFAULT));
        final Path keysFile = properties.path("berth.keys.file");
        final BackupSettings backup = BackupSettings.read(properties, nodeDir);
        requireApart(aeronDir, nodeDir, keysFile, backup.directory());
        final KeyFile keys =
                keysFile == null
                        ? KeyFile.of(List.of())
                        : keys(keysFile.toAbsolutePath().normalize());
        final int logTerm =
                properties.termLength("berth.log.term", profile.logTermLength, 1 << 20, 256 << 20);
        final int segment = segmentLength(properties, logTerm);
        final AccessSettings access = AccessSettings.read(properties);
        access.checkLinks(members);
        final NodeConfiguration configuration =
                new NodeConfiguration(
                        nodeId,
                        MemberList.read(properties, nodeId, members, nodeDir),
                        nodeDir,
                        aeronDir,
                        profile,
                        failover,
                        keys,
                        access,
                        properties.number(SESSIONS, DEFAULT_SESSIONS, 1, MAX_SESSIONS),
                        properties.text(SESSIONS) == null,
                        sessionTimeoutNs(properties),
                        electionLimitNs(properties, failover),
                        properties.durationNs("berth.bench.pauses", 0, 0, 3_600 * SECOND),
                        properties.number("berth.file.sync.level", 0, 0, 2),
                        logTerm,
                        properties.termLength(
                                "berth.egress.term", profile.egressTermLength, 64 << 10, 16 << 20),
                        segment,
                        properties.size(
                                "berth.archive.low.storage",
                                DEFAULT_LOW_STORAGE,
                                1 << 20,
                                1L << 40),
                        properties.size("berth.code.max.size", 32L << 30, 1 << 20, 1L << 40),
                        properties.size("berth.shm.min", -1, 0, 1L << 40),
                        properties.number("berth.outbox.messages", 4_096, 16, 1 << 20),
                        scrubIntervalNs(properties),
                        backup,
                        RestartMode.read(properties),
                        MetricsSettings.read(properties),
                        ResponsePorts.read(properties),
                        SkipProperty.parse(properties.text(SkipProperty.KEY)),
                        ClusterConfiguration.read(properties, new SecureRandom()));
        checkOtherKeys(properties);
        return configuration;
    }

    private static void checkOtherKeys(final ProcessProperties properties) {
        if (properties.text("berth.ingress.term") != null) {
            properties.warn("berth.ingress.term has no effect: clients choose it");
        }
        properties.refuseUnknown(OUR_PREFIX);
    }

    private static long scrubIntervalNs(final ProcessProperties properties) {
        return properties.durationNs(
                "berth.scrub.interval", 21_600 * SECOND, SECOND, 30 * 86_400 * SECOND);
    }

    private static int segmentLength(final ProcessProperties properties, final int logTerm) {
        final int segment =
                properties.termLength(
                        "berth.archive.segment", Math.max(16 << 20, logTerm), 1 << 20, 1 << 30);
        if (segment < logTerm) {
            throw new ConfigurationException(
                    "berth.archive.segment must not be below berth.log.term");
        }
        return segment;
    }

    /** A replaying follower gets a third of the limit, which must outlast a tolerated pause. */
    private static long electionLimitNs(
            final ProcessProperties properties, final FailoverTimings failover) {
        return properties.durationNs(
                "berth.election.limit",
                3 * failover.outlasting(5 * SECOND),
                SECOND,
                3_600 * SECOND);
    }

    private static long sessionTimeoutNs(final ProcessProperties properties) {
        final String key = "berth.session.timeout";
        final long timeoutNs = properties.durationNs(key, 10 * SECOND, SECOND, 600 * SECOND);
        if (timeoutNs < SHORTEST_SESSION_TIMEOUT_NS) {
            properties.warn(
                    key
                            + "="
                            + properties.text(key)
                            + " would close the sessions of idle clients, which send a keep-alive once a"
                            + " second; using 3s");
            return SHORTEST_SESSION_TIMEOUT_NS;
        }
        return timeoutNs;
    }

    /** Returns whether this node's traffic would cross a network in clear text, unasked. */
    public boolean lacksChoiceOfLinks() {
        return !access.namesLinks()
                && !Arrays.stream(self().endpoints())
                        .allMatch(endpoint -> ClusterTls.isLoopback(endpoint[1]));
    }

    /** Returns the members at their current addresses, which change when a host is replaced. */
    public List<MemberEndpoints> members() {
        return memberList.current();
    }

    /** Returns this node's addresses. */
    public MemberEndpoints self() {
        return member(nodeId);
    }

    public MemberEndpoints member(final int id) {
        return members().stream().filter(member -> member.id() == id).findFirst().orElseThrow();
    }

    /** Returns the endpoints for clients: {@code 0=host:port,1=host:port,…}. */
    public String ingress() {
        return MemberEndpoints.ingressEndpoints(members());
    }

    /**
     * Returns a channel to the control service of each other node. It follows that node to a new
     * host.
     */
    public List<ControlChannel> otherNodes(final Supplier<Identity> key) {
        return memberIds().stream()
                .filter(id -> id != nodeId)
                .map(
                        id ->
                                new ControlChannel(
                                        () ->
                                                IngressEndpoints.addresses(member(id).ingress())
                                                        .get(0),
                                        key))
                .toList();
    }

    public List<Integer> memberIds() {
        return members().stream().map(MemberEndpoints::id).toList();
    }

    private static int nodeId(final ProcessProperties properties) {
        properties.requiredText("berth.node.id", "the member id of this node, from 0");
        return properties.number("berth.node.id", -1, 0, 1_000);
    }

    private static List<MemberEndpoints> members(
            final ProcessProperties properties, final int nodeId) {
        final String text =
                properties.requiredText(
                        MemberEndpoints.KEY,
                        "id,ingress,consensus,log,catchup,archive of each member, members separated"
                                + " by |");
        final List<MemberEndpoints> members = MemberEndpoints.parse(text);
        for (final MemberEndpoints member : members) {
            if (member.id() == nodeId) {
                return members;
            }
        }
        throw ProcessProperties.bad(
                "berth.node.id",
                Integer.toString(nodeId),
                "the id of one of the members in " + MemberEndpoints.KEY);
    }

    private static Path path(
            final ProcessProperties properties, final String key, final String what) {
        return properties.requiredPath(key, what).toAbsolutePath().normalize();
    }

    private static Path aeronDir(
            final ProcessProperties properties, final int nodeId, final Path nodeDir) {
        if (properties.text("berth.aeron.dir") != null) {
            return path(properties, "berth.aeron.dir", "the directory of the media driver");
        }
        final Path sharedMemory = Path.of("/dev/shm");
        final Path base =
                Files.isDirectory(sharedMemory)
                        ? sharedMemory
                        : Path.of(System.getProperty("java.io.tmpdir"));
        return base.resolve(
                "berth-node-" + nodeId + "-" + Integer.toHexString(nodeDir.toString().hashCode()));
    }

    /** Rejects a driver directory that overlaps persistent data. It may be inside nodeDir. */
    private static void requireApart(
            final Path aeronDir, final Path nodeDir, final Path keysFile, final Path backups) {
        final Map<String, Path> lasting = new LinkedHashMap<>();
        lasting.put("berth.node.dir", nodeDir);
        lasting.put("the archive of berth.node.dir", nodeDir.resolve("archive"));
        lasting.put("the log of berth.node.dir", nodeDir.resolve("cluster"));
        lasting.put("berth.backup.dir", backups);
        if (keysFile != null) {
            lasting.put("berth.keys.file", keysFile.toAbsolutePath().normalize());
        }
        try {
            DriverDirectory.requireApart("berth.aeron.dir", aeronDir, lasting);
        } catch (final IllegalArgumentException e) {
            throw new ConfigurationException(e.getMessage());
        }
    }

    private static KeyFile keys(final Path path) {
        try {
            return KeyFile.load(path);
        } catch (final IllegalArgumentException e) {
            throw new ConfigurationException("berth.keys.file: " + e.getMessage());
        }
    }

    /** Returns whether the media driver, the archive and the consensus module share a thread. */
    public boolean sharesThread() {
        return profile.sharesThread(access.tls().links().isOn());
    }
}
