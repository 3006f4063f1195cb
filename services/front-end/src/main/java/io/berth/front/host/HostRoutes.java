package io.berth.front.host;

import io.berth.front.gateway.Gateway;
import io.berth.front.gateway.GatewayErrors;
import io.berth.front.gateway.ServedSite;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.SetCookies;
import io.berth.front.lookup.Lookups;
import io.berth.front.url.UrlRoutes;
import io.berth.routes.HostNames;
import io.berth.wire.PayloadLimits;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Serves the hosts of sites and function URLs. */
public final class HostRoutes {
    private final Hosts hosts;
    private final Tenants tenants;
    private final Lookups<TenantHost, HostContent> contents;
    private final Gateway gateway;
    private final UrlRoutes urls;
    private final boolean trustsCallers;

    /** {@code trustsCallers} is true without access keys, when all callers can use the API too. */
    public HostRoutes(
            final Hosts hosts,
            final Tenants tenants,
            final Lookups<TenantHost, HostContent> contents,
            final Gateway gateway,
            final UrlRoutes urls,
            final boolean trustsCallers) {
        this.hosts = hosts;
        this.tenants = tenants;
        this.contents = contents;
        this.gateway = gateway;
        this.urls = urls;
        this.trustsCallers = trustsCallers;
    }

    public void addTo(final Routes routes) {
        routes.addForHosts(request -> hosts.of(request) != null, this::isUnowned, this::serve)
                .open()
                .admittedBy(this::tenantOf)
                .runsFunction()
                .errorsAs(GatewayErrors::responseTo)
                .maxBody(PayloadLimits.WHOLE);
    }

    /** Clients use names such as lambda.us-east-1.localhost as the API's endpoint. */
    private CompletableFuture<Boolean> isUnowned(final Request request) {
        final TenantHost host = hosts.of(request);
        final String label =
                host == null || tenants.isKnown(host.tenant())
                        ? null
                        : hosts.localTenantLabel(host);
        if (label == null) {
            return CompletableFuture.completedFuture(false);
        }
        // In doubt the API stays away, because a tenant's pages must never share its origin.
        return tenants.isMissing(HostNames.tenantOf(label))
                .exceptionally(
                        failure -> {
                            throw GatewayErrors.of(503, "Service Unavailable");
                        });
    }

    private CompletableFuture<HostContent> contentOf(final Request request) {
        final TenantHost host = hosts.of(request);
        // Anybody can send a local name, but only an operator may publish hosts to other machines.
        if (host == null
                || host.tenant() == null
                || host.isLocal() && !trustsCallers && !request.isFromLoopback()) {
            throw unknown();
        }
        return contents.find(host)
                .thenApply(
                        content -> {
                            if (content == null
                                    || content instanceof final HostContent.OfUrl url
                                            && url.isSecret()
                                            && !trustsCallers) {
                                throw unknown();
                            }
                            return content;
                        });
    }

    private static LambdaError unknown() {
        // All unknown hosts get the same text, so that it reveals no function.
        return GatewayErrors.of(
                404,
                "No pool, application or function URL has this host. A pool has the hosts that its file lists. A public URL has its function's name as a host only after 'berth functions url NAME --add-host'");
    }

    private CompletableFuture<String> tenantOf(final Request head) {
        return contentOf(head)
                .thenApply(
                        content -> {
                            if (content instanceof final HostContent.OfUrl url) {
                                head.countUnder(url.routeName());
                                return UrlRoutes.tenantToCharge(head, url.url(), url.settings());
                            }
                            return Gateway.tenantToCharge(
                                    head, ((HostContent.OfSite) content).site());
                        });
    }

    private CompletableFuture<Response> serve(final Request request) {
        return contentOf(request)
                .thenCompose(
                        content -> {
                            if (content instanceof final HostContent.OfUrl url) {
                                return confined(
                                        request,
                                        url.url().function().tenant(),
                                        urls.answer(request, url.url(), "", url.settings()));
                            }
                            final ServedSite site = ((HostContent.OfSite) content).site();
                            return confined(request, site.tenant(), gateway.serve(request, site));
                        });
    }

    private CompletableFuture<Response> confined(
            final Request request, final String tenant, final CompletableFuture<Response> answer) {
        return answer.thenApply(
                response -> {
                    confineCookies(tenant, response);
                    return request.withCallId(response);
                });
    }

    /**
     * Keeps a tenant's cookies away from other tenants' hosts. A cookie whose {@code Domain} is too
     * wide loses that attribute, so browsers send it only to the host that set it.
     */
    private void confineCookies(final String tenant, final Response response) {
        SetCookies.edit(response, "Domain", value -> mayHaveCookie(tenant, value) ? value : null);
    }

    /** Browsers decode more than plain names, so any other spelling could hide a wide domain. */
    private boolean mayHaveCookie(final String tenant, final String value) {
        final String domain = value.strip().toLowerCase(Locale.ROOT).replaceFirst("^\\.", "");
        return domain.length() <= HostNames.MAX_HOST
                && Stream.of(domain.split("\\.", -1)).allMatch(HostNames::isLabel)
                && hosts.isOwn(tenant, domain)
                && !hosts.coversOthers(tenant, domain);
    }
}
