package io.berth.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.client.FunctionVersions;
import io.berth.code.BadCode;
import io.berth.code.CodeClient;
import io.berth.control.ControlException;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.util.Map;

/**
 * Reads and stores manifests and notes on the nodes. These documents are immutable, so they are
 * cached. Thread-safe.
 */
public final class FunctionFiles {

    private final CodeClient nodes;
    private final Map<String, byte[]> kept;

    /** A blocking use of the code store. */
    public interface Access<T> {
        T run() throws IOException;
    }

    FunctionFiles(final CodeClient nodes, final boolean isServer) {
        kept = Caches.create(isServer, file -> file.length);
        this.nodes = nodes;
    }

    ObjectNode notes(final FunctionVersions function) {
        return access(() -> notesOf(function));
    }

    public ObjectNode notesUnlessLost(final FunctionVersions function) {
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

    /** Saves fetching a document that this process has just stored. */
    public void keep(final String tenant, final byte[] document) {
        kept.put(Sha256.of(document) + tenant, document);
    }

    public byte[] get(final String tenant, final String digest) throws IOException {
        byte[] bytes = kept.get(digest + tenant);
        if (bytes == null) {
            bytes = nodes.get(tenant, digest);
            kept.put(digest + tenant, bytes);
        }
        return bytes;
    }

    /** Reports bad input as {@link UserError}, and any other fault as {@link Failure}. */
    public static <T> T access(final Access<T> access) {
        try {
            return access.run();
        } catch (final BadCode ex) {
            throw new UserError(ex.getMessage(), ex);
        } catch (final IOException ex) {
            throw failure(ex);
        }
    }

    /** Like {@link #access}, but returns {@code otherwise} if no node has an intact document. */
    public static <T> T unlessLost(final Access<T> access, final T otherwise) {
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

    public static Failure failure(final IOException ex) {
        final Failure.Kind kind =
                ControlException.is(ex, ControlException.REFUSED)
                        ? Failure.Kind.DENIED
                        : Failure.Kind.UNAVAILABLE;
        return new Failure(
                ControlException.is(ex, ControlException.FULL) ? Failure.Kind.STORAGE_FULL : kind,
                Errors.reason(ex));
    }
}
