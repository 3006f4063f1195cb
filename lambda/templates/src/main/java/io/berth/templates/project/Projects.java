package io.berth.templates.project;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.routes.HostNames;
import io.berth.templates.BuildStep;
import io.berth.templates.Omission;
import io.berth.templates.SourceTimes;
import io.berth.templates.document.StepSettings;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Knows where SAM, the CDK and the Serverless Framework keep their files in a project. */
final class Projects {
    private static final List<String> SAM_NAMES =
            List.of("template.yaml", "template.yml", "template.json");
    private static final List<String> SERVERLESS_NAMES =
            List.of("serverless.yml", "serverless.yaml", "serverless.json");
    private static final Path BUILT = Path.of(".aws-sam", "build", "template.yaml");
    private static final String CDK_SUFFIX = ".template.json";

    /** The files that a build can reach outside its directory, as an import or a nested stack. */
    private static final String SHARED_SOURCE =
            "(?s).*(\\.([cm]?[jt]sx?|py|go|java|kt|rb|rs|lock)|/(package(-lock)?\\.json|requirements[^/]*\\.txt|[^/]*(template|lock)\\.ya?ml))";

    private Projects() {}

    static Path templateIn(final Path directory, final boolean rebuilds) {
        final Optional<Path> source = first(directory, SAM_NAMES);
        final Path built = directory.resolve(BUILT);
        if (Files.isRegularFile(built)) {
            // File times can show that the output is outdated, but not that it is current.
            if (source.isEmpty() || !rebuilds && !isOutdated(built, source.get())) {
                return built;
            }
            if (!isBuildable(source.get())) {
                throw new DocumentException(
                        new Position(built, 0),
                        "this may be older than the sources, which Berth cannot build: run 'sam build', and name this file");
            }
        }
        return source.or(() -> first(directory, SERVERLESS_NAMES))
                .orElseGet(() -> synthesized(directory, rebuilds));
    }

    private static Optional<Path> first(final Path directory, final List<String> names) {
        return names.stream().map(directory::resolve).filter(Files::isRegularFile).findFirst();
    }

    private static boolean isOutdated(final Path built, final Path template) {
        // The sources of a build step are unknown.
        return isBuildable(template) && contentOf(template).at("/Metadata/Berth").isObject()
                || sourcesOf(template).anyMatch(source -> SourceTimes.isOutdated(built, source))
                || SourceTimes.isOutdated(
                        built,
                        directoryOf(template),
                        file -> file.toString().matches(SHARED_SOURCE));
    }

    private static JsonNode contentOf(final Path template) {
        try {
            return Documents.parse(template, Documents.text(template)).toJson();
        } catch (final DocumentException reportedWhenItIsRead) {
            return MissingNode.getInstance();
        }
    }

    private static boolean isBuildable(final Path template) {
        return !needsSam(contentOf(template));
    }

    /**
     * Returns the template's own build step, which the output of {@code sam build} does not need.
     */
    static BuildStep stepOf(final Node root, final Consumer<Omission> omissions) {
        final Node resources = root.get("Resources");
        for (final Node resource :
                resources.isMap() ? resources.entries().values() : List.<Node>of()) {
            if (resource.isMap()) {
                StepSettings.keyIn(resource.get("Metadata"))
                        .map(resource.get("Metadata")::get)
                        .ifPresent(
                                misplaced ->
                                        omissions.accept(
                                                Omission.stopping(
                                                        misplaced.position(),
                                                        "Metadata.Berth",
                                                        "one build step serves all functions: move it to the Metadata at the top of the template")));
            }
        }
        return StepSettings.keyIn(root.get("Metadata"))
                .filter(any -> !root.position().file().toAbsolutePath().normalize().endsWith(BUILT))
                .map(
                        key ->
                                StepSettings.in(
                                        root.get("Metadata").get(key), value -> value, omissions))
                .orElse(null);
    }

    /** Returns a template and the code that it names, as far as that needs no evaluation. */
    private static Stream<Path> sourcesOf(final Path template) {
        final Set<Path> paths = new LinkedHashSet<>(List.of(template));
        try {
            final JsonNode root = contentOf(template);

            final String shared = root.at("/Globals/Function/CodeUri").asText(".");
            for (final JsonNode resource : root.path("Resources")) {
                final JsonNode properties = resource.path("Properties");
                final boolean hasSharedCode =
                        resource.path("Type").asText().equals("AWS::Serverless::Function")
                                && !properties.has("CodeUri")
                                && !properties.has("InlineCode");
                Stream.of("CodeUri", "ContentUri", "Code", "Content")
                        .map(key -> properties.path(key).textValue())
                        .map(path -> path == null && hasSharedCode ? shared : path)
                        .filter(Objects::nonNull)
                        .forEach(path -> paths.add(template.resolveSibling(path)));
            }
        } catch (final InvalidPathException ignored) {
            // The error is reported when the template is read.
        }
        return paths.stream().map(path -> path.toString().isEmpty() ? Path.of(".") : path);
    }

    /** Sources that Berth cannot build are no substitute for the output of {@code sam build}. */
    private static boolean needsSam(final JsonNode template) {
        return Stream.of("Runtime", "BuildMethod")
                .flatMap(key -> template.findValuesAsText(key).stream())
                .anyMatch(name -> name.matches("(ruby|rust|dotnet).*"));
    }

    private static Path synthesized(final Path project, final boolean rebuilds) {
        final Path directory =
                Files.isDirectory(project.resolve("cdk.out"))
                        ? project.resolve("cdk.out")
                        : project;
        final List<String> names =
                Stream.of(Objects.requireNonNullElse(directory.toFile().list(), new String[0]))
                        .filter(
                                name ->
                                        name.endsWith(CDK_SUFFIX)
                                                && !name.endsWith(".nested" + CDK_SUFFIX))
                        .sorted()
                        .toList();
        if (rebuilds && !names.isEmpty() && Files.exists(project.resolve("cdk.json"))) {
            throw new DocumentException(
                    new Position(directory, 0),
                    "this may be older than the sources, which Berth cannot build: run 'cdk synth', and name "
                            + directory.resolve(
                                    names.size() == 1 ? names.get(0) : "STACK" + CDK_SUFFIX));
        }
        if (names.size() == 1) {
            return directory.resolve(names.get(0));
        }
        throw new DocumentException(
                new Position(directory, 0),
                names.isEmpty()
                        ? "there is no template.yaml, serverless.yml or cdk.out/*.template.json here: name the template's file"
                        : "there are several stacks here: name one of " + String.join(", ", names));
    }

    /** Returns the directory of the project, also for the output of {@code sam build}. */
    static Path directoryOf(final Path template) {
        final Path file = template.toAbsolutePath().normalize();
        return file.endsWith(BUILT) ? file.getParent().getParent().getParent() : file.getParent();
    }

    /**
     * Returns the name of the stack if the project has one, and else that of its directory, with
     * the file's unless that is the usual one.
     */
    static String nameOf(final Path template, final String stack) {
        final String file = template.getFileName().toString();
        final Path directory = directoryOf(template);

        final String name;
        if (file.endsWith(CDK_SUFFIX)) {
            name = file.substring(0, file.length() - CDK_SUFFIX.length());
        } else if (!SAM_NAMES.contains(file)) {
            // A directory may hold several such templates, which must not replace each other.
            name =
                    Objects.toString(directory.getFileName(), "")
                            + '-'
                            + file.replaceFirst("\\.(ya?ml|json|template)$", "");
        } else if (stack != null && !stack.isEmpty()) {
            name = stack;
        } else {
            name = Objects.toString(directory.getFileName(), "");
        }
        return name.matches("[A-Za-z0-9][\\w-]{0,62}") ? name : HostNames.labelOf(name);
    }

    /** Returns what {@code sam deploy} would use, but Berth does not. */
    static List<Omission> omissionsOf(final Path template) {
        final List<Omission> omissions = new ArrayList<>();
        final Path built = template.resolveSibling(BUILT);
        if (SAM_NAMES.contains(template.getFileName().toString()) && Files.isRegularFile(built)) {
            omissions.add(
                    new Omission(
                            new Position(built, 0),
                            "the output of sam build",
                            "it may be older than the template or the sources, so Berth starts from those; to deploy it, name this file",
                            false));
        }
        if (template.toAbsolutePath().normalize().endsWith(BUILT)) {
            final boolean canRebuild =
                    first(directoryOf(template), SAM_NAMES)
                            .filter(Projects::isBuildable)
                            .isPresent();
            omissions.add(
                    new Omission(
                            new Position(template, 0),
                            "the sources",
                            "Berth deploys the output of sam build in their place"
                                    + (canRebuild
                                            ? ": to build them, give their directory, without --no-build"
                                            : ""),
                            false));
        }
        return omissions;
    }
}
