package io.berth.placement.snapshot;

/** State as it was after one log entry, which one other thread may write while entries go on. */
@FunctionalInterface
public interface SnapshotSource {
    void writeTo(SnapshotSink sink);

    default SnapshotSource andThen(final SnapshotSource next) {
        return sink -> {
            writeTo(sink);
            next.writeTo(sink);
        };
    }
}
