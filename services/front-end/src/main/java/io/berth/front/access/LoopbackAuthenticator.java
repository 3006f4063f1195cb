package io.berth.front.access;

import io.berth.aws.Arn;
import io.berth.front.http.Authenticator;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.regex.Pattern;

/**
 * The authenticator for front ends without access keys: every local caller is the tenant {@code
 * default}. Checks of the Origin and Host headers keep out remote web pages in a local browser
 * (cross-origin requests and DNS rebinding).
 */
public final class LoopbackAuthenticator implements Authenticator {
    /** The tenant of every request. */
    public static final String TENANT = "default";

    private static final Caller UNSIGNED = new Caller(TENANT, Arn.DEFAULT_REGION, "");

    /** Local host names. Sandboxes use a link-local address, fd00::2 or host.berth.internal. */
    private static final String OWN =
            "(?i)(?:(?:[a-z0-9.-]+\\.)?localhost|(?:127\\.\\d+|169\\.254)\\.\\d+\\.\\d+"
                    + "|host\\.berth\\.internal|\\[(?:fd00::2|::1)])(?::\\d+)?";

    private static final Pattern OWN_HOST = Pattern.compile(OWN);
    private static final Pattern LOCAL_ORIGIN = Pattern.compile("https?://" + OWN);

    /** The last accepted Host header, cached to skip the regular expression on most requests. */
    private volatile String lastOwnHost;

    @Override
    public String admit(final Request request) {
        // An application decides by itself which origins it serves, and its host has no API.
        if (request.route().isForHosts()) {
            return TENANT;
        }
        final String host = request.header(HttpHeaderNames.HOST);
        if (host != null && !host.equals(lastOwnHost)) {
            if (!OWN_HOST.matcher(host).matches()) {
                throw foreign("Host", host);
            }
            lastOwnHost = host;
        }
        final String origin = request.header(HttpHeaderNames.ORIGIN);
        if (origin != null && !LOCAL_ORIGIN.matcher(origin).matches()) {
            throw foreign("Origin", origin);
        }
        return TENANT;
    }

    /** Rejects even other local origins, which may only use open routes such as function URLs. */
    @Override
    public Caller identify(final Request request) {
        final String origin = request.header(HttpHeaderNames.ORIGIN);
        if (origin != null && !origin.equalsIgnoreCase(request.baseUrl())) {
            throw foreign("Origin", origin);
        }
        final Signature signature = Signature.parse(request.header(HttpHeaderNames.AUTHORIZATION));
        return signature == null
                ? UNSIGNED
                : new Caller(TENANT, signature.region(), signature.keyId());
    }

    private static LambdaError foreign(final String header, final String value) {
        return LambdaError.denied(
                "%s '%s' is not local. Without access keys a front end serves only localhost: see berth.front.access.keys."
                        .formatted(header, value));
    }
}
