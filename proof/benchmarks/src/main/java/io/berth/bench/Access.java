package io.berth.bench;

/** How a benchmark distributes calls over functions. */
public enum Access {
    /** All functions are equally likely. */
    UNIFORM,

    /** A Zipf distribution with exponent 1.0: a few functions get most of the calls. */
    ZIPF,

    /** Only one function is called, so its data stays in the CPU caches. */
    SINGLE
}
