package io.berth.front.gateway;

import io.berth.front.http.LambdaError;
import io.berth.front.http.Response;
import io.berth.front.invoke.Outcomes;
import java.util.Map;

/** The errors of a site, in API Gateway's format. */
public final class GatewayErrors {
    private static final String TYPE = "GatewayError";

    private GatewayErrors() {}

    public static LambdaError of(final int status, final String message) {
        return new LambdaError(status, TYPE, message);
    }

    public static LambdaError notFound() {
        return of(404, "Not Found");
    }

    static LambdaError unauthorized() {
        return of(401, "Unauthorized");
    }

    static LambdaError forbidden() {
        return of(403, "Forbidden");
    }

    static LambdaError internal() {
        return of(500, "Internal Server Error");
    }

    /** Returns the response to an error, which may be one of Lambda's API. */
    public static Response responseTo(final LambdaError error) {
        if (error.type().equals(TYPE)) {
            return Response.json(error.status(), Map.of("message", error.getMessage()));
        }
        // Unlike Lambda's 500, this tells proxies and gRPC to try elsewhere.
        if (Outcomes.isForLackOfLeader(error)) {
            return responseTo(of(503, error.getMessage()));
        }
        // A route without its function is the site's fault, and a 404 would blame the caller.
        return error.status() == 404 && !error.hasOwnResponse()
                ? responseTo(of(500, "The route's function does not exist"))
                : error.response();
    }
}
