package io.berth.ops.doctor;

/** The severity of a finding. */
public enum Level {
    /** The setting is as recommended, or irrelevant to this profile. */
    OK,

    /** A node runs, but more slowly or with more stalls than necessary. */
    WARNING,
    /** A node does not start, or misses the goals of its profile. */
    FAIL
}
