package io.berth.front.control;

import static io.berth.catalog.StoredFunction.POLICY;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredUrl;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.functions.Manifests;
import io.berth.json.Json;
import io.berth.routes.UrlPermission;
import io.berth.wire.Qualifier;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The Lambda API routes for resource policies. A policy decides only whether a function URL is
 * public, because Berth has no principals other than access keys.
 */
final class PolicyRoutes {
    private static final String PATH = FunctionRoutes.ONE + "/policy";
    private static final String EQUALS = "StringEquals";
    private static final int LONGEST = 1_024;
    private static final int MAX_BYTES = 20 << 10;

    private final Catalog catalog;
    private final Consumer<String> log;

    PolicyRoutes(final Catalog catalog, final Consumer<String> log) {
        this.log = log;
        this.catalog = catalog;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("GET", PATH, this::get);
        routes.addBlocking("POST", PATH, this::add);
        routes.addBlocking("DELETE", PATH + "/{id}", this::remove);
    }

    private Response get(final Request request) {
        final StoredFunction function = catalog.read(NameParser.of(request));
        if (function.note(POLICY).isEmpty()) {
            throw Input.noResource();
        }
        final ObjectNode policy = Json.object().put("Version", "2012-10-17").put("Id", "default");
        function.note(POLICY).forEach(policy.putArray("Statement")::add);
        return Response.json(
                200, Map.of(POLICY, policy.toString(), "RevisionId", revisionId(function)));
    }

    private Response add(final Request request) {
        final FunctionName name = NameParser.of(request);
        final Input input = Input.of(request).require("StatementId", "Action", "Principal");
        if (Qualifier.LATEST.equals(name.qualifier())) {
            throw LambdaError.invalidParameter(
                    "We currently do not support adding policies for $LATEST.");
        }
        final String id = input.text("StatementId", 100, "([a-zA-Z0-9-_]+)");
        final ObjectNode statement = statement(id, Manifests.shown(catalog, name), input);
        catalog.edit(
                name,
                function -> {
                    final ObjectNode statements =
                            statements(function, input.text("RevisionId", LONGEST));
                    if (statements.putIfAbsent(id, statement) != null) {
                        throw LambdaError.conflict(
                                "The statement id ("
                                        + id
                                        + ") provided already exists. "
                                        + "Please provide a new statement id, or remove the existing statement.");
                    }
                    if (Json.bytes(statements).length > MAX_BYTES) {
                        throw new LambdaError(
                                400,
                                "PolicyLengthExceededException",
                                "A policy has at most " + MAX_BYTES + " bytes.");
                    }
                });
        final Warnings warnings = new Warnings();
        if (!StoredUrl.isOpenedBy(Json.MAPPER.valueToTree(statement))) {
            warnings.add(
                    "the statement has no effect: only "
                            + UrlPermission.ACTION
                            + " for the principal * does, and access keys decide all else");
        }
        return warnings.respond(
                201, Json.object().put("Statement", statement.toString()), name, log);
    }

    private Response remove(final Request request) {
        final String id = request.parameter("id");
        catalog.edit(
                NameParser.of(request),
                function -> {
                    if (!function.versions().exists()) {
                        throw LambdaError.notFound("No policy found for: " + function.name().arn());
                    }
                    final ObjectNode statements = statements(function, request.query("RevisionId"));
                    final JsonNode removed = statements.remove(id);
                    if (removed == null) {
                        throw LambdaError.notFound(
                                statements.isEmpty()
                                        ? "No policy is associated with the given resource."
                                        : "Statement " + id + " is not found in resource policy.");
                    }
                    // The owner means to close the URL, even if something else has opened it.
                    if (StoredUrl.isOpenedBy(removed) && function.url().exists()) {
                        function.url().requirePermission();
                    }
                });
        return Response.empty(204);
    }

    private static ObjectNode statements(final StoredFunction function, final String revisionId) {
        function.aliasOrVersion();
        Input.checkRevision(
                revisionId,
                function.note(POLICY).isEmpty()
                        ? function::isCurrent
                        : revisionId(function)::equals,
                "GetPolicy");
        return function.edit().withObjectProperty(POLICY);
    }

    private static String revisionId(final StoredFunction function) {
        return function.note(POLICY).isEmpty()
                ? function.revisionId()
                : function.idOf(function.note(POLICY));
    }

    static ObjectNode statement(final String id, final FunctionName name, final Input input) {
        final ObjectNode statement = Json.object().put("Sid", id).put("Effect", "Allow");
        statement
                .putPOJO("Principal", principal(input.text("Principal", LONGEST)))
                .put("Action", input.text("Action", LONGEST))
                .put("Resource", name.arn());
        condition(statement, EQUALS, "AWS:SourceAccount", input.text("SourceAccount", LONGEST));
        condition(
                statement,
                EQUALS,
                "lambda:FunctionUrlAuthType",
                input.choice("FunctionUrlAuthType", "NONE", "AWS_IAM"));
        condition(statement, EQUALS, "aws:PrincipalOrgID", input.text("PrincipalOrgID", LONGEST));
        condition(
                statement,
                EQUALS,
                "lambda:EventSourceToken",
                input.text("EventSourceToken", LONGEST));
        condition(statement, "ArnLike", "AWS:SourceArn", input.text("SourceArn", LONGEST));
        condition(
                statement,
                "Bool",
                "lambda:InvokedViaFunctionUrl",
                input.isTrue("InvokedViaFunctionUrl") ? "true" : null);
        return statement;
    }

    private static void condition(
            final ObjectNode statement, final String test, final String key, final String value) {
        if (value != null) {
            statement.withObjectProperty("Condition").withObjectProperty(test).put(key, value);
        }
    }

    static Object principal(final String said) {
        if (said.equals("*")) {
            return said;
        }
        if (said.matches(".+\\.amazon(aws)?\\.com")) {
            return Map.of("Service", said);
        }
        if (said.matches("arn:.+|\\d{12}")) {
            return Map.of("AWS", said.startsWith("arn:") ? said : "arn:aws:iam::" + said + ":root");
        }
        throw LambdaError.invalidParameter(
                "The provided principal was invalid. Please check the principal and try again.");
    }
}
