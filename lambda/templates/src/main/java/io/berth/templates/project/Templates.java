package io.berth.templates.project;

import io.berth.document.Dialect;
import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.templates.Application;
import io.berth.templates.BuildStep;
import io.berth.templates.Inputs;
import io.berth.templates.Omission;
import io.berth.templates.cloudformation.StackReader;
import io.berth.templates.serverless.ServerlessReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The entry point for reading a template of any supported kind. */
public final class Templates {
    private Templates() {}

    /**
     * Returns the template that {@code path} stands for: the file itself, or the usual one in a
     * directory.
     */
    public static Path find(final Path path) {
        return find(path, false);
    }

    /**
     * Like {@link #find(Path)}. With {@code rebuilds}, it passes over the output of {@code sam
     * build}.
     */
    public static Path find(final Path path, final boolean rebuilds) {
        return Files.isDirectory(path) ? Projects.templateIn(path, rebuilds) : path;
    }

    /** Returns the directory of a template's project, also if a tool has generated the template. */
    public static Path projectOf(final Path template) {
        final Path directory = Projects.directoryOf(template);
        return directory.endsWith("cdk.out") ? directory.getParent() : directory;
    }

    /** Returns whether the template is a file of the Serverless Framework, which has stages. */
    public static boolean hasStages(final Path template) {
        return ServerlessReader.recognises(Documents.parse(template, Documents.text(template)));
    }

    /** Returns the name of a template's application if no setting gives one, or else nothing. */
    public static Optional<String> defaultNameOf(final Path template) {
        return hasStages(template)
                ? Optional.empty()
                : Optional.of(Projects.nameOf(template, null));
    }

    /** Reads a template, or throws {@link DocumentException}. It needs no code and no cluster. */
    public static Application read(final Path template, final Inputs inputs) {
        final String text = Documents.text(template);
        final Node root = Documents.parse(template, text);
        if (root.isAbsent()) {
            throw new DocumentException(
                    new Position(template, 0),
                    "the file is empty: add the service or the template's Resources, and save it");
        }
        if (ServerlessReader.recognises(root)) {
            return ServerlessReader.read(
                    Documents.parse(template, text, Dialect.SERVERLESS), inputs);
        }
        final SamConfig config = SamConfig.in(Projects.directoryOf(template));
        final Map<String, String> parameters = new HashMap<>(inputs.parameters());
        final Node overridden = withOverrides(root, config.overrides(), parameters);
        final Inputs named =
                new Inputs(
                        inputs.tenant(),
                        inputs.name() == null
                                ? Projects.nameOf(template, config.stackName())
                                : inputs.name(),
                        inputs.stage(),
                        inputs.region() == null ? config.region() : inputs.region(),
                        parameters,
                        inputs.environment(),
                        inputs.addresses(),
                        inputs.secrets(),
                        inputs.brokerOfRegion(),
                        inputs.leftOut(),
                        inputs.rebuilds());
        final Application read = StackReader.read(overridden, named, Map.of());
        final List<Omission> omissions = new ArrayList<>(Projects.omissionsOf(template));
        omissions.addAll(read.omissions());
        final BuildStep step = Projects.stepOf(root, omissions::add);
        return new Application(
                read.name(),
                read.functions(),
                read.layers(),
                read.sites(),
                read.schedules(),
                read.mappings(),
                read.queues(),
                read.outputs(),
                List.copyOf(omissions),
                read.missing(),
                Stream.concat(read.files().stream(), Stream.ofNullable(config.file())).toList(),
                step);
    }

    /**
     * Adds the overrides to the {@code parameters} that have no value yet. That of a Systems
     * Manager parameter is its name, so it becomes the default in the template that is returned.
     */
    private static Node withOverrides(
            final Node root,
            final Map<String, String> overrides,
            final Map<String, String> parameters) {
        Node declared = root.get("Parameters");
        // An unknown name may be a misspelling, if some parameter is left to its default.
        final boolean passesUnknown =
                declared.isMap()
                        && declared.entries().keySet().stream()
                                .anyMatch(
                                        name ->
                                                !overrides.containsKey(name)
                                                        && !parameters.containsKey(name));
        for (final Map.Entry<String, String> override : overrides.entrySet()) {
            final Node declaration = declared.get(override.getKey());
            if (declaration.get("Type").text("").startsWith(StackReader.STORED_PARAMETER)) {
                declared =
                        declared.with(
                                override.getKey(),
                                declaration.with(
                                        "Default",
                                        Node.text(declaration.position(), override.getValue())));
            } else if (!declaration.isAbsent() || passesUnknown) {
                parameters.putIfAbsent(override.getKey(), override.getValue());
            }
        }
        return declared.isAbsent() ? root : root.with("Parameters", declared);
    }
}
