package io.berth.front.host;

import io.berth.front.http.Response;
import io.berth.routes.HostNames;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps a tenant's cookies away from other tenants' hosts. A cookie whose {@code Domain} is too
 * wide loses that attribute, so browsers send it only to the host that set it.
 */
public final class Cookies {
    private final Hosts hosts;

    public Cookies(final Hosts hosts) {
        this.hosts = hosts;
    }

    /** Confines the cookies of a response from one of the tenant's own hosts. */
    void confine(final String tenant, final Response response) {
        confine(
                response,
                domain -> hosts.isOwn(tenant, domain) && !hosts.coversOthers(tenant, domain));
    }

    /**
     * Like {@link #confine}, on the API's host. A proxy may give it a name that Berth does not
     * know.
     */
    public void confineOnApi(final String tenant, final Response response) {
        confine(response, domain -> !hosts.coversOthers(tenant, domain));
    }

    private static void confine(final Response response, final Predicate<String> isAllowed) {
        final HttpHeaders headers = response.headers();
        if (headers.contains(HttpHeaderNames.SET_COOKIE)) {
            headers.set(
                    "Set-Cookie",
                    headers.getAll(HttpHeaderNames.SET_COOKIE).stream()
                            .map(cookie -> confined(cookie, isAllowed))
                            .toList());
        }
    }

    private static String confined(final String cookie, final Predicate<String> isAllowed) {
        final String[] parts = cookie.split(";", -1);
        final StringJoiner kept = new StringJoiner(";").add(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            final String[] attribute = parts[i].split("=", 2);
            if (!attribute[0].strip().equalsIgnoreCase("Domain")
                    || attribute.length == 2 && isAllowed(attribute[1], isAllowed)) {
                kept.add(parts[i]);
            }
        }
        return kept.toString();
    }

    /** Browsers decode more than plain names, so any other spelling could hide a wide domain. */
    private static boolean isAllowed(final String value, final Predicate<String> isAllowed) {
        final String domain = value.strip().toLowerCase(Locale.ROOT).replaceFirst("^\\.", "");
        return domain.length() <= HostNames.MAX_HOST
                && Stream.of(domain.split("\\.", -1)).allMatch(HostNames::isLabel)
                && isAllowed.test(domain);
    }
}
