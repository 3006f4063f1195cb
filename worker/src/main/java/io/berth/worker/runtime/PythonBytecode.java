package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.code.CodeCache;
import io.berth.code.FileTrees;
import io.berth.code.FunctionRuntime;
import io.berth.isolation.Guest;
import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Compiles Python code once in the background, since a function cannot write bytecode to its
 * read-only code and would compile it at every start. The compiler reads untrusted sources, so it
 * runs in a sandbox of the function's tenant, and its output is untrusted too. Thread safe.
 */
public final class PythonBytecode {
    /** Less source than this compiles in about the time that the compiler needs to start. */
    private static final long MIN_SOURCE_BYTES = 64 << 10;

    private static final int MEMORY_MB = 256;
    private static final int MAX_FILE_BYTES = 8 << 20;
    private static final long MAX_TOTAL_BYTES = 250L << 20;
    private static final long TIME_LIMIT_S = 120;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Runs one compiler at a time, a second after the start that it must not slow down. */
    private final Executor executor =
            CompletableFuture.delayedExecutor(
                    1,
                    TimeUnit.SECONDS,
                    new ThreadPoolExecutor(
                            0,
                            1,
                            1,
                            TimeUnit.MINUTES,
                            new LinkedBlockingQueue<>(),
                            new DefaultThreadFactory("berth-bytecode", true)));

    private final Consumer<String> log;

    /**
     * @param log receives warnings for the operator, from any thread.
     */
    public PythonBytecode(final Consumer<String> log) {
        this.log = log;
    }

    /** Returns at once. Does nothing for other runtimes, or for code that was compiled before. */
    public void compileLater(
            final CodeCache.Code code, final Launch launch, final Launcher launcher) {
        if (code.manifest().runtime() == FunctionRuntime.PYTHON) {
            code.compileOnce(
                    launch.interpreter().program().toString(),
                    executor,
                    (sources, sink) -> compile(sources, sink, launch, launcher));
        }
    }

    private void compile(
            final Path sources,
            final CodeCache.BytecodeSink sink,
            final Launch launch,
            final Launcher launcher) {
        try {
            if (isWorthCompiling(sources)) {
                final Guest compiler = launcher.launch(compiler(sources, launch), Channel::close);
                try {
                    receive(compiler, sink);
                } finally {
                    compiler.kill();
                    compiler.end().join();
                }
            }
        } catch (final IOException | UncheckedIOException failed) {
            log.accept(
                    "warning: %s/%s may start slowly, because its Python code was not fully compiled: %s"
                            .formatted(
                                    launch.guest().tenant(),
                                    launch.guest().function(),
                                    FileTrees.reason(failed)));
        }
    }

    private static boolean isWorthCompiling(final Path sources) throws IOException {
        try (Stream<Path> files =
                Files.find(
                        sources,
                        Integer.MAX_VALUE,
                        (file, attributes) ->
                                attributes.isRegularFile() && file.toString().endsWith(".py"))) {
            long bytes = 0;
            for (final Iterator<Path> all = files.iterator();
                    all.hasNext() && bytes < MIN_SOURCE_BYTES; ) {
                bytes += Files.size(all.next());
            }
            return bytes >= MIN_SOURCE_BYTES;
        }
    }

    /** Gives the compiler none of the function's environment, and no module of its code. */
    private static GuestSpec compiler(final Path sources, final Launch launch) throws IOException {
        final Interpreter python = launch.interpreter();
        try (InputStream script = PythonBytecode.class.getResourceAsStream("compile_sources.py")) {
            return new GuestSpec(
                    List.of(
                            python.program().toString(),
                            "-ISB",
                            "-Xutf8",
                            "-c",
                            new String(script.readAllBytes(), UTF_8),
                            Integer.toString(MAX_FILE_BYTES)),
                    python.libraries().isEmpty()
                            ? Map.of()
                            : Map.of("LD_LIBRARY_PATH", String.join(":", python.libraries())),
                    sources,
                    python.needs(),
                    MEMORY_MB,
                    launch.guest().tenant(),
                    "(bytecode)");
        }
    }

    private static void receive(final Guest compiler, final CodeCache.BytecodeSink sink)
            throws IOException {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIME_LIMIT_S);
        long totalBytes = 0;
        while (hasOutput(compiler, deadlineNs)) {
            final String name = new String(readPart(compiler, deadlineNs), UTF_8);
            final byte[] content = readPart(compiler, deadlineNs);
            totalBytes += content.length;
            if (totalBytes > MAX_TOTAL_BYTES) {
                throw new IOException("its bytecode exceeds " + (MAX_TOTAL_BYTES >> 20) + " MB");
            }
            sink.add(name, content);
        }
        if (compiler.end().join().number() != 0) {
            throw new IOException(
                    "the compiler was killed, or needs more than " + MEMORY_MB + " MB");
        }
    }

    private static byte[] readPart(final Guest compiler, final long deadlineNs) throws IOException {
        final int length = ByteBuffer.wrap(read(compiler, Integer.BYTES, deadlineNs)).getInt();
        if (length < 0 || length > MAX_FILE_BYTES) {
            throw new IOException("the compiler printed something other than bytecode");
        }
        return read(compiler, length, deadlineNs);
    }

    private static byte[] read(final Guest compiler, final int length, final long deadlineNs)
            throws IOException {
        final byte[] bytes = new byte[length];
        for (int offset = 0; offset < length; ) {
            if (!hasOutput(compiler, deadlineNs)) {
                throw new IOException("the compiler stopped early");
            }
            offset += compiler.output().read(bytes, offset, length - offset);
        }
        return bytes;
    }

    /** Waits for output or the compiler's end. A blocking read would have no time limit. */
    private static boolean hasOutput(final Guest compiler, final long deadlineNs)
            throws IOException {
        while (System.nanoTime() - deadlineNs < 0) {
            final boolean hasEnded = compiler.end().isDone();
            if (compiler.output().available() > 0) {
                return true;
            }
            if (hasEnded) {
                return false;
            }
            LockSupport.parkNanos(POLL_NS);
        }
        throw new IOException("the compiler needs more than " + TIME_LIMIT_S + " s");
    }
}
