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

    /** The service's counters. */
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
        /** The log position of the last skipped entry (rule 32), or 0 if none since the start. */
        SKIPPED_POSITION("berth-skipped-position"),
        /** The rolling digest before the last skipped entry. */
        SKIPPED_DIGEST_BEFORE("berth-skipped-digest-before"),
        /** The rolling digest after the last skipped entry. */
        SKIPPED_DIGEST_AFTER("berth-skipped-digest-after"),
        /** The number of entries skipped since the node started. */
        SKIPPED_ENTRIES("berth-skipped-entries"),
        CELL_EPOCH("berth-cell-epoch"),
        PROVEN_BACK("berth-proven-back"),
        CELL_HELD("berth-cell-held"),
        /** Bytes that all threads of this process have allocated. */
        ALLOCATED_BYTES("berth-allocated-bytes"),
        /** Garbage collections of this process. */
        COLLECTIONS("berth-collections"),
        /** The free disk space in bytes, or -1 before the first check. */
        DISK_FREE("berth-disk-free"),
        /** 0 if disk space is ample, 1 if it is short, 2 if clients must pause their calls. */
        DISK_LEVEL("berth-disk-level"),
        /** The time of the newest backup's state in seconds since 1970, or 0 if there is none. */
        BACKUP_TIME("berth-backup-time"),
        /** The seconds between backups, or 0 if backups are disabled. */
        BACKUP_INTERVAL("berth-backup-interval"),
        BACKUP_FAILURES("berth-backup-failures"),
        /** The cluster's current feature level. */
        FEATURE_LEVEL("berth-feature-level"),
        /** The feature level that takes effect in the next leadership term. */
        NEXT_FEATURE_LEVEL("berth-next-feature-level"),
        /** The highest feature level that this node supports. */
        NEWEST_FEATURE_LEVEL("berth-newest-feature-level"),
        /** Slots that bookings hold. */
        BOOKINGS_HELD("berth-bookings-held"),
        /** The bookings that were mostly busy according to their workers' last reports. */
        BOOKINGS_RUNNING("berth-bookings-running"),
        /** The finished runs on booked slots that workers have reported. */
        BOOKED_RUNS("berth-booked-runs"),
        /** 1 if sessions must log in with a key, otherwise 0. */
        KEYS_REQUIRED("berth-keys-required"),
        /** The number of messages denied by their key's role or tenants. */
        NOT_ALLOWED("berth-not-allowed"),
        /** 1 if the node's data is damaged, otherwise 0. */
        DAMAGED("berth-damaged"),
        /** The number of function code files that the node still has to fetch. */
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

    /** Publishes digests. The position is zeroed first and set last, to expose torn reads. */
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

    /** Publishes a skipped entry, with the write order of {@link #digestMark}. */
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
