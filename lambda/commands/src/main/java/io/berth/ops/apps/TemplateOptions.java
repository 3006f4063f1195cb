package io.berth.ops.apps;

import io.berth.deploy.Origin;
import io.berth.ops.cli.Checks;
import io.berth.templates.Addresses;
import io.berth.templates.Application;
import io.berth.templates.Inputs;
import io.berth.templates.QueueBroker;
import io.berth.templates.project.ParameterOverrides;
import io.berth.templates.project.Templates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that determine what a template means. */
final class TemplateOptions {
    /** The key under which a release remembers {@code --region} among its parameters. */
    static final String REGION = "--region";

    private static final String FILE = "file://";

    @Parameters(
            arity = "0..1",
            paramLabel = "TEMPLATE|DIR",
            defaultValue = ".",
            description =
                    "The template, or a directory that has one (default: the current directory).")
    private Path path;

    @Option(
            names = {"--name", "--stack-name"},
            paramLabel = "NAME",
            description = "The application's name (default: from the template or its directory).")
    private String name;

    @Option(
            names = "--stage",
            paramLabel = "STAGE",
            description = "The stage of a Serverless Framework file (default: the file's, or dev).")
    private String stage;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description =
                    "The region in AWS_REGION and in ARNs (default: from serverless.yml or samconfig.toml, or us-east-1). Later deployments remember it.")
    private String region;

    @Option(
            names = {"--parameter", "--param"},
            paramLabel = "NAME=VALUE",
            description =
                    "Set a parameter, or a value that the plan asks for; repeatable. Later deployments remember it.")
    private List<String> parameters = new ArrayList<>();

    @Option(
            names = "--parameter-overrides",
            arity = "1..*",
            paramLabel = "TEXT",
            description =
                    "Set parameters as for 'sam deploy': A=1 B=2, ParameterKey=A,ParameterValue=1, or file://FILE.")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--parameter-file",
            paramLabel = "FILE",
            description =
                    "Read parameters from lines of NAME=VALUE, or from CloudFormation's JSON; repeatable. The other options override them.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--reset-parameters",
            description = "Forget the parameters and the region of earlier deployments.")
    private boolean resets;

    private boolean rebuilds;

    /** Makes the sources count even if another tool has built them since. */
    void rebuild(final boolean isWanted) {
        rebuilds = isWanted;
    }

    Path template() {
        return Templates.find(path, rebuilds);
    }

    boolean isNamed() {
        return name != null;
    }

    /** Throws if the user may believe that {@code --stage} keeps two copies apart. */
    void checkStage(final String application) {
        Checks.check(
                stripped(stage) == null || Templates.hasStages(template()),
                "a SAM or CloudFormation template has no stages, so each would replace application %s: instead of --stage, give each its own name, such as --name %1$s-%s"
                        .formatted(application, stripped(stage)));
    }

    Origin origin() throws IOException {
        return Origin.of(Templates.projectOf(template()));
    }

    boolean remembers() {
        return !resets;
    }

    /** Returns the files that the options name. */
    Stream<Path> files() {
        return Stream.concat(
                files.stream(),
                overrides.stream()
                        .filter(text -> text.startsWith(FILE))
                        .map(TemplateOptions::fileIn));
    }

    private static Path fileIn(final String override) {
        return Path.of(override.substring(FILE.length()));
    }

    /** Returns the values that the options give, which later deployments remember. */
    Map<String, String> parameters() {
        final Map<String, String> values = new HashMap<>();
        files.forEach(file -> values.putAll(ParameterText.ofFile(file)));
        overrides.forEach(
                text ->
                        values.putAll(
                                text.startsWith(FILE)
                                        ? ParameterText.ofFile(fileIn(text))
                                        : ParameterOverrides.parse(text)));
        parameters.forEach(text -> values.putAll(ParameterOverrides.parseOne(text)));
        if (stripped(region) != null) {
            values.put(REGION, stripped(region));
        }
        return values;
    }

    Application read(
            final String tenant,
            final Map<String, String> values,
            final Set<String> secrets,
            final Addresses addresses,
            final Function<String, QueueBroker> brokers,
            final Map<String, String> leftOut) {
        Checks.check(
                name == null || name.strip().matches("[A-Za-z0-9][\\w-]{0,127}"),
                "--name must have 1 to 128 letters, digits, '-' and '_', and begin with a letter or digit");
        final Map<String, String> own = new HashMap<>(values);
        final String chosenRegion = own.remove(REGION);
        return Templates.read(
                template(),
                new Inputs(
                        tenant,
                        stripped(name),
                        stripped(stage),
                        chosenRegion,
                        Map.copyOf(own),
                        System.getenv(),
                        addresses,
                        secrets,
                        brokers,
                        leftOut,
                        rebuilds));
    }

    private static String stripped(final String text) {
        return text == null || text.isBlank() ? null : text.strip();
    }
}
