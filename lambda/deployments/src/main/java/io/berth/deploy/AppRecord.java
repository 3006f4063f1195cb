package io.berth.deploy;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.storage.Sha256;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An application's entry in its tenant's document.
 *
 * @param current the release that was last deployed completely, or null.
 * @param previous the one before it, or null.
 * @param unfinished the releases of which parts may be in the cluster.
 * @param holder the command that is changing the application or did not finish, or null.
 */
public record AppRecord(Entry current, Entry previous, List<Entry> unfinished, Holder holder) {
    public static final AppRecord NONE = new AppRecord(null, null, List.of(), null);

    /**
     * A stored release. Nodes keep its file and its zips because of the fields named archive.
     *
     * @param origin null if it is not recorded.
     */
    public record Entry(
            int number,
            long deployedAtMs,
            String archive,
            List<Zip> code,
            @JsonInclude(JsonInclude.Include.NON_NULL) Origin origin) {
        public Entry {
            if (!Sha256.isDigest(archive)) {
                throw new IllegalArgumentException("a release needs the digest of its file");
            }
        }

        Entry deployedNow() {
            return new Entry(number, System.currentTimeMillis(), archive, code, origin);
        }

        public Entry from(final Origin other) {
            return new Entry(number, deployedAtMs, archive, code, other);
        }
    }

    /** A zip that a release needs. */
    record Zip(String archive) {}

    public AppRecord {
        unfinished = List.copyOf(unfinished);
    }

    public int nextNumber() {
        return 1
                + Stream.of(current, previous)
                        .filter(Objects::nonNull)
                        .mapToInt(Entry::number)
                        .max()
                        .orElse(0);
    }

    /** Returns the releases whose resources the application may have. */
    List<Entry> known() {
        return Stream.concat(Stream.ofNullable(current), unfinished.stream()).toList();
    }

    /** Returns the project that the application belongs to, or null if none is recorded. */
    public Origin origin() {
        return known().stream().findFirst().map(Entry::origin).orElse(null);
    }

    AppRecord heldBy(final Holder other) {
        return new AppRecord(current, previous, unfinished, other);
    }

    /** Adds a release that is about to be deployed. Null adds none. */
    AppRecord intending(final Entry next) {
        return next == null || known().stream().anyMatch(one -> one.archive.equals(next.archive))
                ? this
                : new AppRecord(
                        current,
                        previous,
                        Stream.concat(unfinished.stream(), Stream.of(next)).toList(),
                        holder);
    }

    /** Returns the record once the cluster has exactly this release, or nothing for null. */
    AppRecord finishedWith(final Entry next) {
        if (next == null) {
            return NONE;
        }
        return current != null && next.equals(current.from(next.origin))
                ? new AppRecord(next, previous, List.of(), null)
                : new AppRecord(next.deployedNow(), current, List.of(), null);
    }

    /** Returns whether a deployment has begun its rollouts, and has not ended them. */
    public boolean isRollingOut() {
        return holder != null && holder.action().equals(Holder.ROLLOUT);
    }

    public String state() {
        if (holder == null) {
            return "deployed";
        }
        return holder.action() + (holder.isActive() ? " in progress" : " interrupted");
    }
}
