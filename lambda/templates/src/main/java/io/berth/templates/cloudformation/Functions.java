package io.berth.templates.cloudformation;

import io.berth.aws.Arn;
import io.berth.document.Node;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.FunctionSetting;
import io.berth.templates.Addresses;
import io.berth.templates.FunctionSpec;
import io.berth.templates.MissingValue;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/** Reads {@code AWS::Serverless::Function} and {@code AWS::Lambda::Function}. */
final class Functions {
    static final String SAM_TYPE = "AWS::Serverless::Function";

    private static final String NAME = "FunctionName";
    private static final String AUTO_ALIAS = "AutoPublishAlias";
    private static final String RUNTIMES =
            "(python|nodejs|java|ruby|provided)([0-9.][0-9a-z.]*)?|go1\\.x";
    private static final int MAX_CONCURRENCY = 1_000_000;
    private static final int MAX_NAME = 64;
    private static final int MAX_MB = 10_240;

    private final Stack stack;
    private final List<Resource> resources;

    Functions(final Stack stack) {
        this.stack = stack;
        resources = stack.all(SAM_TYPE, "AWS::Lambda::Function");
        for (final Resource function : resources) {
            final String id = function.id();
            define(id, function, (name, needs) -> name);
            define(id + ".Arn", function, (name, needs) -> arnOf(name));
            if (function.isSam()) {
                defineGenerated(function);
            }
        }
    }

    /** Defines the resources that SAM generates for a function. */
    private void defineGenerated(final Resource function) {
        final String id = function.id();
        define(id + ".Version", function, (name, needs) -> arnOf(name) + ":$LATEST");
        define(id + ".Version.Version", function, (name, needs) -> "$LATEST");
        if (function.get(AUTO_ALIAS).isPresent()) {
            final Property alias = function.get(AUTO_ALIAS);
            final Set<String> names = new HashSet<>(Set.of(id + ".Alias"));
            names.add(id + "Alias" + Objects.toString(Property.nameIn(alias.selected()), ""));
            for (final String one : names) {
                define(
                        one,
                        function,
                        (name, needs) -> arnOf(name) + ':' + alias.peek().textFor(needs));
            }
        }
        if (function.get("FunctionUrlConfig").isPresent()) {
            for (final String one : List.of(id + "Url", id + "Url.FunctionUrl")) {
                define(one, function, (name, needs) -> urlOf(calleeOf(function)));
            }
        }
    }

    private void define(
            final String reference,
            final Resource function,
            final BiFunction<String, Set<MissingValue>, String> value) {
        stack.references()
                .define(
                        reference,
                        needs ->
                                obstacleTo(function) == null
                                        ? value.apply(nameOf(function), needs)
                                        : null);
    }

    String arnOf(final String name) {
        return stack.arn("lambda", "function:" + name);
    }

    String urlOf(final Callee callee) {
        final Addresses addresses = stack.inputs().addresses();
        final String id = addresses.idOfUrl(callee.function(), callee.qualifier());
        return addresses.urlOfHost(
                FunctionSpec.Url.labelOf(callee.function(), callee.qualifier(), id));
    }

    /** Returns the default name while the written one is missing. */
    private String nameOf(final Resource function) {
        final Node written = function.get(NAME).known();
        final String name = written.text(stack.defaultName(function.id()));
        if (name.length() > MAX_NAME && name.contains(stack.name())) {
            throw written.error(
                    "FunctionName has more than 64 characters, because it contains the application's name "
                            + stack.name()
                            + ": give a shorter one with --name");
        }
        if (!name.matches("[\\w.-]{1,64}")) {
            throw written.mustBe("1 to 64 letters, digits, '-' or '_'");
        }
        return name;
    }

    /** Returns why Berth cannot run the function, or null. */
    private String obstacleTo(final Resource function) {
        if (ImageSources.isImage(function)) {
            return stack.inputs()
                    .leftOut()
                    .getOrDefault(function.id(), ImageSources.obstacleTo(function));
        }
        final Value runtime = function.get("Runtime").peek();
        if (runtime.isKnown() && !runtime.node().text().strip().matches(RUNTIMES)) {
            return "Berth has no runtime %s: it runs python*, nodejs*, java*, ruby*, go1.x and provided*"
                    .formatted(runtime.node().text());
        }
        return null;
    }

    /** Returns what the events of a SAM function call. */
    Callee calleeOf(final Resource function) {
        if (obstacleTo(function) != null) {
            return Callee.leftOut(function);
        }
        final String alias = Attachments.aliasName(function.get(AUTO_ALIAS));
        return Callee.named(nameOf(function) + (alias == null ? "" : ':' + alias));
    }

    /** Leaves out the functions that cannot run, and returns the others by name. */
    Map<String, Resource> deployable() {
        final Map<String, Resource> byName = new LinkedHashMap<>();
        for (final Resource function : resources) {
            final String obstacle = obstacleTo(function);
            if (obstacle != null) {
                function.leaveOut(obstacle);
                stack.leftOutFunctions().put(function.get(NAME).peek().textOrEmpty(), function);
                continue;
            }
            function.claim();
            final Resource other = byName.put(nameOf(function), function);
            if (other != null) {
                throw function.entry()
                        .error(other.id() + " is also named " + nameOf(function) + ": rename one");
            }
        }
        return byName;
    }

    FunctionSpec read(
            final Resource function,
            final CodeSources code,
            final Layers layers,
            final Attachments attachments) {
        final Property properties = function.properties();
        final String name = nameOf(function);
        final boolean isImage = ImageSources.isImage(function);
        final String runtime =
                isImage ? FunctionRuntime.IMAGE.text() : properties.get("Runtime").text().strip();
        final Property handler = properties.get("Handler");
        final int reserved =
                properties.get("ReservedConcurrentExecutions").integer(-1, 0, MAX_CONCURRENCY);
        final Property logging = properties.get("LoggingConfig");
        properties.get("PackageType").oneOf("Zip", "Image");
        final boolean isRetained = DeletionPolicies.of(function);
        return new FunctionSpec(
                function.entry().position(),
                function.id(),
                name,
                properties.get("Description").text(""),
                runtime,
                isImage ? "" : handlerOf(handler, runtime),
                isImage ? ImageSources.codeOf(function) : code.ofFunction(function, runtime),
                properties.get("MemorySize").integer(128, 128, MAX_MB),
                properties.get("Timeout").integer(3, 1, 900),
                properties.get("EphemeralStorage").get("Size").integer(512, 512, MAX_MB),
                BuildMetadata.withSourceMaps(
                        function, properties.get("Environment").get("Variables").variables()),
                isImage ? List.of() : layers.listedIn(properties.get("Layers")),
                reserved < 0 ? null : reserved,
                new FunctionSpec.Logging(
                        logging.get("LogFormat").known().text(""),
                        logging.get("ApplicationLogLevel").known().text(""),
                        logging.get("SystemLogLevel").known().text("")),
                properties.get("RecursiveLoop").oneOf("Terminate", "Allow").equals("Allow"),
                tags(properties.get("Tags")),
                attachments.aliasesOf(name),
                attachments.urlsOf(name),
                attachments.invokeConfigsOf(name),
                deadLetterTarget(
                        properties.get(function.isSam() ? "DeadLetterQueue" : "DeadLetterConfig")),
                Arn.isRegion(stack.region()) ? stack.region() : null,
                isImage ? ImageSources.configOf(function) : null,
                isolatesTenantIds(properties.get("TenancyConfig"), name, attachments),
                isRetained,
                attachments.retainsVersionsOf(name) || function.isSam() && isRetained);
    }

    private static boolean isolatesTenantIds(
            final Property config, final String name, final Attachments attachments) {
        if (!config.isPresent()) {
            return false;
        }
        config.get("TenantIsolationMode").oneOf(FunctionSetting.PER_TENANT);
        if (!attachments.urlsOf(name).isEmpty()) {
            throw config.error(
                    "a function with TenancyConfig cannot have a function URL: remove one of them");
        }
        if (attachments.aliasesOf(name).stream()
                .anyMatch(alias -> alias.provisionedConcurrency() > 0)) {
            throw config.error(
                    "a function with TenancyConfig cannot have provisioned concurrency: remove one of them");
        }
        return true;
    }

    private static String handlerOf(final Property handler, final String runtime) {
        return runtime.startsWith("provided") ? handler.text("bootstrap") : handler.text();
    }

    private static Map<String, String> tags(final Property tags) {
        if (!tags.selected().isList()) {
            return tags.textsByKey();
        }
        final Map<String, String> byKey = new LinkedHashMap<>();
        tags.items().forEach(tag -> byKey.put(tag.get("Key").text(), tag.get("Value").text("")));
        return byKey;
    }

    private String deadLetterTarget(final Property config) {
        if (!config.has("TargetArn")) {
            return "";
        }
        final Value arn = config.get("TargetArn").use();
        final String service = Callee.serviceOf(stack, arn);
        if (config.get("Type").text("").equals("SNS")
                || !service.isEmpty() && !service.equals("sqs")) {
            config.refuse("Berth sends dead letters only to SQS queues");
            return "";
        }
        return Callee.queueArn(stack, arn);
    }
}
