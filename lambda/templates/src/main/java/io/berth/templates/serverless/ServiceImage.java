package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.templates.MissingValue;
import java.util.List;

/**
 * A function's {@code image}, which is a URI or the name of an entry in {@code
 * provider.ecr.images}.
 */
record ServiceImage(ServiceFunction function) {
    /** Tells a URI from a directory or from a misspelt name, as both may be written as a text. */
    private static final String URI = "[\\w-]+[.:][^/]+/.+|[^:]{2,}:.+";

    /** Adds the image to the function's resource. */
    void translate() {
        final Node written = function.section().get("image");
        if (isUnknown(written)) {
            extend(written.position(), null, null, null);
            return;
        }
        final Section settings = function.section().settings("image");
        final Position position = settings.position();
        final Node name = written.isScalar() ? written : settings.needed("name");
        final Section images = function.service().provider().section("ecr").section("images");
        Node uri = settings.get("uri");
        Node metadata = null;
        if (!name.isAbsent() && images.keys().contains(name.text())) {
            final Node entry = images.get(name.text());
            final Section image = images.settings(name.text());
            uri = isUri(entry) ? entry : image.get("uri");
            if (uri.isAbsent()) {
                metadata = metadataOf(image, entry.isScalar() ? entry : image.get("path"));
            }
        } else if (isUri(name)) {
            uri = name;
        } else if (!name.isAbsent()) {
            function.section()
                    .omit(
                            "image",
                            "it is neither a URI with a host or a tag, nor a key of provider.ecr.images: check its spelling");
        }
        final Node config =
                Nodes.map(
                        position,
                        "Command",
                        settings.get("command"),
                        "EntryPoint",
                        settings.get("entryPoint"),
                        "WorkingDirectory",
                        settings.get("workingDirectory"));
        extend(position, isUnknown(uri) ? null : Nodes.wrapped("ImageUri", uri), metadata, config);
    }

    private void extend(
            final Position position, final Node code, final Node metadata, final Node config) {
        function.service()
                .stack()
                .merge(
                        function.id(),
                        Nodes.map(
                                position,
                                "Metadata",
                                metadata,
                                "Properties",
                                Nodes.map(
                                        position,
                                        "PackageType",
                                        "Image",
                                        "Code",
                                        code,
                                        "ImageConfig",
                                        config)));
    }

    /** Reports a value that is unknown. Asking for it would hold up the other functions. */
    private boolean isUnknown(final Node value) {
        final List<MissingValue> causes = function.service().findings().causesOf(value);
        causes.forEach(
                cause ->
                        function.section()
                                .omit(
                                        "image",
                                        "it depends on a value that is missing: give it with --parameter %s=VALUE"
                                                .formatted(cause.name())));
        return !causes.isEmpty();
    }

    private static boolean isUri(final Node node) {
        return node.isScalar() && node.text().matches(URI);
    }

    private Node metadataOf(final Section image, final Node path) {
        image.note("platform", "the function's architecture and the workers decide this");
        List.of("cacheFrom", "provenance")
                .forEach(key -> image.note(key, "it does not change the image's files"));
        return Nodes.map(
                image.position(),
                "DockerContext",
                path.isScalar()
                        ? Service.pathOf(function.service().root().node(), path)
                                .toAbsolutePath()
                                .toString()
                        : path,
                "Dockerfile",
                image.get("file"),
                "DockerBuildArgs",
                image.get("buildArgs"),
                "DockerBuildExtraParams",
                image.get("buildOptions"));
    }

    /** Reports the settings of {@code provider.ecr} that have no effect. */
    static void finish(final Service service) {
        final Section ecr = service.provider().section("ecr");
        ecr.note("scanOnPush", "Berth does not scan images");
        final Section images = ecr.section("images");
        images.keys().forEach(name -> images.noteIfUnread(name, "no function uses this image"));
    }
}
