package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.templates.CodeSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Turns a service's layers, functions and events into resources. */
final class Translation {
    private final Service service;
    private final Packaging packaging;
    private final RestApi restApi;
    private final HttpApi httpApi;
    private final Map<String, CodeSpec> code = new HashMap<>();

    Translation(final Service service, final Packaging packaging) {
        this.service = service;
        this.packaging = packaging;
        restApi = new RestApi(service);
        httpApi = new HttpApi(service);
    }

    /**
     * Fills the service's stack, and returns the code of its functions and layers by logical ID.
     */
    Map<String, CodeSpec> run(final String defaultRuntime) {
        final Section layers = service.root().section("layers");
        for (final String key : layers.keys()) {
            if (!layers.needed(key).isAbsent()) {
                final Section layer = layers.section(key);
                addLayer(key, layer, () -> packaging.ofLayer(layer));
            }
        }
        packaging
                .pythonLayer()
                .ifPresent(
                        settings ->
                                addLayer(
                                        PythonPlugin.LAYER_KEY,
                                        layers.child(PythonPlugin.LAYER_KEY, settings),
                                        () -> packaging.ofPythonLayer(settings.position())));
        for (final String key : service.functions().keys()) {
            if (!service.findings().isUnknown(service.functions().get(key))) {
                addFunction(new ServiceFunction(service, key), defaultRuntime);
            }
            service.functions().needed(key);
        }
        restApi.finish();
        httpApi.finish();
        packaging.finish();
        ServiceImage.finish(service);
        for (final String key :
                List.of(
                        "runtime",
                        "memorySize",
                        "timeout",
                        "architecture",
                        "environment",
                        "tags",
                        "layers")) {
            service.provider().noteIfUnread(key, "there is no function to which this applies");
        }
        return code;
    }

    private void addLayer(final String key, final Section layer, final Supplier<CodeSpec> files) {
        final String id = Service.idOf(key) + "LambdaLayer";
        service.stack()
                .add(
                        layer.position(),
                        id,
                        "AWS::Lambda::LayerVersion",
                        "LayerName",
                        Nodes.or(layer.get("name"), key),
                        "Description",
                        layer.get("description"),
                        "CompatibleRuntimes",
                        layer.get("compatibleRuntimes"));
        if (layer.needed("retain").bool(false)) {
            service.stack().merge(id, Nodes.map(layer.position(), "DeletionPolicy", "Retain"));
        }
        code.put(id, files.get());
    }

    private void addFunction(final ServiceFunction function, final String defaultRuntime) {
        final int start = service.stack().size();
        function.translate(defaultRuntime);
        if (function.section().get("image").isAbsent()) {
            code.put(function.id(), packaging.ofFunction(function));
        } else {
            new ServiceImage(function).translate();
        }
        final Triggers triggers = new Triggers(function);
        final List<Node> events = Nodes.oneOrMany(function.section().needed("events"));
        for (int i = 0; i < events.size(); i++) {
            final Node written = events.get(i);
            // An event without settings is a word, such as alexaSkill.
            final Section event =
                    function.section()
                            .child(
                                    "events[" + i + "]",
                                    written.isScalar()
                                            ? Nodes.map(written.position(), written.text(), true)
                                            : written);
            event.keys().forEach(type -> addEvent(function, triggers, event, type));
        }
        service.stack().restrict(start, function.section().needed("condition"));
    }

    private void addEvent(
            final ServiceFunction function,
            final Triggers triggers,
            final Section event,
            final String type) {
        final boolean isRoute = type.equals("http") || type.equals("httpApi");
        if (!isRoute && hasRoute(event)) {
            throw event.get(type)
                    .error(type + " is beside the event's settings: indent it further");
        }
        if ((isRoute || type.equals("schedule") || type.equals("kafka"))
                && isUnknown(event.get(type))) {
            return;
        }
        switch (type) {
            case "http" -> restApi.add(function, event);
            case "httpApi" -> httpApi.add(function, event);
            case "schedule" -> triggers.schedule(event);
            case "sqs" -> triggers.sqs(event);
            case "kafka" -> triggers.kafka(event);
            default ->
                    service.findings()
                            .omit(
                                    event.get(type),
                                    event.pathOf(type),
                                    "Berth has no "
                                            + type
                                            + " events, so nothing calls the function for them; it has http, httpApi, schedule, sqs and kafka");
        }
    }

    /**
     * A key that is not indented enough, such as {@code authorizer}, must not leave a route open.
     */
    private static boolean hasRoute(final Section event) {
        return event.keys().contains("http") || event.keys().contains("httpApi");
    }

    /** Returns whether an event's shape depends on an unknown value, and asks for that. */
    private boolean isUnknown(final Node settings) {
        final List<Node> parts =
                settings.isMap()
                        ? List.of(settings, settings.get("method"), settings.get("path"))
                        : List.of();
        parts.forEach(service.findings()::needed);
        return parts.stream().anyMatch(service.findings()::isUnknown);
    }
}
