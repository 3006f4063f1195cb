package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.Catalog;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.LayerCatalog;
import io.berth.functions.LayerVersion;
import io.berth.json.Json;
import io.berth.packaging.LayerName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The Lambda API routes for the policies of layer versions. Policies are stored so that tools can
 * read them back, but they grant nothing: only its own tenant can use a layer.
 */
final class LayerPolicyRoutes {
    private static final String PATH = LayerRoutes.ONE + "/policy";
    private static final String REVISION = "RevisionId";
    private static final String PRINCIPAL = "\\d{12}|\\*|arn:(aws[a-zA-Z-]*):iam::\\d{12}:root";
    private static final int LONGEST = 1_024;
    private static final int MAX_LENGTH = 20 << 10;

    private final Catalog catalog;

    LayerPolicyRoutes(final Catalog catalog) {
        this.catalog = catalog;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("GET", PATH, this::get);
        routes.addBlocking("POST", PATH, this::add);
        routes.addBlocking("DELETE", PATH + "/{id}", this::remove);
    }

    private Response get(final Request request) {
        final LayerName name = LayerRoutes.versionOf(request);
        final LayerVersion version =
                LambdaCatalog.of(catalog)
                        .layers(layers -> layers.find(request.caller().tenant(), name))
                        .orElseThrow(() -> notFound(name));
        if (version.policy().isEmpty()) {
            throw noPolicy();
        }
        final String policy =
                "{\"Version\":\"2012-10-17\",\"Id\":\"default\",\"Statement\":["
                        + String.join(",", version.policy().values())
                        + "]}";
        return Response.json(200, Map.of("Policy", policy, REVISION, version.revisionId()));
    }

    private Response add(final Request request) {
        final Input input = Input.of(request).require("StatementId", "Action", "Principal");
        final String id = input.text("StatementId", 100, "([a-zA-Z0-9-_]+)");
        final String statement = statement(id, LayerRoutes.versionOf(request), input);
        final LayerVersion changed =
                change(
                        request,
                        statements -> {
                            if (statements.putIfAbsent(id, statement) != null) {
                                throw LambdaError.conflict(
                                        ("The statement id (%s) provided already exists. Please provide a new"
                                                        + " statement id, or remove the existing statement.")
                                                .formatted(id));
                            }
                            if (String.join("", statements.values()).length() > MAX_LENGTH) {
                                throw new LambdaError(
                                        400,
                                        "PolicyLengthExceededException",
                                        "A policy has at most " + MAX_LENGTH + " bytes.");
                            }
                        });
        return Response.json(201, Map.of("Statement", statement, REVISION, changed.revisionId()))
                .header(
                        Warnings.HEADER,
                        "the policy is stored but has no effect: only its own tenant can use a layer");
    }

    private Response remove(final Request request) {
        final String id = request.parameter("id");
        change(
                request,
                statements -> {
                    if (statements.remove(id) == null) {
                        throw statements.isEmpty()
                                ? noPolicy()
                                : LambdaError.notFound(
                                        "Statement " + id + " is not found in resource policy.");
                    }
                });
        return Response.empty(204);
    }

    private LayerVersion change(final Request request, final Consumer<Map<String, String>> edit) {
        final LayerName name = LayerRoutes.versionOf(request);
        final String tenant = request.caller().tenant();
        return LambdaCatalog.of(catalog)
                .layers(
                        layers ->
                                layers.changePolicy(
                                        tenant,
                                        name.name(),
                                        name.version(),
                                        version -> edited(request, version, edit)))
                .orElseThrow(() -> notFound(name));
    }

    private static Map<String, String> edited(
            final Request request,
            final LayerVersion version,
            final Consumer<Map<String, String>> edit) {
        Input.checkRevision(
                request.query(REVISION), version.revisionId()::equals, "GetLayerPolicy");
        final Map<String, String> statements = new LinkedHashMap<>(version.policy());
        edit.accept(statements);
        return statements;
    }

    private static String statement(final String id, final LayerName name, final Input input) {
        final String action = input.text("Action", LONGEST, "lambda:GetLayerVersion");
        final String principal = input.text("Principal", LONGEST, PRINCIPAL);
        final String organization = input.text("OrganizationId", LONGEST, "o-[a-z0-9]{10,32}");
        final ObjectNode statement = Json.object().put("Sid", id).put("Effect", "Allow");
        statement
                .putPOJO("Principal", PolicyRoutes.principal(principal))
                .put("Action", action)
                .put("Resource", name.toString());
        if (organization != null) {
            statement
                    .putObject("Condition")
                    .putObject("StringEquals")
                    .put("aws:PrincipalOrgID", organization);
        }
        return statement.toString();
    }

    private static LambdaError notFound(final LayerName name) {
        return LambdaError.notFound(LayerCatalog.doesNotExist(name));
    }

    private static LambdaError noPolicy() {
        return LambdaError.notFound("No policy is associated with the given resource.");
    }
}
