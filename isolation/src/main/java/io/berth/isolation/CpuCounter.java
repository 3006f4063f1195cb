package io.berth.isolation;

import java.nio.file.Path;
import java.util.Collection;

/** Counts the CPU time of a set of threads that changes. For one thread at a time. */
public interface CpuCounter {
    /** The CPU time used since the previous call. It is never negative. */
    long takeNs();

    /** The directories in /proc of those threads that are alive and known. */
    Collection<Path> threads();
}
