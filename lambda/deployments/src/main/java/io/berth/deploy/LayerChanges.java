package io.berth.deploy;

import io.berth.functions.LayerVersion;
import io.berth.manifest.Layer;
import io.berth.packaging.Archive;
import io.berth.packaging.LayerName;
import io.berth.templates.FunctionSpec;
import io.berth.templates.LayerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Plans an application's layers. Functions keep their zips, so only retained old versions stay. */
final class LayerChanges {
    private final Plan plan;
    private List<LayerVersion> live = List.of();

    /** A layer's name with one of its zips, which identifies the application's versions. */
    private record Content(String name, String archive) {}

    LayerChanges(final Plan plan) {
        this.plan = plan;
    }

    void plan() throws IOException {
        if (plan.cluster != null) {
            live = plan.cluster.layers.list(plan.cluster.tenant);
        }
        for (final LayerSpec spec : plan.wanted.layers()) {
            plan.attempt(spec.position(), resourceOf(spec.name()), () -> plan(spec));
        }
        final List<Content> own =
                plan.known(
                        release ->
                                release.layerCode().entrySet().stream()
                                        .map(
                                                one ->
                                                        new Content(
                                                                one.getKey(),
                                                                one.getValue().archive())));
        for (final LayerVersion version : live) {
            final Layer layer = version.layer();
            if (own.contains(new Content(layer.name(), layer.archive()))
                    && plan.wanted.layers().stream().noneMatch(spec -> matches(spec, version))) {
                planRemoval(layer);
            }
        }
    }

    private void planRemoval(final Layer layer) {
        final Plan.Resource resource = resourceOf(layer.title());
        if (Stream.of(plan.current, plan.wanted)
                .flatMap(release -> release.layers().stream())
                .anyMatch(spec -> spec.name().equals(layer.name()) && spec.isRetained())) {
            plan.keep(
                    Plan.Phase.OLD_LAYERS,
                    resource,
                    "berth layers delete " + plan.cluster.titleOf(layer.title()));
        } else {
            plan.delete(
                    Plan.Phase.OLD_LAYERS,
                    resource,
                    () ->
                            plan.cluster.layers.delete(
                                    plan.cluster.tenant, layer.name(), layer.version()));
        }
    }

    private static Plan.Resource resourceOf(final String name) {
        return new Plan.Resource("layer", name);
    }

    private void plan(final LayerSpec spec) {
        final LayerName name = new LayerName(null, spec.name(), null);
        final LayerVersion.Details details = detailsOf(spec);
        final LayerVersion now =
                find(spec)
                        .or(
                                () ->
                                        live.stream()
                                                .filter(one -> name.matches(one.layer()))
                                                .findFirst())
                        .orElse(null);
        if (now == null) {
            plan.create(Plan.Phase.LAYERS, resourceOf(spec.name()), "", () -> publish(spec));
            return;
        }
        // A retained layer outlives the releases that have it, and a rollback may need it again.
        final boolean isLeftOver = spec.isRetained() && matches(spec, now);
        if (!isLeftOver
                && !plan.known(release -> release.layers().stream().map(LayerSpec::name))
                        .contains(spec.name())) {
            throw plan.notOwn("", "berth layers delete " + now.layer().title());
        }
        plan.update(
                Plan.Phase.LAYERS,
                resourceOf(spec.name()),
                new Differences()
                        .name("content", hasCode(spec, now), true)
                        .name("description", now.details().description(), details.description())
                        .name("runtimes", now.details().runtimes(), details.runtimes()),
                () -> publish(spec));
    }

    private static LayerVersion.Details detailsOf(final LayerSpec spec) {
        return new LayerVersion.Details(
                spec.description(), null, spec.runtimes().isEmpty() ? null : spec.runtimes(), null);
    }

    private boolean hasCode(final LayerSpec spec, final LayerVersion version) {
        final Release.Code code = plan.wanted.layerCode().get(spec.name());
        return code == null || code.archive().equals(version.layer().archive());
    }

    private boolean matches(final LayerSpec spec, final LayerVersion version) {
        return spec.name().equals(version.layer().name())
                && hasCode(spec, version)
                && spec.description().equals(version.details().description())
                && spec.runtimes()
                        .equals(
                                Objects.requireNonNullElse(
                                        version.details().runtimes(), List.of()));
    }

    private Optional<LayerVersion> find(final LayerSpec spec) {
        return live.stream().filter(version -> matches(spec, version)).findFirst();
    }

    /** Takes the zip from the nodes, because a rollback has no local files. */
    private void publish(final LayerSpec spec) throws IOException {
        final AppCluster cluster = plan.cluster;
        final Path zip = Files.createTempFile("berth-layer", ".zip");
        try {
            cluster.catalog.code.download(
                    cluster.tenant, plan.wanted.layerCode().get(spec.name()).archive(), zip);
            cluster.layers.publish(cluster.tenant, spec.name(), Archive.of(zip), detailsOf(spec));
        } finally {
            Files.deleteIfExists(zip);
        }
        live = cluster.layers.list(cluster.tenant);
    }

    /**
     * Returns a function's layers. One that is yet to be published has the version 0.
     *
     * @param kept the function's current layers, which stay usable after their deletion.
     */
    List<Layer> of(final FunctionSpec function, final List<Layer> kept) throws IOException {
        final List<Layer> layers = new ArrayList<>();
        for (final String name : function.layers()) {
            final LayerSpec own =
                    plan.wanted.layers().stream()
                            .filter(spec -> spec.name().equals(name))
                            .findFirst()
                            .orElse(null);
            if (own != null) {
                final Release.Code code =
                        plan.wanted.layerCode().getOrDefault(name, Release.Code.UNKNOWN);
                layers.add(
                        find(own)
                                .map(LayerVersion::layer)
                                .orElse(
                                        new Layer(
                                                name,
                                                0,
                                                code.archive(),
                                                code.bytes(),
                                                code.unpackedBytes())));
            } else if (plan.cluster != null) {
                layers.addAll(
                        plan.cluster.layers.resolve(plan.cluster.tenant, List.of(name), kept));
            }
        }
        return layers;
    }
}
