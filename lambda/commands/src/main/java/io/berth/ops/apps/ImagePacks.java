package io.berth.ops.apps;

import io.berth.aws.FunctionName;
import io.berth.build.BuildFailure;
import io.berth.build.Builder;
import io.berth.build.ImageContext;
import io.berth.code.BadCode;
import io.berth.deploy.AppCluster;
import io.berth.deploy.Release;
import io.berth.deploy.Step;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.WorkerLabels;
import io.berth.image.ImageArchive;
import io.berth.image.ImageReference;
import io.berth.image.ResolvedImage;
import io.berth.image.UserImages;
import io.berth.ops.cli.Output;
import io.berth.ops.code.ChangeWatch;
import io.berth.ops.code.LocalBuilds;
import io.berth.packaging.StoredImage;
import io.berth.templates.Application;
import io.berth.templates.CodeSpec;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The images of an application's functions, which are valid until closed. A function whose image is
 * unavailable is left out, unless that would delete it or leave nothing to deploy.
 */
final class ImagePacks implements AutoCloseable {
    private final LocalBuilds builds;
    private final boolean mayBuild;
    private final Output output;
    private final Map<List<Object>, ResolvedImage> bySource = new ConcurrentHashMap<>();
    private final Map<List<Object>, BadCode> failures = new HashMap<>();
    private final Map<String, ResolvedImage> byFunction = new HashMap<>();
    private final Map<String, StoredImage> imported = new HashMap<>();
    private final Map<String, Release.Code> code = new HashMap<>();
    private final Map<String, String> leftOut = new HashMap<>();
    private final Map<String, String> architectures = new HashMap<>();
    private AppCluster cluster;
    private Release current = Release.EMPTY;

    ImagePacks(final LocalBuilds builds, final boolean mayBuild, final Output output) {
        this.builds = builds;
        this.mayBuild = mayBuild;
        this.output = output;
    }

    /** Gives the cluster, and the application's release in it. */
    void useCluster(final AppCluster target, final Release release) {
        cluster = target;
        current = release;
    }

    /** Returns the code of the functions whose images the cluster has, by their names. */
    Map<String, Release.Code> code() {
        return Map.copyOf(code);
    }

    /** Returns the reasons for leaving out functions, by their logical IDs. */
    Map<String, String> leftOut() {
        return Map.copyOf(leftOut);
    }

    /**
     * Finds a function's image, or throws {@link BadCode}. Returns false if that has to wait.
     *
     * @param mayRun whether a build may run, and a registry may be asked.
     */
    boolean resolve(
            final Application application,
            final FunctionSpec function,
            final boolean mayRun,
            final Consumer<String> warnings)
            throws IOException {
        final CodeSpec.Image spec = (CodeSpec.Image) function.code();
        final Release.Code deployed = current.functionCode().get(function.name());
        final boolean hasImage = deployed != null && deployed.isImage();
        code.remove(function.name());
        byFunction.remove(function.name());
        try {
            final ResolvedImage image = find(spec, mayRun);
            if (image != null) {
                byFunction.put(function.name(), image);
                // This lets a dry run tell that nothing changes. A lost description is stored anew.
                if (hasImage) {
                    Step.failureOf(() -> keepIfSame(function, image, deployed));
                }
            } else if (spec.dockerfile() == null || mayBuild) {
                return false;
            } else if (hasImage) {
                warnings.accept(
                        "function %s keeps its deployed image: to build %s, omit --no-build"
                                .formatted(function.name(), spec.dockerfile().file()));
                code.put(function.name(), deployed);
            } else {
                throw new BadCode("its image is not built: omit --no-build");
            }
        } catch (final BadCode failure) {
            if (deployed != null || !mayLeaveOut(application, function, failure)) {
                throw failure;
            }
            leftOut.put(function.id(), failure.getMessage());
        }
        return true;
    }

    private void keepIfSame(
            final FunctionSpec function, final ResolvedImage image, final Release.Code deployed)
            throws IOException {
        final StoredImage stored =
                StoredImage.read(cluster.catalog.code, cluster.tenant, deployed.archive());
        if (stored.digest().equals(image.digest())) {
            use(function, stored);
        }
    }

    private void use(final FunctionSpec function, final StoredImage image) {
        code.put(function.name(), Release.Code.of(image, ((CodeSpec.Image) function.code()).uri()));
    }

    /** A faulty Dockerfile stops a deployment, unless the application already runs without it. */
    private boolean mayLeaveOut(
            final Application application, final FunctionSpec function, final BadCode failure) {
        final boolean isFaulty = failure instanceof BuildFailure build && !build.isUnavailable();
        return current.leftOut().stream()
                        .anyMatch(subject -> subject.startsWith(function.id() + " ("))
                || !isFaulty
                        && application.functions().stream()
                                .anyMatch(
                                        other ->
                                                other != function
                                                        && !leftOut.containsKey(other.id()));
    }

    private ResolvedImage find(final CodeSpec.Image spec, final boolean mayRun) throws IOException {
        final String architecture =
                cluster == null
                        ? Builder.ownArchitecture()
                        : architectures.computeIfAbsent(spec.architecture(), this::architectureFor);
        final List<Object> source =
                Arrays.asList(
                        architecture,
                        spec.archive(),
                        spec.dockerfile() == null ? spec.uri() : spec.dockerfile());
        if (failures.containsKey(source)) {
            throw failures.get(source);
        }
        try {
            if (!bySource.containsKey(source)) {
                open(spec, architecture, mayRun).ifPresent(image -> bySource.put(source, image));
            }
            return bySource.get(source);
        } catch (final BadCode failure) {
            failures.put(source, failure);
            throw failure;
        }
    }

    private String architectureFor(final String declared) {
        return WorkerLabels.architecture(
                cluster.catalog.nodes,
                cluster.tenant,
                declared.isEmpty() ? Builder.ownArchitecture() : declared);
    }

    private Optional<ResolvedImage> open(
            final CodeSpec.Image spec, final String architecture, final boolean mayRun)
            throws IOException {
        if (spec.dockerfile() != null) {
            return builds.image(spec.dockerfile(), architecture, mayRun);
        }
        if (spec.archive() != null) {
            return Optional.of(ImageArchive.resolve(spec.archive(), "", architecture));
        }
        final ImageReference reference = ImageReference.parse(spec.uri());
        return mayRun
                ? Optional.of(UserImages.pull(reference, architecture, System.getenv()))
                : Optional.empty();
    }

    /**
     * Copies a function's image to the nodes, if there is a cluster. This precedes the plan, which
     * needs the stored form. Nodes remove an image to which no release comes to refer.
     */
    void store(final FunctionSpec function) {
        final ResolvedImage image = byFunction.get(function.name());
        if (cluster == null || image == null) {
            return;
        }
        if (!imported.containsKey(image.digest())) {
            if (!code.containsKey(function.name())) {
                output.tell("storing the image of " + function.name());
            }
            final List<StoredImage> known = new ArrayList<>(imported.values());
            known.addAll(
                    LambdaCatalog.of(cluster.catalog)
                            .images
                            .known(new FunctionName(cluster.tenant, function.name())));
            imported.put(
                    image.digest(),
                    LambdaCatalog.of(cluster.catalog)
                            .images
                            .pull(cluster.tenant, image::store, known));
        }
        use(function, imported.get(image.digest()));
    }

    /** Returns a scan of the local files that the image is made of. */
    static ChangeWatch.Scan scanOf(final CodeSpec.Image spec) {
        if (spec.dockerfile() != null) {
            return () -> new ImageContext(spec.dockerfile()).stamps();
        }
        return () -> Builder.stampsOf(Stream.ofNullable(spec.archive()).toList(), null);
    }

    @Override
    public void close() {
        bySource.values().forEach(ResolvedImage::close);
    }
}
