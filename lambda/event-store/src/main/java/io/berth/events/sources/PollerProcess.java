package io.berth.events.sources;

import io.berth.concurrent.BackgroundThread;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.IoUtil;

/**
 * Keeps one process running for some mappings, until it is assigned none. No method blocks.
 * Thread-safe.
 */
final class PollerProcess {
    /** The exit code after an {@link OutOfMemoryError} outside a poller. */
    static final int OUT_OF_MEMORY = 3;

    /**
     * A process that has run for this long is restarted without the pause that earlier failures
     * have earned.
     */
    private static final long STABLE_MS = 60_000;

    private final PollerJvm jvm;
    private final PollerRequests requests;
    private final Consumer<MappingKey> onExceededMemory;
    private final Consumer<String> log;
    private final BackgroundThread thread = new BackgroundThread("berth-pollers", 0, this::run);
    private volatile long heardMs;

    // Guarded by this.
    private final Map<MappingKey, PollerMessage.Progress> progress = new HashMap<>();

    /** The last revision in which each mapping was to be polled. */
    private final Map<MappingKey, Long> activeIn = new HashMap<>();

    private PollerMessage.Assign assigned;
    private long reportedRevision;
    private PollerLink link;
    private String problem = "";

    PollerProcess(
            final PollerJvm jvm,
            final PollerRequests requests,
            final Consumer<MappingKey> onExceededMemory,
            final Consumer<String> log) {
        this.jvm = jvm;
        this.requests = requests;
        this.onExceededMemory = onExceededMemory;
        this.log = log;
    }

    /**
     * Replaces the mappings. The first call starts the process, and one without mappings must be
     * the last.
     */
    synchronized void assign(final PollerMessage.Assign wanted) {
        if (assigned == null) {
            thread.start();
        }
        assigned = wanted;
        activeIn.values().removeIf(revision -> revision < reportedRevision);
        wanted.mappings().stream()
                .filter(mapping -> wanted.brokerOf(mapping).isPresent())
                .forEach(mapping -> activeIn.put(MappingKey.of(mapping), wanted.revision()));
        if (wanted.mappings().isEmpty()) {
            thread.close();
        }
        if (link != null) {
            link.send(wanted);
        } else {
            reportedRevision = wanted.revision();
        }
    }

    synchronized MappingInfo describe(final Mapping mapping) {
        final MappingKey key = MappingKey.of(mapping);
        final boolean mayPoll = activeIn.getOrDefault(key, -1L) >= reportedRevision;
        final PollerMessage.Progress known = progress.get(key);
        return known == null
                ? new MappingInfo(mapping, mayPoll, problem, 0, 0)
                : new MappingInfo(
                        mapping,
                        mayPoll || known.polling(),
                        known.problem(),
                        known.processed(),
                        known.failed());
    }

    private void run() {
        int failures = 0;
        do {
            final long startMs = Poller.nowMs();
            final String cause = runOnce();
            failures = Poller.nowMs() - startMs >= STABLE_MS ? 1 : failures + 1;
            onExit(cause);
            if (!thread.isStopped()) {
                log.accept("warning: a poller process " + cause);
            }
        } while (!thread.pause(Poller.backoffMs(failures)));
    }

    /** Runs a process until it exits, and returns why it did. */
    private String runOnce() {
        final Path temporary = jvm.directory().resolve(UUID.randomUUID().toString());
        try {
            final Process process = jvm.start(Files.createDirectories(temporary));
            heardMs = Poller.nowMs();
            killWhenSilent(process);
            serve(new PollerLink(process.getInputStream(), process.getOutputStream()));
            final int code = process.destroyForcibly().onExit().join().exitValue();
            if (isSilent()) {
                return "stopped responding";
            }
            return code == OUT_OF_MEMORY ? "ran out of memory" : "exited with code " + code;
        } catch (final IOException failure) {
            return "could not start: " + failure.getMessage();
        } finally {
            IoUtil.delete(temporary.toFile(), true);
        }
    }

    private boolean isSilent() {
        return Poller.nowMs() - heardMs >= jvm.silenceMs();
    }

    private void killWhenSilent(final Process process) {
        if (isSilent()) {
            process.toHandle().destroyForcibly();
        } else if (process.isAlive()) {
            CompletableFuture.delayedExecutor(
                            jvm.silenceMs() / 4, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> killWhenSilent(process));
        }
    }

    private void serve(final PollerLink opened) {
        synchronized (this) {
            link = opened;
            link.send(new PollerMessage.Setup(PollerJvm.properties()));
            link.send(assigned);
        }
        try {
            while (true) {
                final PollerMessage message = opened.receive();
                heardMs = Poller.nowMs();
                if (message instanceof PollerMessage.Status status) {
                    onStatus(status);
                    status.pollers().stream()
                            .filter(PollerMessage.Progress::exceededMemory)
                            .forEach(poller -> onExceededMemory.accept(poller.key()));
                } else if (message instanceof PollerMessage.Warning warning) {
                    log.accept(warning.line());
                } else {
                    requests.serve(message, opened);
                }
            }
        } catch (final IOException exited) {
            // The exit code gives the cause.
        }
    }

    private synchronized void onStatus(final PollerMessage.Status status) {
        reportedRevision = Math.max(reportedRevision, status.revision());
        problem = "";
        progress.clear();
        status.pollers().forEach(poller -> progress.put(poller.key(), poller));
    }

    private synchronized void onExit(final String cause) {
        link = null;
        progress.clear();
        reportedRevision = assigned.revision();
        problem = "Its poller process " + cause + ". Berth restarts the process.";
    }
}
