package io.berth.kernel;

import java.nio.file.Path;
import java.util.Collection;

/** Counts the CPU time of a changing set of threads. Not thread safe. */
public interface CpuCounter {
    /** Returns the CPU time used since the previous call, which is never negative. */
    long takeNs();

    /** Returns the /proc directories of the known live threads. */
    Collection<Path> threads();
}
