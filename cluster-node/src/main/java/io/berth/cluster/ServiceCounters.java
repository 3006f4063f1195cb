package io.berth.cluster;

import io.aeron.Aeron;
import io.aeron.Counter;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/**
 * Counters of the clustered service in the node's counters file. Type ids and labels are stable.
 * Single writer.
 */
public final class ServiceCounters implements AutoCloseable {
    /** Type id of the first counter; the others follow in the order of {@link Kind}. */
    public static final int FIRST_TYPE_ID = 5001;

    /** One counter each. */
    public enum Kind {
        DIGEST_POSITION("berth-digest-position"),
        DIGEST_ENTRIES("berth-digest-entries"),
        DIGEST_ROLLING("berth-digest-rolling"),
        DIGEST_STRUCTURAL("berth-digest-structural"),
        UNDECODABLE("berth-undecodable"),
        OUTBOX_DROPPED("berth-outbox-dropped"),
        OUTBOX_WAITING("berth-outbox-waiting"),
        INTERNAL_ERRORS("berth-internal-errors"),
        KEYS_MISSING("berth-keys-missing"),
        CELL_INITIALISED("berth-cell-initialised"),
        ENTRIES("berth-entries"),
        SNAPSHOTS_TAKEN("berth-snapshots-taken"),
        /**
         * Log position of the newest entry that was left out (rule 32); 0: none since the start.
         */
        SKIPPED_POSITION("berth-skipped-position"),
        /** Rolling digest before that entry. */
        SKIPPED_DIGEST_BEFORE("berth-skipped-digest-before"),
        /** Rolling digest after that entry. */
        SKIPPED_DIGEST_AFTER("berth-skipped-digest-after"),
        /** Entries left out since the start. */
        SKIPPED_ENTRIES("berth-skipped-entries"),
        CELL_EPOCH("berth-cell-epoch"),
        PROVEN_BACK("berth-proven-back"),
        CELL_HELD("berth-cell-held"),
        /** Bytes that all threads of this process have allocated. */
        ALLOCATED_BYTES("berth-allocated-bytes"),
        /** Garbage collections of this process. */
        COLLECTIONS("berth-collections"),
        /** Bytes that the node may still write to its disk; -1: not known yet. */
        DISK_FREE("berth-disk-free"),
        /** 0: the disk has room, 1: an operator should make some, 2: clients hold calls back. */
        DISK_LEVEL("berth-disk-level"),
        /** Of the state in the node's newest backup, in seconds since 1970; 0: it has none. */
        BACKUP_TIME("berth-backup-time"),
        /** Seconds between two backups; 0: the node writes none. */
        BACKUP_INTERVAL("berth-backup-interval"),
        BACKUP_FAILURES("berth-backup-failures"),
        /** What the cell decides by. */
        FEATURE_LEVEL("berth-feature-level"),
        /** What it is to decide by from the next term on. */
        NEXT_FEATURE_LEVEL("berth-next-feature-level"),
        /** What this node could decide by. */
        NEWEST_FEATURE_LEVEL("berth-newest-feature-level"),
        /** Slots that bookings hold. */
        BOOKINGS_HELD("berth-bookings-held"),
        /** Bookings that were running most of the time when their workers last told. */
        BOOKINGS_RUNNING("berth-bookings-running"),
        /** Runs under bookings that have ended, as far as their workers have told. */
        BOOKED_RUNS("berth-booked-runs"),
        /** 1: a session needs a key. */
        KEYS_REQUIRED("berth-keys-required"),
        /** Messages that the role or tenants of their key did not allow. */
        NOT_ALLOWED("berth-not-allowed"),
        /** 1: the data of the node is damaged. */
        DAMAGED("berth-damaged"),
        /** Files of code that the node still has to fetch. */
        MISSING_CODE("berth-missing-code");

        private final String label;

        Kind(final String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }

        public int typeId() {
            return FIRST_TYPE_ID + ordinal();
        }
    }

    private final List<Counter> counters = new ArrayList<>();

    public ServiceCounters(final Aeron aeron) {
        for (final Kind kind : Kind.values()) {
            counters.add(aeron.addCounter(kind.typeId(), kind.label()));
        }
    }

    void increment(final Kind kind) {
        final Counter counter = counters.get(kind.ordinal());
        counter.setRelease(counter.getPlain() + 1);
    }

    void set(final Kind kind, final long value) {
        counters.get(kind.ordinal()).setRelease(value);
    }

    /**
     * The position is written last, after the values that belong to it, and taken back before they
     * change.
     */
    void digestMark(
            final long position,
            final long entries,
            final long rollingDigest,
            final long structuralDigest) {
        set(Kind.DIGEST_POSITION, 0);
        set(Kind.DIGEST_ENTRIES, entries);
        set(Kind.DIGEST_ROLLING, rollingDigest);
        set(Kind.DIGEST_STRUCTURAL, structuralDigest);
        set(Kind.DIGEST_POSITION, position);
    }

    /** The position is written last, as with a digest mark. */
    void skipped(final long position, final long digestBefore, final long digestAfter) {
        set(Kind.SKIPPED_POSITION, 0);
        set(Kind.SKIPPED_DIGEST_BEFORE, digestBefore);
        set(Kind.SKIPPED_DIGEST_AFTER, digestAfter);
        increment(Kind.SKIPPED_ENTRIES);
        set(Kind.SKIPPED_POSITION, position);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(counters);
    }
}
