package io.berth.node.group;

import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeProfile;
import io.berth.node.member.NodeStartException;
import io.berth.node.network.LinkPort;
import io.berth.tls.LinkSettings;
import io.berth.transport.DriverSetup;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The host resources that a node requires, for checking a host before the node starts.
 *
 * @param aeronDir the media driver's shared-memory directory.
 * @param sharedMemoryBytes the free shared memory required at start.
 * @param lowStorageBytes the free disk space below which clients pause new calls.
 * @param fileSyncLevel what is synced to disk: 0 nothing, 1 data, 2 data and metadata.
 * @param sessions the maximum number of client and worker sessions.
 * @param configuration the configuration, or null if the profile's defaults apply.
 */
public record NodeNeeds(
        NodeProfile profile,
        Path nodeDir,
        Path aeronDir,
        long sharedMemoryBytes,
        long lowStorageBytes,
        int fileSyncLevel,
        int sessions,
        NodeConfiguration configuration) {

    public static NodeNeeds of(final NodeConfiguration configuration) {
        return new NodeNeeds(
                configuration.profile(),
                configuration.nodeDir(),
                configuration.aeronDir(),
                configuration.minSharedMemory() >= 0
                        ? configuration.minSharedMemory()
                        : StartChecks.neededSharedMemory(configuration),
                configuration.lowStorageBytes(),
                configuration.fileSyncLevel(),
                configuration.maxSessions(),
                configuration);
    }

    /** Returns the requirements of a node with a profile's default settings. */
    public static NodeNeeds of(final NodeProfile profile, final Path nodeDir) {
        return new NodeNeeds(
                profile,
                nodeDir,
                Path.of("/dev/shm"),
                StartChecks.neededSharedMemory(
                        profile,
                        profile.logTermLength,
                        profile.egressTermLength,
                        NodeConfiguration.DEFAULT_SESSIONS),
                NodeConfiguration.DEFAULT_LOW_STORAGE,
                0,
                NodeConfiguration.DEFAULT_SESSIONS,
                null);
    }

    /** Returns a copy in which only the profile differs. */
    public NodeNeeds withProfile(final NodeProfile other) {
        return new NodeNeeds(
                other,
                nodeDir,
                aeronDir,
                sharedMemoryBytes,
                lowStorageBytes,
                fileSyncLevel,
                sessions,
                configuration);
    }

    public LinkSettings links() {
        return configuration == null ? LinkSettings.OFF : configuration.access().tls().links();
    }

    /** Returns the buffer size that each socket needs, in bytes. */
    public int socketBufferLength() {
        return DriverSetup.SOCKET_BUFFER_LENGTH;
    }

    /** Returns the maximum frame length in bytes, excluding UDP and IP headers. */
    public int mtuLength() {
        return DriverSetup.DATAGRAM_LENGTH;
    }

    /** Describes the first endpoint that cannot be bound, or returns empty if all can. */
    public Optional<String> portProblem() {
        if (configuration == null) {
            return Optional.empty();
        }
        try {
            StartChecks.ports(configuration);
            return links().isOn()
                    ? LinkPort.of(configuration.self().ingress()).whyNotFree()
                    : Optional.empty();
        } catch (final NodeStartException problem) {
            return Optional.of(problem.getMessage());
        }
    }
}
