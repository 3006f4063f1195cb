package io.berth.bench.peers.jraft;

import java.nio.file.Path;
import java.util.List;

/**
 * The command line arguments of a JRaft peer.
 *
 * @param index this peer's index in {@code peers}; peer 0 becomes the leader.
 * @param peers the address and port of each peer.
 * @param frontPort the port on which the leader accepts clients.
 * @param isSynced whether an entry is synced to disk before it is acknowledged.
 * @param directory the directory of the peer's Raft log.
 * @param keys the file with the keys that sign placements.
 * @param aeronDirectory the directory of the leader's media driver.
 * @param markFile the file whose creation asks the leader to have all state digests reported.
 */
record JraftArguments(
        int index,
        List<String> peers,
        int frontPort,
        boolean isSynced,
        Path directory,
        Path keys,
        Path aeronDirectory,
        Path markFile) {

    boolean isFirst() {
        return index == 0;
    }

    /** Returns the arguments in the form that {@link #parse} reads. */
    List<String> format() {
        return List.of(
                Integer.toString(index),
                String.join(",", peers),
                Integer.toString(frontPort),
                Boolean.toString(isSynced),
                directory.toString(),
                keys.toString(),
                aeronDirectory.toString(),
                markFile.toString());
    }

    static JraftArguments parse(final String[] args) {
        return new JraftArguments(
                Integer.parseInt(args[0]),
                List.of(args[1].split(",")),
                Integer.parseInt(args[2]),
                Boolean.parseBoolean(args[3]),
                Path.of(args[4]),
                Path.of(args[5]),
                Path.of(args[6]),
                Path.of(args[7]));
    }
}
