package io.berth.explore;

/** A 64-bit hash of a sequence of numbers. Single threaded. */
final class SequenceHash {
    private long hash;

    SequenceHash add(final long value) {
        hash = of(hash, value);
        return this;
    }

    long value() {
        return hash;
    }

    /** Returns the hash of a sequence after appending {@code value}. */
    static long of(final long hash, final long value) {
        long mixed = (hash ^ value * 0x9E37_79B9_7F4A_7C15L) * 0xBF58_476D_1CE4_E5B9L;
        mixed ^= mixed >>> 29;
        return mixed * 0x94D0_49BB_1331_11EBL + 0x2545_F491_4F6C_DD1DL;
    }
}
