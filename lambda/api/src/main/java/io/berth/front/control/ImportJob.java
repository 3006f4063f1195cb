package io.berth.front.control;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.Change;
import io.berth.catalog.StoredFunction;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionSettings;
import io.berth.code.CodeStore;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.functions.ImagePreparation;
import io.berth.functions.ImportStatus;
import io.berth.functions.LambdaCatalog;
import io.berth.image.ResolvedImage;
import io.berth.packaging.StoredImage;
import io.berth.text.PlainText;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * Stores one image, has workers unpack it, and then deploys it. Another thread may report on it or
 * fail it.
 */
final class ImportJob {
    /** Nodes keep the first layers no longer than this. */
    private static final long LIMIT_NS = CodeStore.GRACE_NS;

    private final Catalog catalog;
    private final FunctionName name;
    private final ResolvedImage image;
    private final Consumer<String> log;
    private final String id = UUID.randomUUID().toString();
    private final long startNs = System.nanoTime();
    private volatile ImportStatus status;
    private volatile boolean isDeployed;

    /** The thread that a failure interrupts, or null. Guarded by this. */
    private Thread waiting;

    ImportJob(
            final Catalog catalog,
            final FunctionName name,
            final ResolvedImage image,
            final Consumer<String> log) {
        this.catalog = catalog;
        this.name = name;
        this.image = image;
        this.log = log;
    }

    /**
     * Adds the import to the notes, within {@link Catalog#change}. The version to publish is 0 for
     * none.
     */
    void begin(final StoredFunction function, final int version) {
        status = new ImportStatus(id, image.digest(), image.architecture(), version, "", "");
        LambdaCatalog.of(catalog).imports.set(function, status);
    }

    ImportStatus status() {
        return status;
    }

    void run() {
        try {
            final List<StoredImage> known = LambdaCatalog.of(catalog).images.known(name);
            final StoredImage stored =
                    interruptibly(
                            () ->
                                    LambdaCatalog.of(catalog)
                                            .images
                                            .pull(name.tenant(), image::store, known));
            final FunctionSettings settings = settingsWith(stored, catalog.read(name));
            interruptibly(
                    () -> {
                        ImagePreparation.await(catalog, settings, stored, this::warn);
                        return stored;
                    });
            catalog.change(name, function -> deployment(stored, function));
            isDeployed = true;
        } catch (final UserError invalid) {
            fail("InvalidImage", invalid.getMessage());
        } catch (final RuntimeException | OutOfMemoryError failure) {
            fail(ImportStatus.INTERNAL_ERROR, Errors.reason(failure));
        } finally {
            CloseHelper.quietClose(image);
        }
    }

    private FunctionSettings settingsWith(final StoredImage stored, final StoredFunction function) {
        requireOwn(function, true);
        return Configuration.read(catalog, function)
                .with(stored, image.uri())
                .store(null, new Warnings());
    }

    private Change deployment(final StoredImage stored, final StoredFunction function) {
        final FunctionSettings settings = settingsWith(stored, function);
        LambdaCatalog.of(catalog).imports.remove(function);
        function.revise();
        return new Change.Deploy(
                settings, status.version() > 0 ? DeployOptions.PUBLISH : DeployOptions.NONE);
    }

    /** An import that clients may have seen as failed must never succeed. */
    private void requireOwn(final StoredFunction function, final boolean mustRun) {
        if (LambdaCatalog.of(catalog)
                .imports
                .of(function)
                .filter(noted -> noted.id().equals(id) && (noted.isRunning() || !mustRun))
                .isEmpty()) {
            throw new Failure(Failure.Kind.NOT_FOUND, ImportStatus.ABANDONED);
        }
    }

    /** Stores the status, and returns whether that was the last time. */
    boolean report() {
        if (isDeployed) {
            return true;
        }
        final boolean isLate = System.nanoTime() - startNs > LIMIT_NS;
        if (isLate) {
            fail(
                    ImportStatus.INTERNAL_ERROR,
                    "the import took more than an hour: use a smaller image or a faster registry");
        }
        final ImportStatus now = status;
        try {
            catalog.edit(
                    name,
                    function -> {
                        requireOwn(function, now.isRunning());
                        LambdaCatalog.of(catalog).imports.set(function, now);
                    });
            return !now.isRunning();
        } catch (final RuntimeException ex) {
            if (ex instanceof final Failure failure && failure.kind() == Failure.Kind.NOT_FOUND) {
                stop(ImportStatus.INTERNAL_ERROR, ImportStatus.ABANDONED);
                return true;
            }
            // The leader may be away, or this import may have filled the code store for some
            // minutes.
            return isLate;
        }
    }

    void fail(final String code, final String reason) {
        if (stop(code, reason)) {
            warn("the import of " + image.uri() + " has failed: " + reason);
        }
    }

    private synchronized boolean stop(final String code, final String reason) {
        if (!status.isRunning()) {
            return false;
        }
        status = status.failed(code, reason);
        if (waiting != null) {
            waiting.interrupt();
        }
        return true;
    }

    /**
     * Other steps use the admin client, which all requests share and which an interrupt would
     * break.
     */
    private <T> T interruptibly(final Supplier<T> step) {
        setWaiting(Thread.currentThread());
        try {
            return step.get();
        } finally {
            setWaiting(null);
        }
    }

    private synchronized void setWaiting(final Thread thread) {
        waiting = thread;
        Thread.interrupted();
        if (!status.isRunning()) {
            throw new Failure(status.reason());
        }
    }

    private void warn(final String warning) {
        log.accept(
                "warning: function %s/%s: %s"
                        .formatted(name.tenant(), name.name(), PlainText.printable(warning)));
    }
}
