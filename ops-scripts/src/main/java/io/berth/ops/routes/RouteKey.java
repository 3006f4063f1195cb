package io.berth.ops.routes;

import io.berth.ops.cli.Checks;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import java.util.List;

/** The method and path that name a route on the command line. */
record RouteKey(String method, String path) {
    /** Parses {@code METHOD PATH}, as one argument or two, or {@code $default}. */
    static RouteKey parse(final List<String> arguments) {
        final String text = String.join(" ", arguments).strip();
        if (text.equals(HttpRoute.DEFAULT)) {
            return new RouteKey(HttpRoute.ANY, text);
        }
        final String[] words = text.split("\\s+", 2);
        Checks.check(
                words.length == 2,
                "name the route by its method and path, as in GET /items or ANY '/{proxy+}', or as '$default' in single quotes");
        final HttpRoute valid = Checks.valid(() -> new RouteKey(words[0], words[1]).sample());
        return new RouteKey(valid.method(), valid.path());
    }

    /** Returns whether the route takes the same requests, whatever its parameters are called. */
    boolean matches(final HttpRoute route) {
        return route.shape().equals(sample().shape());
    }

    private HttpRoute sample() {
        return new HttpRoute(method, path, "any", PayloadFormat.V2);
    }

    @Override
    public String toString() {
        return sample().key();
    }
}
