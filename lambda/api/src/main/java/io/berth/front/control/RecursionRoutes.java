package io.berth.front.control;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction.Recursion;
import io.berth.front.directory.FunctionDirectory;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;

/** The Lambda API routes for a function's recursion setting, which all its versions share. */
final class RecursionRoutes {
    static final String FIELD = "RecursiveLoop";
    static final String ALLOW = "Allow";
    static final String TERMINATE = "Terminate";

    private static final String PATH = "/2024-08-31/functions/{name}/recursion-config";

    private final Catalog catalog;
    private final FunctionDirectory directory;

    RecursionRoutes(final Catalog catalog, final FunctionDirectory directory) {
        this.catalog = catalog;
        this.directory = directory;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("GET", PATH, this::get);
        routes.addBlocking("PUT", PATH, this::put);
    }

    private Response get(final Request request) {
        return answer(
                directory.recursionOf(nameOf(request)) == Recursion.TERMINATE ? TERMINATE : ALLOW);
    }

    private Response put(final Request request) {
        final FunctionName name = nameOf(request);
        final String value = Input.of(request).require(FIELD).choice(FIELD, TERMINATE, ALLOW);
        catalog.edit(name, function -> function.existing().allowRecursion(value.equals(ALLOW)));
        directory.recursion().forget(name);
        return answer(value);
    }

    private static FunctionName nameOf(final Request request) {
        final FunctionName name = NameParser.of(request);
        if (name.qualifier() != null) {
            throw LambdaError.invalidParameter(
                    "The recursion setting applies to all versions of a function. Specify a function name or an unqualified function ARN.");
        }
        return name;
    }

    private static Response answer(final String value) {
        return Response.json(200, Json.object().put(FIELD, value));
    }
}
