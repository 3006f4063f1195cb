package io.berth.front.url;

import io.berth.front.http.Response;
import io.berth.front.http.SetCookies;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.stream.Stream;

/** Limits a response's effects to its URL's path, on the origin that all tenants share. */
final class SharedOrigin {
    /** The CSP that stops a function's web page from using the control plane on the same origin. */
    private static final String SANDBOX =
            "sandbox allow-scripts allow-forms allow-popups allow-modals allow-downloads";

    /** With NEL, for example, a browser would report the addresses of other URLs to the tenant. */
    private static final List<AsciiString> FOR_THE_ORIGIN =
            Stream.of(
                            "Service-Worker-Allowed",
                            "Clear-Site-Data",
                            "Strict-Transport-Security",
                            "Alt-Svc",
                            "NEL",
                            "Report-To")
                    .map(AsciiString::cached)
                    .toList();

    private SharedOrigin() {}

    /** {@code prefix} is the URL's path, without a trailing slash. */
    static Response confine(final Response response, final String prefix) {
        SetCookies.edit(response, "Domain", any -> null);
        SetCookies.edit(response, "Path", path -> within(prefix, path.strip()));
        FOR_THE_ORIGIN.forEach(response.headers()::remove);
        return response.header("Content-Security-Policy", SANDBOX);
    }

    /** Without a valid path, browsers take that of the request. */
    private static String within(final String prefix, final String path) {
        if (!path.startsWith("/")) {
            return null;
        }
        if (path.equals(prefix) || path.startsWith(prefix + '/')) {
            return path;
        }
        return path.equals("/") ? prefix : prefix + path;
    }
}
