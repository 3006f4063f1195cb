package io.berth.templates.cloudformation;

import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.packaging.ImageConfig;
import io.berth.templates.CodeSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Finds the image of a function: a Dockerfile in the metadata of SAM or the CDK, or a URI. */
final class ImageSources {
    private static final String URI = "ImageUri";

    private ImageSources() {}

    static boolean isImage(final Resource function) {
        return function.get("PackageType").peek().textOrEmpty().strip().equalsIgnoreCase("Image")
                || uriOf(function).isPresent();
    }

    private static Property uriOf(final Resource function) {
        return !function.isSam() && function.get("Code").isMap()
                ? function.get("Code").get(URI)
                : function.get(URI);
    }

    private static Property metadata(
            final Resource function, final String ofSam, final String ofCdk) {
        final Property metadata = function.entry().get("Metadata");
        return metadata.get(metadata.has(ofSam) ? ofSam : "aws:asset:" + ofCdk);
    }

    /**
     * {@code sam build} writes a local name as the URI, and {@code sam package} one in a registry.
     */
    private static boolean hasDockerfile(final Resource function) {
        final Property metadata = function.entry().get("Metadata");
        final boolean isPushed =
                metadata.has("SamResourceId") && uriOf(function).peek().textOrEmpty().contains("/");
        return !isPushed
                && !metadata.get("SkipBuild").bool(false)
                && (metadata.has("Dockerfile")
                        || metadata(function, "DockerContext", "path").isPresent());
    }

    /**
     * Returns why the template names no image, or null. The other functions need not wait for it.
     */
    static String obstacleTo(final Resource function) {
        if (hasDockerfile(function)) {
            return null;
        }
        final Value uri = uriOf(function).peek();
        if (!uri.isKnown()) {
            return "the name of its image depends on a value that is missing: give it with --parameter %s=VALUE"
                    .formatted(uri.missing().iterator().next().name());
        }
        return uri.textOrEmpty().isBlank()
                ? "it has no image: name one, or a Dockerfile to build"
                : null;
    }

    static CodeSpec.Image codeOf(final Resource function) {
        for (final String key : List.of("Runtime", "Handler", "CodeUri", "Layers")) {
            if (function.get(key).isPresent()) {
                function.get(key)
                        .leaveOut(
                                "an image function has only what its image contains",
                                key.equals("Layers"));
            }
        }
        final String architecture =
                function.get("Architectures").texts().stream().findFirst().orElse("");
        final Property uri = uriOf(function);
        if (hasDockerfile(function)) {
            uri.accept();
            final String tag =
                    function.entry().get("Metadata").get("DockerTag").text("latest").strip();
            return new CodeSpec.Image(
                    function.entry().position(),
                    function.id().toLowerCase(Locale.ROOT) + ':' + tag,
                    architecture,
                    dockerfileOf(function),
                    null);
        }
        final String name = uri.text().strip();
        final Path path = TemplateFiles.pathOf(Node.text(uri.position(), name));
        final boolean isLocal =
                name.matches("[./].*|[^:]*\\.(tar|tgz|gz)")
                        || Files.isRegularFile(path)
                        || Files.exists(path.resolve("oci-layout"));
        return new CodeSpec.Image(
                uri.position(),
                isLocal ? String.valueOf(path.getFileName()) : name,
                architecture,
                null,
                isLocal ? path : null);
    }

    private static CodeSpec.Dockerfile dockerfileOf(final Resource function) {
        final Position position = function.entry().position();
        final Path context =
                TemplateFiles.pathOf(
                        Node.text(position, metadata(function, "DockerContext", "path").text(".")));
        final Property file = metadata(function, "Dockerfile", "dockerfile-path");
        final List<String> options = new ArrayList<>();
        new TreeMap<>(metadata(function, "DockerBuildArgs", "docker-build-args").textsByKey())
                .forEach((name, value) -> options.add("--build-arg=" + name + '=' + value));
        final String target =
                metadata(function, "DockerBuildTarget", "docker-build-target").text("").strip();
        if (!target.isEmpty()) {
            options.add("--target=" + target);
        }
        options.addAll(function.entry().get("Metadata").get("DockerBuildExtraParams").texts());
        return new CodeSpec.Dockerfile(
                context,
                file.checked(
                        () ->
                                context.resolve(file.text("Dockerfile").replace('\\', '/'))
                                        .normalize()),
                List.copyOf(options));
    }

    static ImageConfig configOf(final Resource function) {
        final Property config = function.get(ImageConfig.FIELD);
        return config.checked(
                () ->
                        new ImageConfig(
                                config.get("EntryPoint").texts(),
                                config.get("Command").texts(),
                                config.get("WorkingDirectory").text("")));
    }
}
