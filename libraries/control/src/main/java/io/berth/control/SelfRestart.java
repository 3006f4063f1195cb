package io.berth.control;

import io.berth.concurrent.BackgroundThread;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.json.Json;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Lets a worker or front end exit at an operator's request, if it would be started again.
 * Thread-safe.
 */
public final class SelfRestart {
    /**
     * The route of a worker. Its question is the run that should exit, or 0 to get only the
     * outlook.
     */
    public static final String PATH = "/restart";

    private final long run = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final AtomicBoolean isExiting = new AtomicBoolean();
    private final Path settings;
    private final Consumer<Path> check;
    private final Runnable exit;

    /**
     * Whether a process would restart.
     *
     * @param run changes at each start, so that a repeated request restarts a process only once.
     * @param refusal why it does not exit, or empty.
     */
    public record Outlook(long run, String refusal) {}

    /**
     * @param check throws if the process could not start with that settings file.
     * @param exit stops the process gracefully, and may block.
     */
    public SelfRestart(final Path settings, final Consumer<Path> check, final Runnable exit) {
        this.settings = settings;
        this.check = check;
        this.exit = exit;
    }

    /** Returns whether a supervisor has promised to start the process whenever it exits. */
    public static boolean isSupervised(final ProcessProperties properties) {
        return "exit".equalsIgnoreCase(properties.text("berth.restart"));
    }

    public long run() {
        return run;
    }

    /** Reads the settings again, and begins to exit if they allow it and this run is meant. */
    public Outlook request(final long meantRun) {
        final String refusal = refusal();
        if (refusal.isEmpty() && meantRun == run && !isExiting.getAndSet(true)) {
            BackgroundThread.daemon("berth-restart", exit).start();
        }
        return new Outlook(run, refusal);
    }

    /** Serves {@link #PATH} without blocking. */
    public CompletableFuture<byte[]> answer(final byte[] question) {
        final long meantRun = Long.parseLong(new String(question, StandardCharsets.UTF_8));
        return CompletableFuture.supplyAsync(
                () -> Json.bytes(request(meantRun)), BackgroundThread.onDemand("berth-restart"));
    }

    private String refusal() {
        try {
            if (!isSupervised(ProcessProperties.load(settings))) {
                return "nothing would start it again; if its supervisor does, set BERTH_RESTART=exit there";
            }
            check.accept(settings);
            return "";
        } catch (final RuntimeException invalid) {
            return "it would not start with its settings: " + Errors.reason(invalid);
        }
    }
}
