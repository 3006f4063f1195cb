package io.berth.ops.code;

import io.berth.code.BadCode;
import io.berth.packaging.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Detects file changes by polling, which suits shared folders and editors that replace files. */
public final class ChangeWatch {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The minimum ratio of pause to scan time, which limits CPU use for large trees. */
    private static final int REST_FACTOR = 10;

    private final List<Scan> scans;
    private List<Object> known;
    private long lookNs;

    /** Lists files that are watched. Results are equal while nothing changes. */
    public interface Scan {
        Object run() throws IOException;
    }

    public ChangeWatch(final List<Path> paths) {
        this(paths, List.of());
    }

    /** Watches the paths, and the files that further scans find. */
    public ChangeWatch(final List<Path> paths, final List<Scan> more) {
        scans = new ArrayList<>(more);
        paths.forEach(path -> scans.add(() -> new SourceTree(LocalCode.built(path))));
        known = look();
    }

    /** Waits until files have changed and are stable again. Returns false on interrupt. */
    public boolean await() {
        List<Object> last = known;
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(Math.max(LOOK_NS, REST_FACTOR * lookNs));
            final List<Object> now = look();
            if (!now.equals(known) && now.equals(last)) {
                known = now;
                return true;
            }
            last = now;
        }
        return false;
    }

    private List<Object> look() {
        final long startNs = System.nanoTime();
        final List<Object> looks = new ArrayList<>();
        for (final Scan scan : scans) {
            try {
                looks.add(scan.run());
            } catch (final IOException | BadCode ex) {
                looks.add(ex.toString());
            }
        }
        lookNs = System.nanoTime() - startNs;
        return looks;
    }
}
