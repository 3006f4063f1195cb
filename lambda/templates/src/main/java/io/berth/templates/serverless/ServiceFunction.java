package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.routes.UrlPermission;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An entry of {@code functions}, which becomes a function with its alias, URL and event settings.
 */
record ServiceFunction(Service service, String key) {
    private static final int DEFAULT_MEMORY_MB = 1024;
    private static final int DEFAULT_TIMEOUT_S = 6;
    private static final int MAX_NAME = 64;

    Section section() {
        return service.functions().section(key);
    }

    /** Returns the logical ID of one of the function's resources. */
    String id(final String suffix) {
        return Service.idOf(key) + suffix;
    }

    String id() {
        return id("LambdaFunction");
    }

    /** Returns the alias that the framework creates and sends all events to, or null. */
    private String alias() {
        final Node provisioned = section().get("provisionedConcurrency");
        if (provisioned.isMap() || provisioned.integer(0) > 0) {
            return "provisioned";
        }
        return section().needed("snapStart").bool(false) ? "snapstart" : null;
    }

    private String aliasId() {
        return id(alias().equals("provisioned") ? "ProvConcLambdaAlias" : "SnapStartLambdaAlias");
    }

    /** Returns the ARN that events call. */
    Node target(final Position position) {
        return alias() == null ? Nodes.arn(position, id()) : Nodes.ref(position, aliasId());
    }

    /** Returns the function's own setting, or else the provider's. */
    Node setting(final String name) {
        return Nodes.or(section().get(name), service.provider().get(name));
    }

    void translate(final String defaultRuntime) {
        final Section function = section();
        final Position position = function.position();
        final boolean isImage = !function.get("image").isAbsent();
        if (!isImage && function.get("handler").isAbsent()) {
            throw function.get("handler")
                    .mustBe("the function's entry point, such as index.handler");
        }
        final Node architecture = setting("architecture");
        service.stack()
                .add(
                        position,
                        id(),
                        "AWS::Lambda::Function",
                        "FunctionName",
                        name(),
                        "Description",
                        function.get("description"),
                        "Handler",
                        function.get("handler"),
                        "Runtime",
                        isImage
                                ? function.get("runtime")
                                : Nodes.or(setting("runtime"), defaultRuntime),
                        "MemorySize",
                        Nodes.or(setting("memorySize"), DEFAULT_MEMORY_MB),
                        "Timeout",
                        Nodes.or(setting("timeout"), DEFAULT_TIMEOUT_S),
                        "Architectures",
                        architecture.isAbsent() ? null : List.of(architecture),
                        "EphemeralStorage",
                        Nodes.wrapped("Size", function.get("ephemeralStorageSize")),
                        "Environment",
                        Nodes.wrapped("Variables", Node.map(position, combined("environment"))),
                        "Tags",
                        combined("tags").entrySet().stream()
                                .map(
                                        tag ->
                                                Nodes.map(
                                                        tag.getValue().position(),
                                                        "Key",
                                                        tag.getKey(),
                                                        "Value",
                                                        tag.getValue()))
                                .toList(),
                        "Layers",
                        isImage ? function.get("layers") : setting("layers"),
                        "ReservedConcurrentExecutions",
                        function.get("reservedConcurrency"),
                        "DeadLetterConfig",
                        Nodes.wrapped("TargetArn", function.get("onError")),
                        "RecursiveLoop",
                        recursion(),
                        "TenancyConfig",
                        tenancy(),
                        "LoggingConfig",
                        logging());
        function.note("dependsOn", "Berth creates what an application needs in its own order");
        addAlias();
        addUrl();
        addEventSettings();
    }

    /** The application's name is no part of it, so {@code --name} would not shorten it. */
    private Node name() {
        final Node name =
                Nodes.or(section().get("name"), service.name() + '-' + service.stage() + '-' + key);
        if (name.isScalar() && name.text().length() > MAX_NAME) {
            throw name.error(
                    "the function's name %.100s has more than %d characters: shorten the service's name, or give the function a shorter 'name'"
                            .formatted(name.text(), MAX_NAME));
        }
        return name;
    }

    private Map<String, Node> combined(final String name) {
        final Map<String, Node> entries =
                new LinkedHashMap<>(service.provider().needed(name).entries());
        entries.putAll(section().needed(name).entries());
        entries.values().removeIf(Node::isAbsent);
        return entries;
    }

    /** A misspelt key must not turn the isolation off, because it cannot be added later. */
    private Node tenancy() {
        return section().needed("tenancy").isAbsent()
                ? null
                : Nodes.wrapped(
                        "TenantIsolationMode",
                        Nodes.or(section().section("tenancy").get("mode"), "per_tenant"));
    }

    private String recursion() {
        final String written = section().needed("recursiveLoop").text("");
        return written.isEmpty() ? null : Service.idOfText(written.toLowerCase(Locale.ROOT));
    }

    /** Version 4 has these settings in {@code logs} and in {@code provider.logs.lambda}. */
    private Node logging() {
        final Node ofProvider = service.provider().node().get("logs");
        if (!ofProvider.has("lambda") && !section().node().has("logs")) {
            return null;
        }
        final Section own = section().settings("logs");
        final Section shared = service.provider().settings("logs").settings("lambda");
        return Nodes.map(
                own.position(),
                "LogFormat",
                Nodes.or(own.get("logFormat"), shared.get("logFormat")),
                "ApplicationLogLevel",
                Nodes.or(own.get("applicationLogLevel"), shared.get("applicationLogLevel")),
                "SystemLogLevel",
                Nodes.or(own.get("systemLogLevel"), shared.get("systemLogLevel")));
    }

    private void addAlias() {
        if (alias() == null) {
            return;
        }
        final Position position = section().position();
        final Node provisioned = section().get("provisionedConcurrency");
        if (section().needed("snapStart").bool(false)) {
            section()
                    .note(
                            "snapStart",
                            "Berth takes no snapshots, but creates the alias that the framework would");
        }
        // An alias that names neither a number nor $LATEST gets a version of the deployed code.
        service.stack()
                .add(
                        position,
                        aliasId(),
                        "AWS::Lambda::Alias",
                        "FunctionName",
                        Nodes.ref(position, id()),
                        "FunctionVersion",
                        "published",
                        "Name",
                        alias(),
                        "ProvisionedConcurrencyConfig",
                        alias().equals("provisioned")
                                ? Nodes.wrapped("ProvisionedConcurrentExecutions", provisioned)
                                : null);
    }

    private void addUrl() {
        if (!Nodes.isOn(section().needed("url"))) {
            return;
        }
        final Section url = section().settings("url");
        final Node authorizer = url.protection("authorizer");
        if (!service.findings().needed(authorizer).text("aws_iam").equalsIgnoreCase("aws_iam")) {
            throw authorizer.mustBe("aws_iam");
        }

        final boolean isPublic =
                authorizer.isAbsent()
                        && url.keys().stream()
                                .noneMatch(
                                        name ->
                                                !name.equals("authorizer")
                                                        && UnusedKeys.mayProtect(name));
        service.stack()
                .add(
                        url.position(),
                        id("LambdaFunctionUrl"),
                        "AWS::Lambda::Url",
                        "TargetFunctionArn",
                        target(url.position()),
                        "AuthType",
                        isPublic ? "NONE" : "AWS_IAM",
                        "InvokeMode",
                        url.get("invokeMode"),
                        "Cors",
                        ServiceCors.ofUrl(url));
        if (isPublic) {
            service.stack()
                    .add(
                            url.position(),
                            id("LambdaPermissionFnUrl"),
                            "AWS::Lambda::Permission",
                            "FunctionName",
                            target(url.position()),
                            "Action",
                            UrlPermission.ACTION,
                            "Principal",
                            "*");
        }
    }

    private void addEventSettings() {
        final Section function = section();
        final Section destinations = function.section("destinations");
        if (Stream.of("destinations", "maximumEventAge", "maximumRetryAttempts")
                .allMatch(name -> function.get(name).isAbsent())) {
            return;
        }
        final Position position = function.position();
        service.stack()
                .add(
                        position,
                        id("LambdaEvConf"),
                        "AWS::Lambda::EventInvokeConfig",
                        "FunctionName",
                        Nodes.ref(position, id()),
                        "Qualifier",
                        alias() == null ? "$LATEST" : alias(),
                        "MaximumEventAgeInSeconds",
                        function.get("maximumEventAge"),
                        "MaximumRetryAttempts",
                        function.get("maximumRetryAttempts"),
                        "DestinationConfig",
                        Nodes.map(
                                destinations.position(),
                                "OnSuccess",
                                Nodes.wrapped(
                                        "Destination", destination(destinations, "onSuccess")),
                                "OnFailure",
                                Nodes.wrapped(
                                        "Destination", destination(destinations, "onFailure"))));
    }

    private Node destination(final Section destinations, final String outcome) {
        final Node written = destinations.get(outcome);
        if (written.isScalar() && !written.text().startsWith("arn:")) {
            return service.function(written).target(written.position());
        }
        if (!written.has("arn")) {
            return written;
        }
        // The type only tells the framework which permission to grant.
        destinations.section(outcome).get("type");
        return destinations.section(outcome).get("arn");
    }
}
