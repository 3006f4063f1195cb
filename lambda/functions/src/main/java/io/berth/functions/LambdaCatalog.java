package io.berth.functions;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.CatalogExtension;
import io.berth.catalog.Change;
import io.berth.catalog.FunctionFiles;
import io.berth.catalog.ServerFunctions;
import io.berth.catalog.StoredFunction;
import io.berth.client.ClusterHandle;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Manifest;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What the platform adds to a {@link Catalog}: event settings, images and layers. */
public final class LambdaCatalog implements CatalogExtension {
    public final EventSettings events;
    public final ImageCatalog images;
    public final ImportNotes imports;
    private final Catalog catalog;
    private final LayerCatalog layers;

    /** Extends every catalog of this process. */
    public static final class Factory implements Provider {
        @Override
        public CatalogExtension extend(
                final Catalog catalog,
                final ClusterHandle cluster,
                final Duration timeout,
                final boolean isServer,
                final Consumer<String> warnings) {
            return new LambdaCatalog(
                    catalog, new EventSettings(cluster, timeout, isServer, warnings));
        }
    }

    /** A blocking use of the layers. */
    public interface LayerUse<T> {
        T of(LayerCatalog layers) throws IOException;
    }

    private LambdaCatalog(final Catalog catalog, final EventSettings events) {
        this.catalog = catalog;
        this.events = events;
        images = new ImageCatalog(catalog);
        imports = new ImportNotes(catalog);
        layers = new LayerCatalog(catalog.storage);
    }

    public static LambdaCatalog of(final Catalog catalog) {
        return (LambdaCatalog) catalog.extension();
    }

    public <T> T layers(final LayerUse<T> use) {
        return FunctionFiles.access(() -> use.of(layers));
    }

    @Override
    public FunctionVersions admit(
            final FunctionName name,
            final FunctionVersions read,
            final FunctionSettings current,
            final Change change) {
        return imports.admit(name, read, current, change);
    }

    /**
     * Marks a queue that was set directly in the store as a copy, which the store may then remove
     * by itself.
     */
    @Override
    public void beforeNewCode(final FunctionName name, final FunctionInfo before) {
        events.offerDeadLetterQueue(name, () -> queueOf(before).isEmpty() ? null : queueOf(before));
    }

    @Override
    public void afterNewCode(
            final FunctionName name, final FunctionInfo before, final Change change) {
        events.offerDeadLetterQueue(name, () -> changedQueue(name, before, change));
    }

    @Override
    public void requireRemovable(final FunctionName name) {
        events.requireRemovable(name);
    }

    @Override
    public void onDeleted(final FunctionName name) {
        events.onDeleted(name);
    }

    /**
     * Returns the version that publishing would create, for its notes. An unchanged function gets
     * none.
     */
    public Optional<StoredFunction> nextVersion(final StoredFunction function) {
        return Optional.of(function.asVersion(function.versions().nextVersion()))
                .filter(next -> makesVersion(function, catalog.describe(function).settings()));
    }

    /** Returns whether these settings differ from those of the newest version, if there is one. */
    public boolean makesVersion(final StoredFunction function, final FunctionSettings wanted) {
        final List<Qualifier> versions = function.versions().versions();
        final FunctionInfo newest =
                catalog.describe(function.as(versions.get(versions.size() - 1).name()));
        return versions.size() == 1
                || !sandboxOf(newest.settings()).equals(sandboxOf(wanted))
                || newest.perSandbox() != catalog.describe(function).perSandbox();
    }

    private static List<Object> sandboxOf(final FunctionSettings settings) {
        return List.of(
                settings.kind(),
                settings.code(),
                settings.memoryMb(),
                settings.timeoutNs(),
                settings.expectedStartUpNs(),
                settings.labels());
    }

    /**
     * Sets the provisioned concurrency of a function, version or alias that is unchanged since it
     * was read.
     */
    public void provision(final StoredFunction function, final int sandboxes) {
        final Qualifier of = function.qualifier();
        if (of.provisioned() == sandboxes) {
            return;
        }
        if (of.route().version() != 0) {
            catalog.apply(function.versions(), Change.provision(of, sandboxes));
        } else if (of.isAlias()) {
            throw new Failure(
                    "an alias with provisioned concurrency must point at published versions");
        } else {
            // The code stays the same, so this needs none of the handover of a Change.Deploy.
            final FunctionSettings settings =
                    catalog.describe(function)
                            .settings()
                            .with(s -> s.provisionedConcurrency = sandboxes);
            if (ServerFunctions.hasServers(settings)) {
                throw ServerFunctions.takesNoProvisioning(settings);
            }
            catalog.apply(function.versions(), (cluster, read) -> cluster.deploy(read, settings));
        }
    }

    /** Returns the queue of {@code $LATEST}, which all versions use, or an empty string. */
    public String deadLetterQueue(final FunctionName name) {
        return queueOf(catalog.find(name.withQualifier(null)));
    }

    private String changedQueue(
            final FunctionName name, final FunctionInfo before, final Change change) {
        final String queue =
                change instanceof final Change.Deploy deploy
                        ? queueOf(deploy.settings())
                        : deadLetterQueue(name);
        return queue.equals(queueOf(before)) ? null : queue;
    }

    private String queueOf(final FunctionInfo function) {
        return function == null ? "" : queueOf(function.settings());
    }

    private String queueOf(final FunctionSettings settings) {
        final Manifest manifest = Manifests.unlessLost(catalog, settings);
        return manifest == null ? "" : FunctionSetting.DEAD_LETTER_QUEUE.in(manifest);
    }
}
