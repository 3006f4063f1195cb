package io.berth.front.host;

import io.berth.front.http.Response;
import io.berth.front.http.SetCookies;
import io.berth.routes.HostNames;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Keeps a tenant's cookies away from other tenants' hosts. A cookie whose {@code Domain} is too
 * wide loses that attribute, so browsers send it only to the host that set it.
 */
final class Cookies {
    private final Hosts hosts;

    Cookies(final Hosts hosts) {
        this.hosts = hosts;
    }

    /** Confines the cookies of a response from one of the tenant's own hosts. */
    void confine(final String tenant, final Response response) {
        SetCookies.edit(response, "Domain", value -> isAllowed(tenant, value) ? value : null);
    }

    /** Browsers decode more than plain names, so any other spelling could hide a wide domain. */
    private boolean isAllowed(final String tenant, final String value) {
        final String domain = value.strip().toLowerCase(Locale.ROOT).replaceFirst("^\\.", "");
        return domain.length() <= HostNames.MAX_HOST
                && Stream.of(domain.split("\\.", -1)).allMatch(HostNames::isLabel)
                && hosts.isOwn(tenant, domain)
                && !hosts.coversOthers(tenant, domain);
    }
}
