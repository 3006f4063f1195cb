package io.berth.cluster;

/**
 * A log entry that an operator has told this node to skip (rule 32).
 *
 * @param position the entry's end position in bytes, as the node's error message reports it.
 * @param isCompared whether the skip requires the rolling digest to equal {@code digestBefore}.
 * @param digestBefore the expected rolling digest before the entry, or 0 if it is not compared.
 */
public record EntrySkip(long position, boolean isCompared, long digestBefore) {
    /** Returns a skip that applies whatever the digest is. */
    public static EntrySkip at(final long position) {
        return new EntrySkip(position, false, 0);
    }

    /** Returns a skip that applies only if the state has this rolling digest. */
    public static EntrySkip at(final long position, final long digestBefore) {
        return new EntrySkip(position, true, digestBefore);
    }

    boolean fits(final long rollingDigest) {
        return !isCompared || digestBefore == rollingDigest;
    }

    /** Returns the configuration syntax: the position and, if compared, a colon and the digest. */
    @Override
    public String toString() {
        return isCompared ? position + ":" + digest(digestBefore) : Long.toString(position);
    }

    /** Formats a digest as 16 hexadecimal digits. */
    public static String digest(final long rollingDigest) {
        return String.format("%016x", rollingDigest);
    }
}
