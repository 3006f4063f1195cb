package io.berth.events.rocks;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** RocksDB has failed, so the member's state can no longer be trusted. */
public final class StoreFailure extends RuntimeException {

    private final boolean isDamage;

    StoreFailure(final RocksDBException cause) {
        super("RocksDB failed: " + cause.getMessage(), cause);
        isDamage =
                cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Corruption;
    }

    /** Returns whether a file is corrupt, so that a restart alone would not help. */
    public boolean isDamage() {
        return isDamage;
    }
}
