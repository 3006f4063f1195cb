package io.berth.worker.logs;

import io.berth.control.Trials;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * What functions print, in files of their own: for each function the newest, {@code
 * <name>-<function id>.log}, and the one before it, {@code ….log.1}. Both are bounded, and so is
 * the number of files. Safe from any thread.
 */
public final class FunctionLogs implements AutoCloseable {
    /** Most bytes of one file. */
    public static final long MAX_FILE_BYTES = 4L << 20;

    /** Beyond so many files, those go that were written to least recently and are not in use. */
    static final int MAX_FILES = 128;

    /** Each deployment leaves the logs of its trials behind, so these files are deleted first. */
    private static final String TRIAL = "_trial_";

    private static final Pattern OURS = Pattern.compile("[A-Za-z0-9_-]+-[0-9a-f]+\\.log(\\.1)?");
    private static final Pattern NOT_PLAIN = Pattern.compile("[^A-Za-z0-9_-]");

    private final Path directory;
    private final long maxFileBytes;
    private final int maxFiles;
    private final LogClock clock;
    private final Map<String, FunctionLog> inUse = new ConcurrentHashMap<>();
    private final LogWriter writer;

    /** Where the directory can't be written, only tails are kept. */
    public FunctionLogs(final Path directory) {
        this(
                directory,
                MAX_FILE_BYTES,
                MAX_FILES,
                System::currentTimeMillis,
                LogWriter.onOwnThread());
    }

    /** Returns logs that format their lines and then drop them, without a thread of their own. */
    public static FunctionLogs discarding(final ScheduledExecutorService executor) {
        return new FunctionLogs(
                Path.of("/dev/null/logs"),
                MAX_FILE_BYTES,
                MAX_FILES,
                System::currentTimeMillis,
                LogWriter.on(executor));
    }

    /** Creates logs with other limits, time or threads, as tests need them. */
    public FunctionLogs(
            final Path directory,
            final long maxFileBytes,
            final int maxFiles,
            final LongSupplier wallMs,
            final LogWriter writer) {
        this.writer = writer;
        this.directory = directory;
        this.maxFileBytes = maxFileBytes;
        this.maxFiles = maxFiles;
        clock = new LogClock(wallMs);
    }

    /**
     * Makes the directory where it is not there.
     *
     * @throws IOException when it can't be written to.
     */
    public void requireDirectory() throws IOException {
        RotatingFile.createDirectory(directory);
        if (!Files.isWritable(directory)) {
            throw new IOException(directory + " is not writable");
        }
    }

    /** For one sandbox, which closes it. Touches no file. */
    public SandboxLog open(final String functionName, final long functionId) {
        final String name = fileName(functionName, functionId);
        final FunctionLog log = retain(name);
        return new SandboxLog(
                log,
                () ->
                        writer.soon(
                                () -> {
                                    settle(log);
                                    release(name);
                                }));
    }

    private synchronized FunctionLog retain(final String name) {
        final FunctionLog log = inUse.computeIfAbsent(name, this::newLog);
        log.users++;
        return log;
    }

    private FunctionLog newLog(final String name) {
        return new FunctionLog(
                new RotatingFile(directory.resolve(name), maxFileBytes, this::makeRoom),
                clock,
                writer);
    }

    private synchronized void release(final String name) {
        if (--inUse.get(name).users == 0) {
            inUse.remove(name);
        }
    }

    private static void settle(final FunctionLog log) {
        log.tellLeftOut();
        log.flush();
    }

    /** Writes what is not written yet. */
    @Override
    public void close() {
        inUse.values().forEach(FunctionLogs::settle);
    }

    private static String fileName(final String functionName, final long functionId) {
        return (Trials.isTrial(functionName) ? TRIAL : "")
                + NOT_PLAIN.matcher(functionName).replaceAll("_")
                + "-"
                + Long.toHexString(functionId)
                + ".log";
    }

    /** Returns the epoch time that a line would get now. */
    public long nowMs() {
        return clock.nowMs();
    }

    /** Returns the current epoch time, which no further line gets. */
    public long seal() {
        return clock.seal();
    }

    /** Has the file of a function say what was left out of it. */
    public void tellLeftOut(final String functionName, final long functionId) {
        final FunctionLog log = inUse.get(fileName(functionName, functionId));
        if (log != null) {
            log.tellLeftOut();
        }
    }

    /** The files of a function as they are now, the newer one first; to be closed. */
    public List<LinesBackwards> read(final String functionName, final long functionId)
            throws IOException {
        final String name = fileName(functionName, functionId);
        try {
            return retain(name).read();
        } finally {
            release(name);
        }
    }

    /**
     * For one more file. Called with the lock of a log, so it takes no other. The directory may
     * hold logs of others, as /var/log does.
     */
    private void makeRoom() {
        final File[] files =
                directory.toFile().listFiles((parent, name) -> OURS.matcher(name).matches());
        if (files == null || files.length < maxFiles) {
            return;
        }
        final Map<File, Long> written = new HashMap<>();
        for (final File file : files) {
            if (!inUse.containsKey(file.getName())) {
                written.put(file, file.getName().startsWith(TRIAL) ? 0 : file.lastModified());
            }
        }
        written.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit(files.length - maxFiles + 1L)
                .forEach(oldest -> oldest.getKey().delete());
    }
}
