package io.berth.worker.load;

import io.berth.isolation.CpuCounter;
import io.berth.isolation.ProcFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Counts the CPU time of the threads of a group in this JVM. What a thread has used between its
 * last reading and its exit is lost, since the JVM reports only living threads.
 */
public final class JvmThreads implements CpuCounter {
    private final ThreadGroup group;
    private final Collection<Path> directories = new ConcurrentLinkedQueue<>();
    private Map<Long, Long> nsByThread = Map.of();

    public JvmThreads(final ThreadGroup group) {
        this.group = group;
    }

    /** Tracks the calling thread's CPU wait time. Only a thread itself can find its kernel ID. */
    public void addCurrentThread() {
        try {
            directories.add(
                    ProcFiles.PROC.resolve(
                            Files.readSymbolicLink(ProcFiles.PROC.resolve("thread-self"))));
        } catch (final IOException ignored) {
            // The host does not report CPU wait times.
        }
    }

    @Override
    public long takeNs() {
        final ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
        if (!jvm.isThreadCpuTimeSupported()) {
            return 0;
        }
        final Thread[] threads = new Thread[2 * group.activeCount() + 1];
        final int count = group.enumerate(threads);
        final Map<Long, Long> before = nsByThread;
        nsByThread = new HashMap<>();
        long grownNs = 0;
        for (int i = 0; i < count; i++) {
            final long id = threads[i].getId();
            final long ns = jvm.getThreadCpuTime(id);
            nsByThread.put(id, Math.max(0, ns));
            grownNs += Math.max(0, ns - before.getOrDefault(id, 0L));
        }
        return grownNs;
    }

    @Override
    public Collection<Path> threads() {
        return directories;
    }
}
