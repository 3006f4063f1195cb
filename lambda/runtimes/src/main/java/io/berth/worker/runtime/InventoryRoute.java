package io.berth.worker.runtime;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlJson;
import io.berth.manifest.FunctionRuntime;
import io.berth.requests.RuntimeInventory;
import io.berth.worker.control.WorkerRoute;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Tells a node which interpreters this worker has, and which modules of the AWS SDK. */
public final class InventoryRoute implements WorkerRoute {
    private final Executor reader = BackgroundThread.onDemand("berth-inventory");
    private final RuntimeSettings settings;

    public InventoryRoute(final RuntimeSettings settings) {
        this.settings = settings;
    }

    @Override
    public CompletableFuture<byte[]> answer(final byte[] question) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ControlJson.write(of(settings));
                    } catch (final IOException problem) {
                        throw new UncheckedIOException(problem);
                    }
                },
                reader);
    }

    /** Returns what a worker with these settings has. It reads files and runs no program. */
    public static RuntimeInventory of(final RuntimeSettings settings) {
        final List<RuntimeInventory.Entry> entries = new ArrayList<>();
        settings.offers()
                .forEach(
                        (runtime, offer) ->
                                offer.versions()
                                        .keySet()
                                        .forEach(
                                                version ->
                                                        entries.add(
                                                                entry(
                                                                        settings, runtime, offer,
                                                                        version))));
        return new RuntimeInventory(
                entries, true, List.of(RuntimeSettings.ARCHITECTURE), settings.allowsOthers());
    }

    private static RuntimeInventory.Entry entry(
            final RuntimeSettings settings,
            final FunctionRuntime runtime,
            final Offer offer,
            final String version) {
        final Path layer = settings.defaultLayers().find(runtime, version).orElse(null);
        return new RuntimeInventory.Entry(
                runtime.nameOf(version),
                offer.versions().keySet().iterator().next().equals(version),
                offer.installed().containsKey(version),
                ManagedRuntime.of(runtime)
                        .sdkModules(offer.versions().get(version).get(0), version, layer));
    }
}
