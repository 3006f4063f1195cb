package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlException;
import io.berth.requests.SecretSource;
import io.berth.requests.SecretSource.Check;
import io.berth.requests.SecretSource.Document;
import io.berth.requests.SecretSource.Open;
import io.berth.requests.SecretSource.Opened;
import io.berth.requests.SecretSource.Revision;
import io.berth.worker.control.WorkerRoute;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Fetches the secrets of starting sandboxes, and retires the sandboxes whose secrets have changed.
 * It keeps no value. A node announces a change, and a regular check finds those whose announcement
 * was lost. Thread-safe.
 */
public final class SandboxSecrets implements WorkerRoute, AutoCloseable {
    private final SecretSource source;
    private final Duration interval;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(BackgroundThread.daemons("berth-secrets"));
    private final AtomicBoolean isChecking = new AtomicBoolean();

    /** Thrown if a sandbox cannot start until a person has acted. */
    static final class Unusable extends Exception {
        Unusable(final ControlException cause) {
            super("Sandbox.SecretUnavailable: " + cause.getMessage(), cause);
        }
    }

    /** The regular checks begin with the first sandbox that has a secret. */
    public SandboxSecrets(final SecretSource source, final Duration interval) {
        this.source = source;
        this.interval = interval;
    }

    /** The secrets of one sandbox. Close it when the sandbox is gone. */
    final class Watch implements AutoCloseable {
        private final Supplier<CompletableFuture<?>> retire;

        /** Null until the values have arrived. */
        private Revision revision;

        private long announcedEntries;
        private CompletableFuture<?> retired;

        private Watch(final Supplier<CompletableFuture<?>> retire) {
            this.retire = retire;
        }

        /** Returns the variables with the values of their references. */
        Map<String, String> open(final long sandboxId, final Map<String, String> variables)
                throws IOException, Unusable {
            if (variables.isEmpty()) {
                return variables;
            }
            watches.add(this);
            if (!isChecking.getAndSet(true)) {
                thread.scheduleWithFixedDelay(
                        () -> check(0),
                        interval.toMillis(),
                        interval.toMillis(),
                        TimeUnit.MILLISECONDS);
            }
            try {
                Opened opened;
                do {
                    opened = source.open(new Open(sandboxId, announcedEntries(), variables));
                } while (!accept(opened.revision()));
                return opened.variables();
            } catch (final ControlException lasting) {
                throw new Unusable(lasting);
            } catch (final IOException passing) {
                throw new IOException(
                        "no node provides its secrets: " + passing.getMessage(), passing);
            }
        }

        private synchronized long announcedEntries() {
            return announcedEntries;
        }

        /** Rejects values that an announcement has overtaken. */
        private synchronized boolean accept(final Revision read) {
            revision = read.entries() < announcedEntries ? null : read;
            return revision != null;
        }

        /** Returns the document to check, unless the values are still to come. */
        private synchronized Optional<Document> onAnnounced(final long entries) {
            announcedEntries = Math.max(announcedEntries, entries);
            return Optional.ofNullable(revision).map(Revision::document);
        }

        /**
         * Returns a future that completes when the sandbox starts no more calls with outdated
         * values.
         */
        private synchronized CompletableFuture<?> compareWith(
                final Map<String, Revision> byTenant) {
            final Revision current =
                    revision == null ? null : byTenant.get(revision.document().tenant());
            if (retired == null && current != null && current.entries() > revision.entries()) {
                if (!current.secrets().entrySet().containsAll(revision.secrets().entrySet())) {
                    retired = retire.get();
                }
                revision = new Revision(current.document(), current.entries(), revision.secrets());
            }
            return retired == null ? CompletableFuture.completedFuture(null) : retired;
        }

        @Override
        public void close() {
            watches.remove(this);
        }
    }

    /**
     * {@code retire} must not block. Its future completes when the sandbox takes no further call.
     */
    Watch watch(final Supplier<CompletableFuture<?>> retire) {
        return new Watch(retire);
    }

    /**
     * Handles an announcement, which is a number of log entries, and confirms it with that number.
     */
    @Override
    public CompletableFuture<byte[]> answer(final byte[] question) {
        return CompletableFuture.completedFuture(new String(question, UTF_8))
                .thenComposeAsync(entries -> check(Long.parseLong(entries)), thread)
                .thenApply(done -> question);
    }

    private CompletableFuture<Void> check(final long entries) {
        final Set<Document> documents = new HashSet<>();
        watches.forEach(watch -> watch.onAnnounced(entries).ifPresent(documents::add));
        final Map<String, Revision> byTenant = new HashMap<>();
        try {
            if (!documents.isEmpty()) {
                source.check(new Check(entries, documents))
                        .forEach(one -> byTenant.put(one.document().tenant(), one));
            }
        } catch (final IOException | RuntimeException unreachable) {
            // The sandboxes keep serving, and the next check tries again.
            return CompletableFuture.failedFuture(unreachable);
        }
        return CompletableFuture.allOf(
                watches.stream()
                        .map(watch -> watch.compareWith(byTenant))
                        .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
