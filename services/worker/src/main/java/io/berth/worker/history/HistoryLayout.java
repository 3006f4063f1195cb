package io.berth.worker.history;

/**
 * The little-endian layout of a history file: a header, fixed-size records, then zeros. A record's
 * kind is written last, so a record is complete if its kind is not 0.
 */
public final class HistoryLayout {
    public static final long MAGIC = 0x5453494848545242L; // "BRTHHIST"
    public static final int VERSION = 1;

    public static final int HEADER_LENGTH = 256;
    public static final int MAGIC_OFFSET = 0;
    public static final int VERSION_OFFSET = 8;
    public static final int RECORD_LENGTH_OFFSET = 12;
    public static final int SOURCE_KIND_OFFSET = 16;
    public static final int NAME_LENGTH_OFFSET = 20;
    public static final int PID_OFFSET = 24;

    /** The file's creation time in epoch milliseconds, for information only. */
    public static final int MADE_OFFSET = 32;

    /** Records dropped so far; written with release order. */
    public static final int DROPPED_OFFSET = 40;

    public static final int NAME_OFFSET = 64;
    public static final int MAX_NAME = HEADER_LENGTH - NAME_OFFSET;

    public static final int RECORD_LENGTH = 64;
    public static final int KIND_OFFSET = 0;
    public static final int SMALL_OFFSET = 4;
    public static final int TIME_OFFSET = 8;
    public static final int A_OFFSET = 16;
    public static final int B_OFFSET = 24;
    public static final int C_OFFSET = 32;
    public static final int D_OFFSET = 40;
    public static final int E_OFFSET = 48;
    public static final int F_OFFSET = 56;

    private HistoryLayout() {}
}
