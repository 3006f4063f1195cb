package io.berth.events.member;

import io.berth.code.CodeClient;
import io.berth.code.FunctionSetting;
import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.FunctionCapacity;
import io.berth.events.Target;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads the dead-letter queues of functions from the nodes. Thread-safe. */
final class ManifestQueues {
    private static final int RESPONSE_MS = 2_000;

    private final AnyNode nodes;
    private final CodeClient code;
    private final TenantPool threads = new TenantPool("berth-events-manifests", 4);

    ManifestQueues(final AnyNode nodes, final CodeClient code) {
        this.nodes = nodes;
        this.code = code;
    }

    /** Completes with null if no leader responds in time, or if it runs release 0.3. */
    CompletableFuture<String> find(final Target function) {
        return CompletableFuture.completedFuture(function)
                .thenApplyAsync(this::read, threads.of(function.tenant()))
                .orTimeout(RESPONSE_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> null);
    }

    private String read(final Target function) {
        final String tenant = function.tenant();
        final String request =
                ControlChannel.request(
                        FunctionCapacity.MANIFEST_PATH,
                        "tenant",
                        tenant,
                        "function",
                        function.function());
        try {
            final String digest =
                    ControlJson.read(nodes.ask(request, null, RESPONSE_MS), String.class);
            return digest.isEmpty()
                    ? ""
                    : FunctionSetting.DEAD_LETTER_QUEUE.in(code.manifest(tenant, digest));
        } catch (final IOException away) {
            return null;
        }
    }
}
