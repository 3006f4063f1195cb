package io.berth.front.control;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.TenantPool;
import io.berth.front.http.CurrentRequest;
import io.berth.front.http.Response;
import io.berth.functions.ImportNotes;
import io.berth.functions.ImportStatus;
import io.berth.image.ImageReference;
import io.berth.image.Registries;
import io.berth.image.ResolvedImage;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;

/**
 * Imports images in the background, because that can take longer than a client waits. Thread-safe.
 */
public final class ImageImports implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 32;
    private static final long CLOSE_LIMIT_MS = 2_000;

    private final Catalog catalog;
    private final Registries registries;
    private final Consumer<String> log;
    private final TenantPool pool = new TenantPool("berth-image-import", THREADS, MAX_WAITING);
    private final Set<ImportJob> jobs = ConcurrentHashMap.newKeySet();
    private final BackgroundThread keeper =
            new BackgroundThread("berth-image-leases", CLOSE_LIMIT_MS, this::keep);

    public ImageImports(
            final Catalog catalog, final Registries registries, final Consumer<String> log) {
        this.catalog = catalog;
        this.registries = registries;
        this.log = log;
        keeper.start();
    }

    /** Pins the image's tag and checks its description. Blocks. */
    ResolvedImage resolve(final FunctionName name, final String uri, final String architecture) {
        return FunctionFiles.access(
                () -> registries.resolve(name.tenant(), ImageReference.parse(uri), architecture));
    }

    /**
     * Starts an import, which closes the image.
     *
     * @param begin commits a change that calls {@link ImportJob#begin}. The import has its place in
     *     the queue by then, and waits for the response.
     */
    Response start(
            final FunctionName name,
            final ResolvedImage image,
            final Function<ImportJob, Response> begin) {
        final ImportJob job = new ImportJob(catalog, name, image, log);
        final CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
        try {
            pool.of(name.tenant())
                    .execute(
                            CurrentRequest.withCaller(
                                    () -> {
                                        if (hasBegun.join()) {
                                            job.run();
                                            renew(job);
                                        }
                                    }));
            final Response response = begin.apply(job);
            jobs.add(job);
            hasBegun.complete(true);
            return response;
        } finally {
            if (hasBegun.complete(false)) {
                CloseHelper.quietClose(image);
            }
        }
    }

    /** Stores the status of every import, and stops those that are no longer wanted. Blocks. */
    public void renew() {
        jobs.forEach(this::renew);
    }

    private void renew(final ImportJob job) {
        if (job.report()) {
            jobs.remove(job);
        }
    }

    private void keep() {
        while (!keeper.pause(ImportNotes.LEASE.toMillis() / 4)) {
            renew();
        }
        jobs.forEach(job -> job.fail(ImportStatus.INTERNAL_ERROR, ImportStatus.ABANDONED));
        renew();
    }

    /** Fails the open imports, so that nobody has to wait for their leases to end. */
    @Override
    public void close() {
        keeper.close();
    }
}
