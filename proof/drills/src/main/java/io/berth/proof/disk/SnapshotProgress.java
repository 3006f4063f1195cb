package io.berth.proof.disk;

import io.berth.errors.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/** Reads from a node's files how far its next snapshot has come. */
final class SnapshotProgress {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long LOOK_AGAIN_NS = 50_000;

    private final Path archive;
    private final Path list;
    private final long lastRecording;
    private final long listLength;

    /** The stages of a snapshot, in their order. */
    enum Stage {
        /** The service copies its state, and nothing is written yet. */
        COPYING,
        RECORDING_SERVICE,
        RECORDING_CONSENSUS_MODULE,
        /** Both parts are in the list of recordings, but may not be synced. */
        LISTED
    }

    /** No snapshot or election may be under way. */
    SnapshotProgress(final Path nodeDir) {
        archive = nodeDir.resolve("archive");
        list = nodeDir.resolve("cluster").resolve("recording.log");
        lastRecording = lastRecording();
        listLength = list.toFile().length();
    }

    Stage stage() {
        if (list.toFile().length() > listLength) {
            return Stage.LISTED;
        }
        final long begun = lastRecording() - lastRecording;
        return begun <= 0
                ? Stage.COPYING
                : begun == 1 ? Stage.RECORDING_SERVICE : Stage.RECORDING_CONSENSUS_MODULE;
    }

    /** Polls quickly, because a stage lasts only milliseconds. */
    void await(final Stage wanted) {
        final long fromNs = System.nanoTime();
        while (stage().compareTo(wanted) < 0) {
            if (System.nanoTime() - fromNs > LIMIT.toNanos()) {
                throw new Failure("a snapshot has not reached the stage " + wanted);
            }
            LockSupport.parkNanos(LOOK_AGAIN_NS);
        }
    }

    /** A segment's name begins with the ID of its recording. */
    private long lastRecording() {
        return Arrays.stream(archive.toFile().list())
                .filter(name -> name.endsWith(".rec"))
                .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('-'))))
                .max()
                .orElse(0);
    }
}
