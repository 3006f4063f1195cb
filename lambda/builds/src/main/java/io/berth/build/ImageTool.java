package io.berth.build;

import io.berth.code.RuntimeLabels;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The programs that build a Dockerfile, in the order of preference. */
enum ImageTool {
    DOCKER,
    PODMAN,
    BUILDAH;

    private static final String CHOICE = "BERTH_IMAGE_BUILDER";
    private static final Pattern ID = Pattern.compile("[0-9a-f]{64}");

    /** Returns at least one tool, or throws {@link BuildFailure}. It runs none. */
    static List<ImageTool> installed(final Tools tools) {
        final String chosen = tools.environment().getOrDefault(CHOICE, "").strip();
        final List<ImageTool> allowed =
                Stream.of(values())
                        .filter(tool -> chosen.isEmpty() || chosen.equalsIgnoreCase(tool.name()))
                        .toList();
        if (allowed.isEmpty()) {
            throw new BuildFailure(CHOICE + " must be docker, podman or buildah, not " + chosen);
        }
        final List<ImageTool> found =
                allowed.stream().filter(tool -> tools.find(tool.toString()).isPresent()).toList();
        if (found.isEmpty()) {
            throw Tools.missing(
                    chosen.isEmpty()
                            ? "none of docker, podman and buildah is on the PATH: install one"
                            : chosen + " is not on the PATH: install it, or unset " + CHOICE);
        }
        return found;
    }

    /** Docker's client is often installed without an engine that the user can reach. */
    static ImageTool working(final BuildWorkspace workspace) throws IOException {
        final List<BuildFailure> failures = new ArrayList<>();
        for (final ImageTool tool : installed(workspace.tools)) {
            try {
                tool.run(
                        workspace, workspace.own(""), List.of(tool == DOCKER ? "version" : "info"));
                return tool;
            } catch (final BuildFailure failure) {
                failures.add(failure);
            }
        }
        throw Tools.missing(
                failures.get(0).getMessage() + ": start its engine, or install podman or buildah");
    }

    /** Returns the arguments of a build. */
    List<String> build(
            final CodeSpec.Dockerfile source,
            final String architecture,
            final String name,
            final boolean isForced,
            final Tools tools) {
        final List<String> words =
                new ArrayList<>(List.of("build", "--file=" + source.file(), "--tag=" + name));
        // With a platform, podman and buildah ask the registry even for a base image that they
        // have.
        if (this == DOCKER || !architecture.equals(Builder.ownArchitecture())) {
            words.add(
                    "--platform=linux/"
                            + (architecture.equals(RuntimeLabels.ARM) ? "arm64" : "amd64"));
        }
        if (this != DOCKER) {
            // Unchanged steps keep their layers, and only Docker's format has the instruction
            // SHELL.
            words.addAll(List.of("--layers", "--force-rm", "--format=docker"));
        }
        // Only Docker's default builder leaves its result in the engine.
        if (this == DOCKER && !tools.environment().getOrDefault("BUILDX_BUILDER", "").isEmpty()) {
            words.add("--load");
        }
        if (isForced) {
            words.add("--no-cache");
        }
        words.addAll(source.options());
        words.add(source.context().toString());
        return words;
    }

    /** Returns the ID of an image that the tool has, or else an empty text. */
    String idOf(final BuildWorkspace workspace, final String image) throws IOException {
        final List<String> arguments =
                this == BUILDAH
                        ? List.of("inspect", "--type=image", "--format={{.FromImageID}}", image)
                        : List.of("image", "inspect", "--format={{.Id}}", image);
        try {
            return ID.matcher(run(workspace, workspace.own(""), arguments))
                    .results()
                    .map(MatchResult::group)
                    .findFirst()
                    .orElse("");
        } catch (final BuildFailure absent) {
            return "";
        }
    }

    /** Returns the arguments that write an image to a file, whose name must have no colon. */
    List<String> save(final String name, final String file) {
        return switch (this) {
            case DOCKER -> List.of("save", "--output=" + file, name);
            case PODMAN -> List.of("save", "--format=oci-archive", "--output=" + file, name);
            case BUILDAH -> List.of("push", name, "oci-archive:" + file);
        };
    }

    String run(final BuildWorkspace workspace, final Path directory, final List<String> arguments)
            throws IOException {
        return workspace.run(
                directory,
                Map.of(),
                Stream.concat(
                                Stream.of(workspace.tools.require(toString(), "install it")),
                                arguments.stream())
                        .toList());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
