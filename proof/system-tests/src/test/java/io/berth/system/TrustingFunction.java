package io.berth.system;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;

/**
 * Returns the status of the front end's health check, which it reaches with Java's default trust.
 */
public final class TrustingFunction {
    public String handle(final Object event) throws IOException {
        final HttpURLConnection http =
                (HttpURLConnection)
                        URI.create(System.getenv("AWS_ENDPOINT_URL") + "/live")
                                .toURL()
                                .openConnection(Proxy.NO_PROXY);
        return "status " + http.getResponseCode();
    }
}
