package io.berth.events.member;

import io.berth.code.CodeClient;
import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.events.Target;
import io.berth.json.Json;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Manifest;
import io.berth.requests.FunctionCapacity;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads settings from functions' manifests and notes, which the nodes keep. Thread-safe. */
final class FunctionDocuments {
    private static final int RESPONSE_MS = 2_000;

    private final AnyNode nodes;
    private final CodeClient code;
    private final TenantPool threads = new TenantPool("berth-events-manifests", 4);

    FunctionDocuments(final AnyNode nodes, final CodeClient code) {
        this.nodes = nodes;
        this.code = code;
    }

    /** Completes with null if no leader responds in time. */
    CompletableFuture<String> deadLetterQueue(final Target function) {
        return read(function, this::readQueue, null);
    }

    /**
     * Decides as the catalog does for front ends. Completes with false if no leader responds in
     * time.
     */
    CompletableFuture<Boolean> stopsLoops(final Target function) {
        return read(function, this::readLoops, false);
    }

    private String readQueue(final Target function) throws IOException {
        final String digest =
                ask(
                        FunctionCapacity.MANIFEST_PATH,
                        function.tenant(),
                        function.function(),
                        String.class);
        return digest.isEmpty()
                ? ""
                : FunctionSetting.DEAD_LETTER_QUEUE.in(
                        Manifest.read(code, function.tenant(), digest));
    }

    private boolean readLoops(final Target function) throws IOException {
        final String tenant = function.tenant();
        final String[] digests =
                ask(
                        FunctionCapacity.DOCUMENTS_PATH,
                        tenant,
                        function.qualifiedName(),
                        String[].class);
        final String notes = digests[0];

        final String setting =
                notes.isEmpty()
                        ? ""
                        : Json.objectOf(code.get(tenant, notes))
                                .at("/$LATEST/RecursiveLoop")
                                .asText();
        return !setting.equals("Allow");
    }

    private <T> CompletableFuture<T> read(
            final Target function, final Query<T> query, final T otherwise) {
        return CompletableFuture.completedFuture(function)
                .thenApplyAsync(
                        target -> {
                            try {
                                return query.of(target);
                            } catch (final IOException away) {
                                return otherwise;
                            }
                        },
                        threads.of(function.tenant()))
                .orTimeout(RESPONSE_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> otherwise);
    }

    private <T> T ask(
            final String path, final String tenant, final String function, final Class<T> type)
            throws IOException {
        final String request = ControlChannel.request(path, "tenant", tenant, "function", function);
        return ControlJson.read(nodes.ask(request, null, RESPONSE_MS), type);
    }

    private interface Query<T> {
        T of(Target function) throws IOException;
    }
}
