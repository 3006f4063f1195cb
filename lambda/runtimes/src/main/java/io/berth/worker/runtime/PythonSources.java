package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.berth.packaging.CodeCache;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** Compiles the Python sources of a directory to {@code .pyc} files beside them. */
final class PythonSources {
    /** Less source than this compiles in about the time that the compiler needs to start. */
    private static final long MIN_SOURCE_BYTES = 64 << 10;

    private static final int MEMORY_MB = 256;
    private static final int MAX_FILE_BYTES = 8 << 20;

    private PythonSources() {}

    static void compile(
            final Path sources,
            final CodeCache.BytecodeSink sink,
            final Launch launch,
            final Launcher launcher)
            throws IOException {
        if (!isWorthCompiling(sources)) {
            return;
        }
        try (InputStream output = new CompilerOutput(launcher, compiler(sources, launch))) {
            for (byte[] name = readPart(output); name != null; name = readPart(output)) {
                final byte[] content = readPart(output);
                if (content == null) {
                    throw new IOException("the compiler stopped early");
                }
                sink.add(new String(name, UTF_8), content);
            }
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
        try (InputStream script = PythonSources.class.getResourceAsStream("compile_sources.py")) {
            return new GuestSpec(
                    List.of(
                            python.program().toString(),
                            "-ISB",
                            "-Xutf8",
                            "-c",
                            new String(script.readAllBytes(), UTF_8),
                            Integer.toString(MAX_FILE_BYTES)),
                    CodeCompiler.libraryPath(python),
                    sources,
                    python.needs(),
                    MEMORY_MB,
                    launch.guest().tenant(),
                    CodeCompiler.FUNCTION);
        }
    }

    /** Reads a length and as many bytes, or returns null at the end of the output. */
    private static byte[] readPart(final InputStream output) throws IOException {
        final byte[] prefix = output.readNBytes(Integer.BYTES);
        if (prefix.length == 0) {
            return null;
        }
        final int length = prefix.length < Integer.BYTES ? -1 : ByteBuffer.wrap(prefix).getInt();
        if (length < 0 || length > MAX_FILE_BYTES) {
            throw new IOException("the compiler printed something other than bytecode");
        }
        final byte[] part = output.readNBytes(length);
        if (part.length < length) {
            throw new IOException("the compiler stopped early");
        }
        return part;
    }
}
