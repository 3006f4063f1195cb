package io.berth.worker.load;

import io.berth.kernel.CpuCounter;
import io.berth.kernel.ProcFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
    private long startedThreads = -1;
    private long[] ids = {};

    /** The CPU time of each thread in {@link #ids} at its last reading. */
    private long[] readNs = {};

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
        findNewThreads(jvm.getTotalStartedThreadCount());
        long grownNs = 0;
        for (int i = 0; i < ids.length; i++) {
            final long ns = jvm.getThreadCpuTime(ids[i]); // -1 after the thread's exit
            if (ns > readNs[i]) {
                grownNs += ns - readNs[i];
                readNs[i] = ns;
            }
        }
        return grownNs;
    }

    /**
     * Lists the group's threads if any thread has started since the last time. Newer JDKs copy all
     * threads of the JVM for that, which takes milliseconds for a round of a hundred sandboxes.
     */
    private void findNewThreads(final long started) {
        if (started == startedThreads) {
            return;
        }
        startedThreads = started;
        final Map<Long, Long> known = new HashMap<>();
        for (int i = 0; i < ids.length; i++) {
            known.put(ids[i], readNs[i]);
        }
        final Thread[] threads = new Thread[2 * group.activeCount() + 1];
        ids =
                Arrays.stream(threads, 0, group.enumerate(threads))
                        .mapToLong(Thread::getId)
                        .toArray();
        readNs = Arrays.stream(ids).map(id -> known.getOrDefault(id, 0L)).toArray();
    }

    @Override
    public Collection<Path> threads() {
        return directories;
    }
}
