package io.berth.bench.peers.replica;

import io.berth.bench.latency.LoaderCommand;
import io.berth.bench.latency.SubjectProcess;
import io.berth.bench.peers.PeerGroup;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Helpers for benchmarked systems that run a {@link HeartReplica}: the key file, the load
 * generator, and the check that all replicas have equal state and reported no fault.
 */
public final class ReplicaGroup {
    /** The number of workers that the load generator simulates. */
    public static final int WORKERS = 2;

    private static final int START_LIMIT_S = 40;
    private static final long MARK_LIMIT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long KEY_ID = 1;

    private ReplicaGroup() {}

    /** Writes a key file for the simulated workers and returns its path. */
    public static Path writeKeys(final Path directory) {
        final List<KeyFile.Entry> entries = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            final byte[] key = new byte[PlacementMac.KEY_LENGTH];
            key[0] = (byte) (i + 1);
            entries.add(new KeyFile.Entry("worker-" + i, KEY_ID, key));
        }
        final Path file = directory.resolve("keys");
        KeyFile.write(file, entries);
        return file;
    }

    /** Waits until the leader accepts clients. */
    public static void awaitServing(final SubjectProcess leader) {
        leader.awaitLine(ServerReport.SERVING, START_LIMIT_S);
    }

    /** Waits until a peer has joined its group. */
    public static void awaitStarted(final SubjectProcess peer) {
        peer.awaitLine(ServerReport.STARTED, START_LIMIT_S);
    }

    /** Returns the command for a load generator that connects to the given port. */
    public static LoaderCommand loader(final int frontPort) {
        return new LoaderCommand(
                DecisionLoader.class.getName(),
                List.of(Integer.toString(frontPort), Integer.toString(WORKERS)),
                List.of());
    }

    /**
     * Makes all replicas report their state digests at one log position, and returns that report.
     *
     * @param group the servers, of which the first is the leader.
     * @throws IllegalStateException if a server reported a fault or the digests differ.
     */
    public static String check(final PeerGroup group) {
        final List<SubjectProcess> servers = group.servers();
        servers.forEach(ReplicaGroup::checkFaults);
        final int before = digests(servers.get(0)).size();
        final long endNs = System.nanoTime() + MARK_LIMIT_NS;
        while (true) {
            // Repeat the request: followers learn that an entry is committed only from the next
            // entry.
            requestMark(group);
            LockSupport.parkNanos(POLL_NS);
            servers.forEach(ReplicaGroup::checkFaults);
            if (servers.stream().allMatch(server -> digests(server).size() > before)) {
                return same(servers, before);
            }
            if (System.nanoTime() - endNs > 0) {
                throw new IllegalStateException(
                        "a replica did not report its state digest in time");
            }
        }
    }

    /** Returns the file whose creation asks the leader to have the state digests reported. */
    public static Path markFile(final PeerGroup group) {
        return group.memory().resolve("mark");
    }

    private static void requestMark(final PeerGroup group) {
        try {
            Files.writeString(markFile(group), "");
        } catch (final IOException ex) {
            throw new IllegalStateException("cannot request state digests: " + ex.getMessage(), ex);
        }
    }

    private static String same(final List<SubjectProcess> servers, final int index) {
        final String wanted = digests(servers.get(0)).get(index);
        for (final SubjectProcess server : servers) {
            if (!digests(server).get(index).equals(wanted)) {
                throw new IllegalStateException("a replica's state differs from the leader's");
            }
        }
        return wanted;
    }

    private static List<String> digests(final SubjectProcess server) {
        return server.lines().stream()
                .filter(line -> line.startsWith(ServerReport.DIGEST))
                .toList();
    }

    private static void checkFaults(final SubjectProcess server) {
        if (!server.isAlive()) {
            throw new IllegalStateException("a server has ended: " + server.lastLine());
        }
        server.lines().stream()
                .filter(line -> line.startsWith(ServerReport.FAULT))
                .findFirst()
                .ifPresent(
                        line -> {
                            throw new IllegalStateException(line);
                        });
    }
}
