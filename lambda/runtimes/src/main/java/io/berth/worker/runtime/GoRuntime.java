package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Lambda's {@code go1.x}: the executable that the handler names. Thread safe. */
final class GoRuntime {
    private static final int MAX_REMEMBERED = 1_024;
    private static final int CHUNK_BYTES = 64 << 10;

    /** The executables that passed the check, so that only a first start reads them. */
    private final Set<Path> checked = ConcurrentHashMap.newKeySet();

    List<String> command(final SandboxDraft site) throws IOException, NoEntryPoint {
        final String handler = site.manifest.handler();
        final Path file = site.locate(handler);
        if (file == null || !file.startsWith(site.code) || !Files.isRegularFile(file)) {
            throw new NoEntryPoint(
                    "the code has no file '" + handler + "': the handler must name the executable");
        }
        final String fault = Executables.faultOf(file);
        if (fault != null) {
            throw new NoEntryPoint("'" + handler + "' " + fault);
        }
        if (!checked.contains(file)) {
            // Such a program would wait for connections until its start times out.
            if (!contains(file, "AWS_LAMBDA_RUNTIME_API")
                    && contains(file, "_LAMBDA_SERVER_PORT")) {
                throw new NoEntryPoint(
                        "'%s' speaks only the RPC protocol that Lambda has retired: rebuild it with aws-lambda-go 1.18 or newer"
                                .formatted(handler));
            }
            if (checked.size() >= MAX_REMEMBERED) {
                checked.clear();
            }
            checked.add(file);
        }
        site.environment.putIfAbsent("AWS_EXECUTION_ENV", "AWS_Lambda_go1.x");
        return List.of(site.seen(file));
    }

    private static boolean contains(final Path file, final String text) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            String window = "";
            byte[] chunk;
            do {
                chunk = content.readNBytes(CHUNK_BYTES);
                window =
                        window.substring(Math.max(0, window.length() - text.length()))
                                + new String(chunk, ISO_8859_1);
            } while (chunk.length > 0 && !window.contains(text));
            return window.contains(text);
        }
    }
}
