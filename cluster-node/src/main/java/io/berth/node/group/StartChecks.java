package io.berth.node.group;

import com.sun.management.UnixOperatingSystemMXBean;
import io.berth.cluster.OldPeers;
import io.berth.cluster.ServiceCounters.Kind;
import io.berth.code.FileTrees;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.node.control.ControlClient;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeProfile;
import io.berth.node.member.NodeStartException;
import io.berth.placement.state.FeatureLevel;
import io.berth.wire.Identity;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Checks ports, shared memory and the other members before the start, so that a problem gets a
 * clear message.
 */
final class StartChecks {
    /** The bytes for counters, error logs, IPC between components and consensus traffic. */
    private static final long FIXED_SHARED_MEMORY = 24L << 20;

    private static final int TERMS_PER_BUFFER = 3;

    /** The assumed term length of ingress publications. Clients and workers choose the real one. */
    private static final int INGRESS_TERM_LENGTH = 128 << 10;

    /** The session limit if none is set and there is room. With the reserves, 1,000 workers fit. */
    private static final int GROWN_SESSIONS = 1_024;

    /** A session takes two file handles, and its peer's control requests take more. */
    private static final int HANDLES_PER_SESSION = 5;

    /** A member whose host is down must not delay the start for long. */
    private static final long MEMBER_WAIT_MS = 3_000;

    private StartChecks() {}

    /**
     * Returns the session limit. Unless it is set, it grows with the free shared memory, of which
     * it leaves half to other processes. It does not grow in the profile low-latency, where every
     * session slows every cycle.
     */
    static int sessionLimit(final NodeConfiguration configuration) {
        return sessionLimit(
                configuration,
                configuration.aeronDir().getParent().toFile().getUsableSpace(),
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : 0);
    }

    /** Returns the highest limit that a node with these settings can have on any host. */
    static int highestSessionLimit(final NodeConfiguration configuration) {
        return configuration.maySessionsGrow() && configuration.profile() == NodeProfile.DEV
                ? GROWN_SESSIONS
                : configuration.maxSessions();
    }

    static int sessionLimit(
            final NodeConfiguration configuration, final long freeBytes, final long fileHandles) {
        final long spareBytes = Math.max(0, freeBytes / 2 - neededSharedMemory(configuration));
        final long fitting =
                Math.min(
                        configuration.maxSessions()
                                + spareBytes / sessionLength(configuration.egressTermLength()),
                        fileHandles / HANDLES_PER_SESSION);
        return (int)
                Math.max(
                        configuration.maxSessions(),
                        Math.min(fitting, highestSessionLimit(configuration)));
    }

    private static long sessionLength(final int egressTermLength) {
        return (long) TERMS_PER_BUFFER * (INGRESS_TERM_LENGTH + egressTermLength);
    }

    /** Throws if one of this node's endpoints cannot be bound. */
    static void ports(final NodeConfiguration configuration) {
        for (final String[] endpoint : configuration.self().endpoints()) {
            final String host = MemberEndpoints.host(endpoint[1]);
            final InetSocketAddress address =
                    new InetSocketAddress(host, MemberEndpoints.port(endpoint[1]));
            final String what =
                    MemberEndpoints.KEY
                            + ": the "
                            + endpoint[0]
                            + " endpoint "
                            + endpoint[1]
                            + " of node "
                            + configuration.nodeId();
            if (address.isUnresolved()) {
                throw NodeStartException.badEnvironment(what + " has a host that does not resolve");
            }
            try (DatagramChannel channel = DatagramChannel.open()) {
                channel.bind(address);
            } catch (final BindException e) {
                final boolean foreign = e.getMessage() != null && e.getMessage().contains("assign");
                throw NodeStartException.badEnvironment(
                        what + (foreign ? " is not an address of this machine" : " is in use"));
            } catch (final IOException e) {
                throw NodeStartException.badEnvironment(
                        what + " can't be bound: " + FileTrees.reason(e));
            }
        }
    }

    /**
     * Throws if a running member is older than release 0.5. As its leader, this one would raise the
     * feature level beyond what that member supports, which ends it and cannot be undone.
     */
    static void otherMembers(final NodeConfiguration configuration, final Supplier<Identity> key) {
        final List<ControlChannel> others = configuration.otherNodes(key);
        final BlockingQueue<Map.Entry<String, Map<String, Long>>> reports =
                new LinkedBlockingQueue<>();
        for (final ControlChannel other : others) {
            BackgroundThread.daemons("berth-member-version")
                    .newThread(
                            () -> reports.add(Map.entry(other.address(), countersOf(other, key))))
                    .start();
        }
        try {
            for (int i = 0; i < others.size(); i++) {
                final Map.Entry<String, Map<String, Long>> report =
                        reports.poll(MEMBER_WAIT_MS, TimeUnit.MILLISECONDS);
                if (report == null
                        || counter(report.getValue(), Kind.FEATURE_LEVEL)
                                >= FeatureLevel.OLDEST_SERVED) {
                    return; // An older member cannot take part at that level.
                }
                final long newest = counter(report.getValue(), Kind.NEWEST_FEATURE_LEVEL);
                if (newest > 0 && newest < FeatureLevel.OLDEST_SERVED) {
                    throw NodeStartException.badConfiguration(
                            "the member at "
                                    + report.getKey()
                                    + " is older than release 0.5: "
                                    + OldPeers.UPGRADE_STEP);
                }
            }
        } catch (final InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    private static Map<String, Long> countersOf(
            final ControlChannel member, final Supplier<Identity> key) {
        try {
            return new ControlClient(member.address(), key.get()).report().byLabel();
        } catch (final IOException silent) {
            return Map.of();
        }
    }

    private static long counter(final Map<String, Long> counters, final Kind kind) {
        return counters.getOrDefault(kind.label(), 0L);
    }

    /** Throws if the media driver's file system has too little free space. */
    static void sharedMemory(final NodeConfiguration configuration) {
        final long needed =
                configuration.minSharedMemory() >= 0
                        ? configuration.minSharedMemory()
                        : neededSharedMemory(configuration);
        final Path directory = configuration.aeronDir().getParent();
        final long usable;
        try {
            final FileStore store = Files.getFileStore(directory);
            usable = store.getUsableSpace();
        } catch (final IOException e) {
            throw NodeStartException.badEnvironment(
                    "berth.aeron.dir: the space of "
                            + directory
                            + " can't be read: "
                            + FileTrees.reason(e));
        }
        if (usable < needed) {
            throw NodeStartException.badEnvironment(
                    "berth.aeron.dir: "
                            + directory
                            + " has "
                            + (usable >> 20)
                            + " MiB free and the node needs "
                            + (needed + (1 << 20) - 1 >> 20)
                            + " MiB (berth.log.term, berth.sessions.max or berth.shm.min change"
                            + " that)");
        }
    }

    /**
     * Returns the bytes needed with all sessions open. Session buffers are sparse files, so a
     * shortage would otherwise show up only as a crash on a later write.
     */
    static long neededSharedMemory(final NodeConfiguration configuration) {
        return neededSharedMemory(
                configuration.profile(),
                configuration.logTermLength(),
                configuration.egressTermLength(),
                configuration.maxSessions());
    }

    static long neededSharedMemory(
            final NodeProfile profile,
            final int logTermLength,
            final int egressTermLength,
            final int sessions) {
        final long log = (long) TERMS_PER_BUFFER * logTermLength;

        final long ipc = 2L * TERMS_PER_BUFFER * profile.ipcTermLength;
        return FIXED_SHARED_MEMORY + log + ipc + sessionLength(egressTermLength) * sessions;
    }
}
