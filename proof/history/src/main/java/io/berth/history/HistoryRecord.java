package io.berth.history;

import io.berth.worker.history.RecordKind;

/** A mutable, reusable history record. The meaning of its numeric fields depends on its kind. */
public final class HistoryRecord {
    /** The number of the recording process, as assigned by the reader. */
    int source;

    RecordKind kind;
    int small;
    long timeNs;
    long a;
    long b;
    long c;
    long d;
    long e;
    long f;

    /** Returns when the record was written, on the clock that a machine's processes share. */
    public long timeNs() {
        return timeNs;
    }

    /** Sets all fields except the source and the time. */
    void set(
            final RecordKind newKind,
            final int newSmall,
            final long newA,
            final long newB,
            final long newC,
            final long newD,
            final long newE,
            final long newF) {
        kind = newKind;
        small = newSmall;
        a = newA;
        b = newB;
        c = newC;
        d = newD;
        e = newE;
        f = newF;
    }

    void copyFrom(final HistoryRecord other) {
        source = other.source;
        kind = other.kind;
        small = other.small;
        timeNs = other.timeNs;
        a = other.a;
        b = other.b;
        c = other.c;
        d = other.d;
        e = other.e;
        f = other.f;
    }

    @Override
    public String toString() {
        return kind + " small=" + small + " at " + timeNs + " from " + source + ": " + a + " " + b
                + " " + c + " " + d + " " + e + " " + f;
    }
}
