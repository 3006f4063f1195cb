package io.berth.worker.jvm.sdks;

import java.net.URI;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds where a request for AWS goes instead. */
final class EndpointVariables {
    private static final String VARIABLE = "AWS_ENDPOINT_URL";
    private static final Pattern BUCKET_HOST =
            Pattern.compile("(.+)\\.s3(?:[.-][\\w-]+)*\\.amazonaws\\.com");

    private EndpointVariables() {}

    /**
     * Returns the URL that replaces a host, or null if there is none or the code has named its own.
     * It has no final slash, and ends with the bucket if the host names one.
     */
    static URI replacing(final String host, final String service) {
        if (!host.endsWith(".amazonaws.com")) {
            return null;
        }
        String url = System.getenv(VARIABLE);
        for (final Map.Entry<String, String> variable : System.getenv().entrySet()) {
            // The SDKs spell a service's ID with and without its spaces.
            if (letters(variable.getKey()).equalsIgnoreCase(letters(VARIABLE + service))) {
                url = variable.getValue();
            }
        }
        if (url == null || url.isBlank()) {
            return null;
        }
        final Matcher bucket = BUCKET_HOST.matcher(host);
        return URI.create(
                url.strip().replaceFirst("/$", "")
                        + (bucket.matches() ? '/' + bucket.group(1) : ""));
    }

    private static String letters(final String name) {
        return name.replaceAll("[^A-Za-z0-9]", "");
    }
}
