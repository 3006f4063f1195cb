package io.berth.front.url;

import io.berth.concurrent.TenantShares;
import io.berth.control.requests.RouteName;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.SetCookies;
import io.berth.front.invoke.HttpInvocation;
import io.berth.routes.ApiKind;
import io.berth.routes.HttpRoute;
import io.berth.routes.Site;
import io.berth.routes.UrlPermission;
import io.berth.wire.PayloadLimits;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Serves function URLs. */
public final class UrlRoutes {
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

    private final UrlDirectory directory;
    private final HttpCalls calls;

    public UrlRoutes(final UrlDirectory directory, final HttpCalls calls) {
        this.directory = directory;
        this.calls = calls;
    }

    /** Adds the route for the URLs that are paths on the API's host. */
    public void addTo(final Routes routes) {
        routes.add("*", FunctionUrl.PATTERN, this::serve)
                .open()
                .admittedBy(this::tenantOf)
                .runsFunction()
                .maxBody(PayloadLimits.WHOLE);
    }

    private CompletableFuture<UrlSettings> settingsOf(final FunctionUrl url) {
        return directory
                .find(url)
                .thenApply(
                        settings -> {
                            if (settings == null) {
                                throw FunctionUrl.forbidden();
                            }
                            return settings;
                        });
    }

    private CompletableFuture<String> tenantOf(final Request head) {
        final FunctionUrl url = FunctionUrl.of(head);
        return settingsOf(url)
                .thenApply(
                        settings -> {
                            // Only now is the name known to exist, so strangers cannot invent
                            // series.
                            head.countUnder(RouteName.ofUrl(url.function()));
                            return tenantToCharge(head, url, settings);
                        });
    }

    /**
     * Returns the tenant whose shares a request for the URL uses. It also lets a body for servers
     * stream.
     */
    public static String tenantToCharge(
            final Request head, final FunctionUrl url, final UrlSettings settings) {
        if (streams(settings)) {
            head.allowStreamedBody();
        }
        return tenantToCharge(head, url.function().tenant(), settings.isPublic());
    }

    /** A signature covers the body. */
    private static boolean streams(final UrlSettings settings) {
        return settings.takesHttp() && settings.isPublic();
    }

    /** Charges a request to the tenant only if anybody may send it or it names the tenant's key. */
    public static String tenantToCharge(
            final Request head, final String tenant, final boolean isPublic) {
        return isPublic || tenant.equals(head.chargedTenant()) ? tenant : TenantShares.NO_TENANT;
    }

    /** Returns who signed the request, or null unless that is an access key of the tenant. */
    public static Caller signerOf(final Request request, final String tenant) {
        final Caller signer = request.caller();
        return !signer.accessKeyId().isEmpty() && signer.tenant().equals(tenant) ? signer : null;
    }

    private CompletableFuture<Response> serve(final Request request) {
        final FunctionUrl url = FunctionUrl.of(request);
        final String prefix = url.path();
        return settingsOf(url)
                .thenCompose(settings -> answer(request, url, prefix, settings))
                .thenApply(response -> confine(request.withCallId(response), prefix));
    }

    /** Serves a request for a URL. {@code prefix} is empty if it came to the URL's own host. */
    public CompletableFuture<Response> answer(
            final Request request,
            final FunctionUrl url,
            final String prefix,
            final UrlSettings settings) {
        return HttpCalls.orRefusal(
                        () -> call(request, url, prefix, settings),
                        refusal ->
                                settings.pool() == null
                                        ? refusal.response()
                                        : settings.pool().inOwnProtocol(refusal.response()))
                .thenApply(response -> CorsHeaders.add(settings.cors(), request, response));
    }

    private CompletableFuture<Response> call(
            final Request request,
            final FunctionUrl url,
            final String prefix,
            final UrlSettings settings) {
        if (settings.cors() != null && CorsHeaders.preflightMethod(request) != null) {
            return CompletableFuture.completedFuture(Response.empty(200));
        }
        if (settings.lacksPermission()) {
            throw LambdaError.denied(
                    "Forbidden: the function's policy does not make this URL public: add a permission for "
                            + UrlPermission.ACTION
                            + " with the principal *, or run 'berth functions url' with --auth none.");
        }
        if (!request.hasWholeBody() && !streams(settings)) {
            throw new LambdaError(
                    503,
                    "ServiceUnavailableException",
                    "The URL has just changed: send the request again.");
        }
        final Caller signer =
                settings.isPublic() ? null : signerOf(request, url.function().tenant());
        if (signer == null && !settings.isPublic()) {
            throw FunctionUrl.forbidden();
        }
        request.dropUntrustedHeaders();
        final EventContext context =
                new EventContext(
                        url.id(),
                        EventContext.pathOf(request.rest()),
                        prefix,
                        HttpRoute.DEFAULT,
                        "",
                        Map.of(),
                        Site.Stage.DEFAULT,
                        ApiKind.UNKNOWN,
                        "",
                        signer,
                        null);
        final String key = HttpInvocation.keyOf(request);
        if (settings.takesHttp()) {
            return calls.pass(request, url.function(), settings.pool(), key, context);
        }
        return calls.answer(
                request,
                url.function(),
                key,
                "",
                Integration.FUNCTION_URL,
                settings.isStreamed(),
                () -> EventV2.of(request, context, true));
    }

    /**
     * Limits a response's effects to its URL's path, on the origin that all tenants share. {@code
     * prefix} is that path, without a trailing slash.
     */
    private static Response confine(final Response response, final String prefix) {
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
