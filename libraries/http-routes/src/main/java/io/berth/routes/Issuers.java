package io.berth.routes;

import io.berth.tls.SecureUrls;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** The URLs of OpenID providers, as routes and the settings of front ends name them. */
public final class Issuers {
    /** The setting of a front end that lists the issuers whose keys it may fetch. */
    public static final String SETTING = "berth.front.jwt.issuers";

    public static final String DISCOVERY_PATH = "/.well-known/openid-configuration";

    private static final Pattern USER_POOL =
            Pattern.compile(
                    "https://(issuer-)?cognito-idp\\.[a-z0-9-]+\\.amazonaws\\.com(\\.cn)?/[\\w-]+");

    private Issuers() {}

    /** Returns whether a {@link #normalized} issuer is a user pool of Cognito. */
    public static boolean isUserPool(final String issuer) {
        return USER_POOL.matcher(issuer).matches();
    }

    /**
     * Returns the form in which issuers are compared: without a trailing slash, a default port or
     * the path of the discovery document, and with the scheme and the host in lower case.
     *
     * @throws IllegalArgumentException with a message for the user if the text names no issuer.
     */
    public static String normalized(final String written) {
        final URI url = SecureUrls.parse(written.strip());
        if (url == null || url.getRawQuery() != null || url.getRawPath().contains("*")) {
            throw new IllegalArgumentException(
                    "an issuer must be a URL such as https://login.example.com, without a query or a wildcard, and can use http only on loopback");
        }
        String path = url.getRawPath();
        while (path.endsWith("/") || path.endsWith(DISCOVERY_PATH)) {
            path =
                    path.substring(
                            0, path.length() - (path.endsWith("/") ? 1 : DISCOVERY_PATH.length()));
        }
        return SecureUrls.originOf(url) + path;
    }

    /**
     * Returns whether a token or a discovery document names this normalized issuer. Its path may
     * differ only by a trailing slash.
     */
    public static boolean isNamedBy(final String issuer, final String claim) {
        try {
            return issuer.equals(claim)
                    || claim != null
                            && claim.equals(claim.strip())
                            && !claim.contains(DISCOVERY_PATH)
                            && !claim.endsWith("//")
                            && issuer.equals(normalized(claim));
        } catch (final IllegalArgumentException other) {
            return false;
        }
    }

    /** Returns a sentence for each issuer of these routes, which says how to allow it. */
    public static List<String> hintsFor(final Collection<HttpRoute> routes) {
        return routes.stream()
                .map(HttpRoute::authorizer)
                .filter(Authorizer.Jwt.class::isInstance)
                .flatMap(one -> ((Authorizer.Jwt) one).issuers().stream())
                .distinct()
                .map(
                        issuer ->
                                "tokens of %s are accepted only if the front ends list it in %s; a local cluster takes 'berth cluster start --jwt-issuer %1$s'"
                                        .formatted(issuer, SETTING))
                .toList();
    }
}
