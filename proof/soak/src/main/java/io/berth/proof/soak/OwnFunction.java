package io.berth.proof.soak;

import java.net.URI;
import java.util.List;
import java.util.Map;

/**
 * A deployed function that a soak test calls instead of functions of its own making.
 *
 * @param tenant null if only the URL names the function.
 * @param name null if only the URL names the function.
 * @param url the front end if the function is named, else a route or function URL; null for Aeron.
 * @param payloads are sent in turn.
 */
public record OwnFunction(
        String tenant, String name, URI url, Map<String, String> headers, List<byte[]> payloads) {
    /** Describes what is called, without a URL's query, which may hold a token. */
    String destination() {
        if (url == null) {
            return "function " + name + ", over Aeron";
        }
        final String origin = url.getScheme() + "://" + url.getRawAuthority();
        if (name != null) {
            return "function " + name + ", through the Lambda API at " + origin;
        }
        return origin + url.getRawPath() + " itself, because no --function was given";
    }
}
