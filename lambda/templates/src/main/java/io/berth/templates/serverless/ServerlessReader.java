package io.berth.templates.serverless;

import io.berth.aws.Arn;
import io.berth.document.Node;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.Site;
import io.berth.templates.Application;
import io.berth.templates.BuildStep;
import io.berth.templates.CodeSpec;
import io.berth.templates.Inputs;
import io.berth.templates.Omission;
import io.berth.templates.cloudformation.StackReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads a file of the Serverless Framework 3, and what versions 1, 2 and 4 write differently. */
public final class ServerlessReader {
    private final Node file;
    private final Inputs inputs;
    private final Findings findings = new Findings();
    private final Map<String, String> environment;
    private final Set<Path> files = new LinkedHashSet<>();

    private ServerlessReader(final Node file, final Inputs inputs) {
        this.file = file;
        this.inputs = inputs;
        environment = new HashMap<>(inputs.environment());
        files.add(file.position().file());
    }

    /** Returns whether a document is a Serverless file rather than a CloudFormation template. */
    public static boolean recognises(final Node document) {
        return !document.has("Resources")
                && (document.has("service")
                        || document.has("provider")
                        || document.has("functions"));
    }

    /** Returns what the file asks for. Its variables may read other files. */
    public static Application read(final Node document, final Inputs inputs) {
        return new ServerlessReader(document, inputs).read();
    }

    private Variables variables(final Findings target) {
        return new Variables(
                target, variables -> new Sources(file, inputs, environment, target, variables));
    }

    private Application read() {
        checkCount(file.get("functions"));
        final Node version = file.get("frameworkVersion");
        final boolean isVersion4 = version.isScalar() && version.text().matches("\\D*4\\b.*");
        final boolean usesDotenv = file.get("useDotenv").bool(isVersion4);
        if (usesDotenv) {
            loadDotenv(isVersion4);
        }
        final Variables variables = variables(findings);
        final Sources sources = variables.sources();
        final Node document = withOneMapOfFunctions(variables.resolved(file));
        checkCount(document.get("functions"));
        final Section root = new Section(document, "", findings);
        // These only affect variables and defaults, or are read by plugins.
        List.of("frameworkVersion", "useDotenv", "custom", "params").forEach(root::get);
        final Section stages = root.section("stages");
        stages.keys().forEach(key -> stages.section(key).get("params"));
        final String stage = findings.needed(sources.stage()).text(Sources.DEFAULT_STAGE);
        final String region = findings.needed(sources.region()).text(Arn.DEFAULT_REGION);
        final Service service =
                new Service(root, nameOf(root), stage, new GeneratedStack(findings), findings);
        checkProvider(service.provider());
        final Plugins plugins = new Plugins(service, inputs.rebuilds());
        final BuildStep step = plugins.builds().step();
        final PythonPlugin python =
                new PythonPlugin(service, plugins, inputs.parameters().keySet());
        final Map<String, CodeSpec> code =
                new Translation(
                                service,
                                new Packaging(
                                        service, plugins, python, usesDotenv, inputs.rebuilds()))
                        .run(isVersion4 ? "nodejs20.x" : "nodejs16.x");
        final Node template = service.stack().template(root);
        final Map<String, String> parameters =
                stackParameters(service.provider(), template, sources.usedParameters());
        root.reportUnread();
        files.addAll(sources.files());
        final String name = inputs.name() == null ? service.name() + '-' + stage : inputs.name();
        return completed(
                StackReader.read(
                        template,
                        new Inputs(
                                inputs.tenant(),
                                name,
                                inputs.stage(),
                                region,
                                parameters,
                                environment,
                                inputs.addresses(),
                                inputs.secrets(),
                                inputs.brokerOfRegion(),
                                inputs.leftOut(),
                                inputs.rebuilds()),
                        code),
                service.stack(),
                plugins,
                step);
    }

    /** Each function copies the provider's settings, so a later limit would take long to reach. */
    private static void checkCount(final Node functions) {
        final long count = functions.isMap() ? functions.entries().size() : 0;
        if (count > StackReader.MAX_RESOURCES) {
            throw functions.error(
                    "a service has at most %s functions, but this one has %s: split it into several"
                            .formatted(StackReader.MAX_RESOURCES, count));
        }
    }

    /** Version 3 reads the stage's file or else {@code .env}, and version 4 reads both. */
    private void loadDotenv(final boolean readsBoth) {
        final Node stage = variables(new Findings()).sources().stage();
        for (final String name :
                List.of(
                        ".env." + (stage.isScalar() ? stage.text() : Sources.DEFAULT_STAGE),
                        ".env")) {
            final Path path = Service.pathOf(file, Node.text(stage.position(), name));
            if (Files.isRegularFile(path)) {
                DotEnv.load(path, environment, findings);
                files.add(path);
                if (!readsBoth) {
                    return;
                }
            }
        }
    }

    /** The functions may be a list of maps, each usually from a file of its own. */
    private Node withOneMapOfFunctions(final Node document) {
        final Node functions = document.get("functions");
        return !functions.isList()
                ? document
                : document.with(
                        "functions",
                        Nodes.oneOrMany(functions).stream()
                                .map(findings::needed)
                                .reduce(Nodes.map(functions.position()), Nodes::merged));
    }

    private static String nameOf(final Section root) {
        final Node written = root.get("service");
        final Section settings = root.settings("service");
        if (written.isAbsent()
                || !written.isScalar()
                        && !settings.node().isAbsent()
                        && settings.get("name").isAbsent()) {
            throw written.mustBe("the name of the service");
        }
        final Node name = written.isScalar() ? written : settings.needed("name");
        if (!name.text("service").matches("[\\w-]{1,64}")) {
            throw name.mustBe("a name of up to 64 letters, digits, '-' and '_'");
        }
        return name.text("service");
    }

    private static void checkProvider(final Section provider) {
        provider.get("stage");
        provider.get("region");
        if (!provider.needed("name").text("aws").equals("aws")) {
            throw provider.get("name").error("Berth reads only services for the provider aws");
        }
    }

    /** Returns the parameters that are left for the {@code resources}, with the file's values. */
    private Map<String, String> stackParameters(
            final Section provider, final Node template, final Set<String> used) {
        final Map<String, String> parameters = new LinkedHashMap<>();
        for (final Node item : provider.needed("stackParameters").items()) {
            final Node value = findings.needed(item.get("ParameterValue"));
            if (!value.isAbsent()) {
                parameters.put(item.get("ParameterKey").text(), value.text());
            }
        }
        inputs.parameters()
                .forEach(
                        (name, value) -> {
                            if (!used.contains(name) || template.get("Parameters").has(name)) {
                                parameters.put(name, value);
                            }
                        });
        return parameters;
    }

    private Application completed(
            final Application stack,
            final GeneratedStack generated,
            final Plugins plugins,
            final BuildStep step) {
        final List<Omission> omissions = new ArrayList<>(findings.omissions());
        stack.omissions().stream()
                .filter(one -> !generated.isPlumbing(one))
                .forEach(omissions::add);
        omissions.sort(
                Comparator.comparing((Omission one) -> one.position().file())
                        .thenComparingInt(one -> one.position().line()));
        files.addAll(stack.files());
        return new Application(
                stack.name(),
                stack.functions(),
                stack.layers(),
                plugins.guard()
                        .map(
                                plugin ->
                                        stack.sites().stream()
                                                .map(site -> closed(site, plugin))
                                                .toList())
                        .orElse(stack.sites()),
                stack.schedules(),
                stack.mappings(),
                stack.queues(),
                stack.outputs(),
                List.copyOf(omissions),
                findings.missing(stack.missing()),
                List.copyOf(files),
                step);
    }

    private static Site closed(final Site site, final String plugin) {
        final Authorizer closed = new Authorizer.Closed("plugin " + plugin);
        return site.withRoutes(
                site.routes().stream()
                        .map(
                                one ->
                                        new HttpRoute(
                                                one.method(),
                                                one.path(),
                                                one.function(),
                                                one.format(),
                                                closed,
                                                one.cors(),
                                                one.isStreamed()))
                        .toList());
    }
}
