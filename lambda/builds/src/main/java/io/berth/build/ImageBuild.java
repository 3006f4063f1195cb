package io.berth.build;

import io.berth.code.FileTrees;
import io.berth.image.ImageArchive;
import io.berth.image.ResolvedImage;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The build of one Dockerfile. The caller closes the images that it returns. */
public final class ImageBuild {
    private static final String ARCHIVE = "image.tar";

    private final CodeSpec.Dockerfile source;
    private final String architecture;
    private final BuildCache cache;
    private final Tools tools;
    private final boolean isForced;
    private final ImageContext context;
    private final String key;

    ImageBuild(
            final CodeSpec.Dockerfile source,
            final String architecture,
            final BuildCache cache,
            final Tools tools,
            final boolean isForced)
            throws IOException {
        this.source = source;
        this.architecture = architecture;
        this.cache = cache;
        this.tools = tools;
        this.isForced = isForced;
        context = new ImageContext(source);
        key = keyOf(source);
    }

    /** A Dockerfile sees only the variables that options such as {@code --build-arg NAME} pass. */
    private String keyOf(final CodeSpec.Dockerfile build) throws IOException {
        final String names = "SOURCE_DATE_EPOCH " + String.join(" ", build.options());
        final SortedMap<String, String> variables = new TreeMap<>(tools.environment());
        variables.keySet().removeIf(name -> !BuildVariables.isNamedIn(names, name));
        return Sha256.of(Json.bytes(List.of(context.digestOf(build, architecture), variables)));
    }

    /** Returns a text such as {@code api/Dockerfile}. */
    public String title() {
        return Builder.shown(source.file());
    }

    /**
     * Returns the result of an earlier build of the same inputs. It runs none of the project's
     * code.
     */
    public Optional<ResolvedImage> cached() throws IOException {
        return isForced || hasNewBase() ? Optional.empty() : cache.findImage(key, architecture);
    }

    /**
     * A base image may be the user's own. One that the tool lacks, as in a new CI job, is no
     * change.
     */
    private boolean hasNewBase() throws IOException {
        final List<String> recorded = SourceIndex.text(cache.basesOf(key)).lines().toList();
        final List<String> bases = context.baseImages();
        for (final ImageTool tool : ImageTool.values()) {
            if (!bases.isEmpty() && recorded.contains(tool.toString())) {
                try (BuildWorkspace workspace =
                        new BuildWorkspace(cache.workspace(workspaceName()), tools)) {
                    Files.deleteIfExists(workspace.log());
                    return !recorded.containsAll(idsOf(bases, tool, workspace));
                }
            }
        }
        return false;
    }

    private static List<String> idsOf(
            final List<String> images, final ImageTool tool, final BuildWorkspace workspace)
            throws IOException {
        final List<String> ids = new ArrayList<>();
        for (final String image : images) {
            ids.add(tool.idOf(workspace, image));
        }
        ids.removeIf(String::isEmpty);
        return ids;
    }

    private String workspaceName() {
        return Builder.workspaceName(source + architecture);
    }

    /** Returns what the user should know about the image. */
    public Optional<String> warning() {
        return context.warning();
    }

    /** Throws {@link BuildFailure} if there is no tool. It runs no program. */
    public void check() {
        ImageTool.installed(tools);
    }

    /** Builds the image, or throws {@link BadCode}. */
    public ResolvedImage run() {
        final String name = workspaceName();
        try {
            cache.trim();
            try (BuildWorkspace workspace = new BuildWorkspace(cache.workspace(name), tools)) {
                final Path scratch = workspace.emptied("image");
                try {
                    return build(workspace, scratch, "localhost/berth-build:" + name + '-');
                } finally {
                    FileTrees.discard(scratch);
                }
            }
        } catch (final IOException failure) {
            throw Builder.unwritable(failure);
        }
    }

    private ResolvedImage build(
            final BuildWorkspace workspace, final Path scratch, final String prefix)
            throws IOException {
        final long startNs = System.nanoTime();
        Files.deleteIfExists(workspace.log());
        final ImageTool tool = ImageTool.working(workspace);
        tools.say("building " + title() + " with " + tool);
        final CodeSpec.Dockerfile copy = context.copyTo(scratch);
        // A file that was saved since it was read must not be stored under its old digest.
        final String keyOfCopy = keyOf(copy);
        // With a constant tag, a builder that does not load its result would leave the old image.
        final String name = prefix + Builder.workspaceName(keyOfCopy);
        try {
            tool.run(
                    workspace,
                    source.context(),
                    tool.build(copy, architecture, name, isForced, tools));
        } catch (final BuildFailure failure) {
            throw context.explain(failure);
        }
        tool.run(workspace, scratch, tool.save(name, ARCHIVE));
        final Path latest = workspace.own("latest");
        final String former = SourceIndex.text(latest);
        final Path stored = cache.storeImage(keyOfCopy, scratch.resolve(ARCHIVE), former);
        Files.writeString(latest, keyOfCopy);
        Files.writeString(
                cache.basesOf(keyOfCopy),
                tool + "\n" + String.join("\n", idsOf(context.baseImages(), tool, workspace)));
        if (!former.isEmpty() && !former.equals(keyOfCopy)) {
            workspace.succeeds(scratch, tool + " rmi " + prefix + Builder.workspaceName(former));
        }
        tools.say(Builder.builtLine(title() + " with " + tool, startNs));
        return ImageArchive.resolve(stored, "", architecture);
    }
}
