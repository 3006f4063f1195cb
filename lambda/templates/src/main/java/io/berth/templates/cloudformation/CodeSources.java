package io.berth.templates.cloudformation;

import io.berth.document.Node;
import io.berth.templates.BuildSettings;
import io.berth.templates.CodeSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Finds the code of functions and layers, also in the output of {@code sam build} and the CDK. */
final class CodeSources {
    private static final String ASSET_PATH = "aws:asset:path";

    private final Stack stack;
    private final Map<String, CodeSpec> given;

    CodeSources(final Stack stack, final Map<String, CodeSpec> given) {
        this.stack = stack;
        this.given = given;
    }

    CodeSpec ofFunction(final Resource function, final String runtime) {
        final Property location = function.get(function.isSam() ? "CodeUri" : "Code");
        final Property inline =
                !function.isSam() && location.isMap()
                        ? location.get("ZipFile")
                        : function.get("InlineCode");
        if (!inline.isPresent()) {
            return of(function, location);
        }
        location.accept();
        if (!runtime.startsWith("python")
                && !runtime.startsWith("nodejs")
                && !runtime.startsWith("<")) {
            throw inline.error("code in the template needs a runtime for Python or Node.js");
        }
        return new CodeSpec.Inline(
                inline.position(),
                runtime.startsWith("python") ? "index.py" : "index.js",
                inline.text());
    }

    CodeSpec of(final Resource resource, final Property location) {
        location.accept();
        if (given.containsKey(resource.id())) {
            return given.get(resource.id());
        }
        final Property metadata = resource.entry().get("Metadata");
        if (metadata.has(ASSET_PATH)) {
            return local(
                    location,
                    TemplateFiles.pathOf(metadata.get(ASSET_PATH).use().node()),
                    BuildSettings.NONE);
        }
        if (location.isMap() || TemplateFiles.isRemote(location.peek().textOrEmpty())) {
            return remote(resource, location);
        }
        // As in SAM, a function without a location has the template's directory.
        final Node path =
                location.isPresent() || !resource.isSam()
                        ? location.use().node()
                        : Node.text(location.position(), ".");
        return local(location, TemplateFiles.pathOf(path), BuildMetadata.of(resource));
    }

    private CodeSpec remote(final Resource resource, final Property location) {
        final Path asset = location.isMap() ? asset(location.get("S3Key").peek()) : null;
        if (asset != null) {
            return local(location, asset, BuildSettings.NONE);
        }
        final Value path =
                location.askInstead(
                        resource.id() + ".Code",
                        "the path of the directory or zip that the template expects in S3");
        return local(location, TemplateFiles.givenPath(path.node()), BuildSettings.INFERRED);
    }

    /** Returns the source of an object in the CDK's list of assets, or null. */
    private Path asset(final Value key) {
        final Path template = key.node().position().file();
        final Path list =
                template.resolveSibling(
                        template.getFileName()
                                .toString()
                                .replace(".template.json", ".assets.json"));
        if (list.equals(template) || !Files.exists(list)) {
            return null;
        }
        for (final Node file :
                stack.files().load(key.node(), list).get("files").entries().values()) {
            for (final Node destination : file.get("destinations").entries().values()) {
                stack.budget().spend(key.node(), 1);
                if (destination.get("objectKey").text().equals(key.textOrEmpty())) {
                    return TemplateFiles.pathOf(file.get("source").get("path"));
                }
            }
        }
        return null;
    }

    private static CodeSpec local(
            final Property location, final Path path, final BuildSettings build) {
        return new CodeSpec.Local(location.position(), path, null, build);
    }
}
