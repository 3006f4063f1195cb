package io.berth.proof.watch;

import io.berth.programs.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The heap that a JVM uses after a full collection. What a young collection leaves also includes
 * the dead objects of the old generation, which can accumulate for hours.
 */
record LiveHeap(long pid, long bytes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Pauses the JVM for a full collection. Returns null if that fails, as without a JDK. */
    static LiveHeap measure(final long pid, final Path gcLog) {
        final Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        final ProcessBuilder command =
                new ProcessBuilder(jcmd.toString(), Long.toString(pid), "GC.run")
                        .redirectErrorStream(true);
        try {
            if (!Subprocess.runUninterruptibly(command, "", TIMEOUT).succeeded()) {
                return null;
            }
        } catch (final IOException missing) {
            return null;
        }
        final GcLog log = new GcLog(gcLog);
        log.look();
        return log.heapAfter() < 0 ? null : new LiveHeap(pid, log.heapAfter());
    }
}
