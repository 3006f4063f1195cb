package io.berth.templates.cloudformation;

import io.berth.document.Node;
import io.berth.routes.Cors;
import io.berth.routes.KeySource;
import io.berth.routes.PayloadFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads an integration, in the spelling of REST APIs, HTTP APIs or OpenAPI. */
final class Integrations {
    private static final String TENANT_ID = "integration.request.header.X-Amz-Tenant-Id";
    private static final Pattern SOURCE =
            Pattern.compile(
                    "(?:method\\.request\\.(header)|context\\.authorizer(?:\\.claims)?)\\.([!-~]{1,128})");

    private Integrations() {}

    static PayloadFormat formatOf(final Property version) {
        return version.checked(() -> PayloadFormat.parse(version.known().text("2.0")));
    }

    static boolean isStreamed(final Property integration) {
        return integration.either("ResponseTransferMode").text("").endsWith("STREAM");
    }

    private static String typeOf(final Property integration) {
        return (integration.either("Type").text("") + integration.get("IntegrationType").text(""))
                .toUpperCase(Locale.ROOT);
    }

    static Api.Backend read(final Stack stack, final Api api, final Property integration) {
        final String type = typeOf(integration);
        if (!type.equals("AWS_PROXY") || integration.either("IntegrationSubtype").isPresent()) {
            return Api.Backend.none(
                    type.equals("AWS_PROXY") || type.isEmpty()
                            ? "Berth has only Lambda proxy integrations"
                            : "its integration has the type "
                                    + type
                                    + ", but Berth has only Lambda proxy integrations");
        }
        List.of("IntegrationHttpMethod", "IntegrationMethod", "httpMethod", "responses", "ApiId")
                .forEach(key -> integration.get(key).accept());
        final Property uri =
                integration.has("IntegrationUri")
                        ? integration.get("IntegrationUri")
                        : integration.either("Uri");
        return new Api.Backend(
                Callee.of(stack, uri, api.variables()),
                api.isRest()
                        ? PayloadFormat.V1
                        : formatOf(integration.either("PayloadFormatVersion")),
                isStreamed(integration),
                api.isRest() ? tenantIdOf(integration.either("RequestParameters")) : null);
    }

    /** Leaves the parameters unused, so that they are reported, if they also map anything else. */
    private static KeySource tenantIdOf(final Property parameters) {
        final Node mappings = parameters.peek().node();
        if (!mappings.isMap()) {
            return null;
        }
        for (final Map.Entry<String, Node> mapping : mappings.entries().entrySet()) {
            if (mapping.getKey().equalsIgnoreCase(TENANT_ID)) {
                final Matcher source = SOURCE.matcher(mapping.getValue().text("").strip());
                if (!source.matches()) {
                    return null;
                }
                if (mappings.entries().size() == 1) {
                    parameters.use();
                }
                return new KeySource(
                        source.group(1) == null ? KeySource.Place.CLAIM : KeySource.Place.HEADER,
                        source.group(2));
            }
        }
        return null;
    }

    /** Returns the CORS settings of a mock integration that answers preflight requests, or null. */
    static Cors preflight(final String method, final Property integration) {
        if (!method.equalsIgnoreCase("OPTIONS") || !typeOf(integration).equals("MOCK")) {
            return null;
        }
        final List<Property> responses =
                integration.has("responses")
                        ? integration.get("responses").entries()
                        : integration.get("IntegrationResponses").items();
        integration.either("RequestTemplates").accept();
        return responses.isEmpty() ? null : CorsSettings.ofMock(responses.get(0));
    }
}
