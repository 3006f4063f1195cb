package io.berth.proof.outage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.errors.Failure;
import io.berth.json.Json;
import io.berth.proof.harness.Harness;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.routes.UrlPermission;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Deploys Python functions that return their payload, through Lambda's API. */
final class EchoFunctions {
    static final String TENANT = "default";

    private static final String API = "/2015-03-31/functions";
    private static final String SOURCE =
            "def handler(event, context):\n    return {'statusCode': 200, 'body': event['body']}\n";

    /** The ways to call a function. */
    enum Access {
        INVOKE,
        ALIAS,
        URL,
        ROUTE
    }

    private final Harness harness;
    private final URI frontEnd;

    EchoFunctions(final Harness harness, final URI frontEnd) {
        this.harness = harness;
        this.frontEnd = frontEnd;
    }

    /** Creates a function with default settings, and returns where to call it. */
    Endpoint deploy(final String name, final Access access) {
        final ObjectNode function =
                Json.object()
                        .put("FunctionName", name)
                        .put("Runtime", "python")
                        .put("Handler", "app.handler")
                        .put("Role", "arn:aws:iam::000000000000:role/drill")
                        .put("Publish", access == Access.ALIAS);
        function.putObject("Code").put("ZipFile", zip());
        create(API, function);
        return switch (access) {
            case INVOKE -> new Endpoint(API + "/" + name + "/invocations");
            case ALIAS -> addAlias(name);
            case URL -> addUrl(name);
            case ROUTE -> addRoute(name);
        };
    }

    private Endpoint addAlias(final String name) {
        create(
                API + "/" + name + "/aliases",
                Json.object().put("Name", "live").put("FunctionVersion", "1"));
        return new Endpoint(API + "/" + name + "/invocations?Qualifier=live");
    }

    private Endpoint addUrl(final String name) {
        final ObjectNode created =
                create(
                        "/2021-10-31/functions/" + name + "/url",
                        Json.object().put("AuthType", "NONE"));
        create(
                API + "/" + name + "/policy",
                Json.object()
                        .put("StatementId", "url")
                        .put("Action", UrlPermission.ACTION)
                        .put("Principal", "*"));
        return new Endpoint(URI.create(created.get("FunctionUrl").asText()).getRawPath());
    }

    private Endpoint addRoute(final String name) {
        final Site site =
                Site.empty(name + "-site")
                        .withRoutes(
                                List.of(
                                        new HttpRoute(
                                                "POST", "/items/{id}", name, PayloadFormat.V2)));
        try {
            harness.operator()
                    .sites()
                    .change(TENANT, "add a route", sites -> sites.put(site.name(), site));
        } catch (final IOException ex) {
            throw new Failure("cannot add a route: " + ex.getMessage(), ex);
        }
        return new Endpoint(HostNames.of(site.name(), TENANT, HostNames.LOCAL_DOMAIN), "/items/1");
    }

    private ObjectNode create(final String path, final ObjectNode request) {
        final Endpoint.Reply reply = new Endpoint(path).post(frontEnd, "", request.toString());
        if (reply.status() / 100 != 2) {
            throw new Failure("POST " + path + " failed: " + reply);
        }
        return Json.objectOf(reply.body().getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] zip() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("app.py"));
            zip.write(SOURCE.getBytes(StandardCharsets.UTF_8));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return bytes.toByteArray();
    }
}
