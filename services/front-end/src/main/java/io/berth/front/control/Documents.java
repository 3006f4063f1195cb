package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.code.BadCode;
import io.berth.code.CodeClient;
import io.berth.code.Manifest;
import io.berth.control.ControlException;
import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import io.berth.schemas.protocol.SandboxKind;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads and stores archives, manifests and notes on the nodes. These documents are immutable, so
 * small ones are cached. Thread-safe.
 */
final class Documents {
    private static final int MAX_KEPT = 2_048;
    private static final int LARGEST_KEPT = 8 << 10;

    private final CodeClient nodes;
    private final Downloads downloads;
    private final Map<String, byte[]> kept = new ConcurrentHashMap<>();

    private interface Access<T> {
        T run() throws IOException;
    }

    Documents(final CodeClient nodes) {
        this.nodes = nodes;
        downloads = new Downloads(nodes);
    }

    /** Returns the function's manifest, or null if the function does not run as a process. */
    Manifest manifest(final FunctionSettings function) {
        return access(() -> manifestOf(function));
    }

    /** Like {@link #manifest}, but also returns null if no node has an intact manifest. */
    Manifest manifestUnlessLost(final FunctionSettings function) {
        return unlessLost(() -> manifestOf(function), null);
    }

    private Manifest manifestOf(final FunctionSettings function) throws IOException {
        return function.kind() == SandboxKind.PROCESS
                ? Manifest.parse(get(function.tenant(), function.code()))
                : null;
    }

    ObjectNode notes(final FunctionVersions function) {
        return access(() -> notesOf(function));
    }

    ObjectNode notesUnlessLost(final FunctionVersions function) {
        return unlessLost(() -> notesOf(function), Json.object());
    }

    private ObjectNode notesOf(final FunctionVersions function) throws IOException {
        return function.document().isEmpty()
                ? Json.object()
                : Json.objectOf(get(function.tenant(), function.document()));
    }

    /** Stores the notes and returns their digest, or an empty string if the notes are empty. */
    String store(final String tenant, final ObjectNode notes) {
        return notes.isEmpty() ? "" : access(() -> nodes.put(tenant, Json.bytes(notes)));
    }

    Chunks download(final Manifest manifest) {
        return download(manifest.tenant(), manifest.archive());
    }

    Chunks download(final String tenant, final String archive) {
        return access(() -> downloads.open(tenant, archive));
    }

    private byte[] get(final String tenant, final String digest) throws IOException {
        byte[] bytes = kept.get(digest + tenant);
        if (bytes == null) {
            bytes = nodes.get(tenant, digest);
            if (kept.size() >= MAX_KEPT) {
                kept.clear();
            }
            if (bytes.length <= LARGEST_KEPT) {
                kept.put(digest + tenant, bytes);
            }
        }
        return bytes;
    }

    private static <T> T access(final Access<T> access) {
        try {
            return access.run();
        } catch (final BadCode ex) {
            throw LambdaError.invalidParameter(ex.getMessage());
        } catch (final IOException ex) {
            throw failure(ex);
        }
    }

    private static <T> T unlessLost(final Access<T> access, final T otherwise) {
        try {
            return access.run();
        } catch (final BadCode ex) {
            return otherwise;
        } catch (final IOException ex) {
            if (ControlException.is(ex, ControlException.NOT_FOUND)) {
                return otherwise;
            }
            throw failure(ex);
        }
    }

    static LambdaError failure(final IOException ex) {
        if (ControlException.is(ex, ControlException.FULL)) {
            return new LambdaError(400, "CodeStorageExceededException", ex.getMessage());
        }
        return ControlException.is(ex, ControlException.REFUSED)
                ? LambdaError.denied(ex.getMessage())
                : LambdaError.service(
                        "The front end could not transfer the code: " + ex.getMessage());
    }
}
