package io.berth.front.http;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.concurrent.TenantShares;
import io.berth.control.requests.RouteActivity;
import io.berth.control.requests.RouteName;
import io.berth.invoker.Invocation;
import io.berth.json.Json;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP request with its body, or with the beginning of a streamed one. Not thread-safe. */
public final class Request {
    public static final AsciiString SDK_INVOCATION_ID = AsciiString.cached("amz-sdk-invocation-id");
    public static final AsciiString TRACE_ID = AsciiString.cached("X-Amzn-Trace-Id");

    private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");
    private static final Pattern ABSOLUTE_TARGET =
            Pattern.compile("(?i)https?://([\\w.:%\\[\\]-]+)(?:/|(?=\\?)|$)(.*)");
    private static final byte[] NOTHING = {};

    /** Limits the token count, because a JSON tree needs many times the memory of its text. */
    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxTokenCount(32_768).build();

    private static final QueryStringDecoder.Builder URIS =
            QueryStringDecoder.builder().semicolonIsNormalChar(true).maxParams(Integer.MAX_VALUE);

    private final HttpRequest head;
    private final QueryStringDecoder uri;
    private final InetSocketAddress peer;
    private final boolean hasTls;
    private final Authenticator gate;

    /** Null unless the peer is a trusted proxy. */
    private final TrustedProxies.Forwarded forwarded;

    private String id;
    private Endpoint route;
    private PathSegments segments;
    private byte[] body = NOTHING;
    private Upload upload;
    private Caller caller;
    private Exchange exchange;
    private boolean mayStreamBody;
    private boolean hasWholeBody = true;
    private PassRecord passed;
    private String chargedTenant = TenantShares.NO_TENANT;
    private ObjLongConsumer<Response> responseListener;
    private RouteName routeName;
    private int version = RouteActivity.NO_VERSION;
    private long invocationId;
    private CompletableFuture<CallEnding> callEnd;

    Request(
            final HttpRequest head,
            final InetSocketAddress peer,
            final boolean hasTls,
            final Authenticator gate,
            final TrustedProxies proxies) {
        this.hasTls = hasTls;
        this.head = head;
        this.peer = peer;
        this.gate = gate;
        forwarded = proxies.callerBehind(peer.getAddress(), hasTls, head.headers());
        uri = URIS.build(head.uri().startsWith("/") ? head.uri() : withoutAuthority(head));
    }

    /** The host of an absolute target replaces the Host header (RFC 9112, 3.2.2). */
    private static String withoutAuthority(final HttpRequest head) {
        final Matcher target = ABSOLUTE_TARGET.matcher(head.uri());
        if (!target.matches()) {
            return head.uri();
        }
        head.headers().set(HttpHeaderNames.HOST, target.group(1));
        return '/' + target.group(2);
    }

    void routeBy(final Routes routes) {
        segments = new PathSegments(rawPath());
        routeTo(routes.find(this, segments));
    }

    void routeToApi(final Routes routes) {
        routeTo(routes.findInApi(this, segments));
    }

    private void routeTo(final Endpoint endpoint) {
        route = endpoint;
        // Applications take the ID for unique, so the caller of a site or URL must not choose it.
        final String ofSdk =
                endpoint.isOpen() && endpoint.isInvocation() ? null : header(SDK_INVOCATION_ID);
        id = ofSdk != null && ID.matcher(ofSdk).matches() ? ofSdk : Invocation.newId().toString();
    }

    /** Returns the {@code x-amzn-RequestId}, which stays the same across an SDK's retries. */
    public String id() {
        return id;
    }

    public Endpoint route() {
        return route;
    }

    public String method() {
        return head.method().name();
    }

    /** Returns the path as sent, still percent-encoded. */
    public String rawPath() {
        return uri.rawPath();
    }

    /** Returns all of the target that follows the path, as sent. */
    public String afterPath() {
        return uri.uri().substring(rawPath().length());
    }

    /** Returns the query string as sent, without the question mark. */
    public String rawQuery() {
        return uri.rawQuery();
    }

    /** Returns the decoded path segment that matched {@code {name}} in the route's pattern. */
    public String parameter(final String name) {
        final String segment = segments.get(route.indexOf(name));
        try {
            return segment.indexOf('%') < 0
                    ? segment
                    : QueryStringDecoder.decodeComponent(segment.replace("+", "%2B"));
        } catch (final IllegalArgumentException ex) {
            throw LambdaError.invalidParameter("The path is not percent-encoded: " + rawPath());
        }
    }

    /** Returns the undecoded path that matched the route's {@code *}, with a leading slash. */
    public String rest() {
        return "/" + segments.from(route.fixedLength());
    }

    /** Returns the decoded query parameters. */
    public Map<String, List<String>> query() {
        try {
            return uri.parameters();
        } catch (final IllegalArgumentException ex) {
            throw LambdaError.invalidParameter("The query is not percent-encoded: " + rawQuery());
        }
    }

    /** Returns the first value of the query parameter, or null if it is absent. */
    public String query(final String name) {
        final List<String> values = query().get(name);
        return values == null ? null : values.get(0);
    }

    public HttpHeaders headers() {
        return head.headers();
    }

    /** Returns the first value of the header, or null if it is absent. */
    public String header(final CharSequence name) {
        return head.headers().get(name);
    }

    public byte[] body() {
        return body;
    }

    void body(final Upload read, final boolean isWhole) {
        upload = read;
        body = read.whole();
        hasWholeBody = isWhole;
    }

    /** Stops counting the body's memory, because the handler has responded. */
    void releaseBody() {
        upload.release();
    }

    /**
     * Lets the handler begin before all of the body has arrived. Only an admission check may call
     * this.
     */
    public void allowStreamedBody() {
        mayStreamBody = true;
    }

    /** Returns whether {@link #body} is all of the body. */
    public boolean hasWholeBody() {
        return hasWholeBody;
    }

    boolean mayStreamBody() {
        return mayStreamBody;
    }

    /** Reserves memory for a copy of the body until the response; throws a 429 if none is free. */
    public void countCopy(final int length) {
        upload.countCopy(length);
    }

    /** Parses the body, which must be a JSON object or empty. */
    public ObjectNode json() {
        try {
            if ((body.length == 0 ? Json.object() : Json.tree(body, LIMITS))
                    instanceof final ObjectNode object) {
                return object;
            }
            throw LambdaError.invalidContent("The request body must be a JSON object.");
        } catch (final IOException ex) {
            throw LambdaError.invalidContent(
                    "Could not parse request body into json: " + ex.getMessage());
        }
    }

    /** Returns the caller's IP address: the peer's, or the one that a trusted proxy states. */
    public String sourceIp() {
        return (forwarded == null ? peer.getAddress() : forwarded.address()).getHostAddress();
    }

    /**
     * Removes the headers in which a proxy describes the caller, unless a trusted one has sent the
     * request. Call this after {@link #caller}, because a signature may cover them.
     */
    public void dropUntrustedHeaders() {
        if (forwarded == null) {
            TrustedProxies.removeClaims(headers());
        }
    }

    /** Returns the front end's URL as the client sees it, such as {@code http://localhost:9000}. */
    public String baseUrl() {
        return (isSecure() ? "https://" : "http://") + headers().get("Host", "localhost");
    }

    /** Returns whether the client uses TLS, to this front end or to a trusted proxy before it. */
    public boolean isSecure() {
        return forwarded == null ? hasTls : forwarded.hasTls();
    }

    public boolean isFromLoopback() {
        return peer.getAddress().isLoopbackAddress()
                && (forwarded == null || forwarded.address().isLoopbackAddress());
    }

    /**
     * Returns the caller. On an {@link Endpoint#open open} route this authenticates and may throw.
     */
    public Caller caller() {
        if (caller == null) {
            caller = gate.identify(this);
        }
        return caller;
    }

    public String tenant() {
        return caller().tenant();
    }

    /**
     * Returns the tenant whose shares the request uses, or {@link TenantShares#NO_TENANT}. The
     * value comes from the headers and is not authenticated; use {@link #tenant} for authorisation.
     */
    public String chargedTenant() {
        return chargedTenant;
    }

    void chargeTo(final String tenant) {
        chargedTenant = tenant;
    }

    /**
     * Sets what is told the response as it begins, and the request's arrival on {@link
     * System#nanoTime}.
     */
    public void whenAnswered(final ObjLongConsumer<Response> listener) {
        responseListener = listener;
    }

    void onResponse(final Response response, final long arrivedNs) {
        if (responseListener != null) {
            responseListener.accept(response, arrivedNs);
        }
    }

    /** Has the response counted under this name, whoever makes it. */
    public void countUnder(final RouteName name) {
        routeName = name;
    }

    /** Returns what the response is counted under, or null if it is not a tenant's. */
    public RouteName routeName() {
        return routeName;
    }

    /**
     * Names the call that makes the response.
     *
     * @param end never fails, and completes after the response has begun only if that is streamed.
     */
    public void servedBy(
            final int calledVersion, final long call, final CompletableFuture<CallEnding> end) {
        version = calledVersion;
        invocationId = call;
        callEnd = end;
    }

    /** Returns the version that has served the request, or {@link RouteActivity#NO_VERSION}. */
    public int version() {
        return version;
    }

    /** Returns the ID of the call that has served the request, or 0 if it is unknown. */
    public long invocationId() {
        return invocationId;
    }

    /** Gives the response the ID that {@code berth explain} takes, if the request has one. */
    public Response withCallId(final Response response) {
        if (passed != null && passed.id != null) {
            response.headers().set(Response.CALL_ID, passed.id);
        } else if (invocationId != 0) {
            response.headers().set(Response.CALL_ID, Long.toUnsignedString(invocationId));
        }
        return response;
    }

    /** Returns the end of that call, or null if there was none. */
    public CompletableFuture<CallEnding> callEnd() {
        return callEnd;
    }

    boolean hasTls() {
        return hasTls;
    }

    /** Returns the caller if it has been identified, else null. */
    Caller knownCaller() {
        return caller;
    }

    /** Returns a watch that cancels nothing, because the client may retry to get the result. */
    public Invocation.CallerWatch passiveWatch() {
        return exchange == null ? () -> false : exchange::hasLeft;
    }

    /**
     * Returns the exchange, which also cancels a call when the client closes its side of the
     * connection.
     */
    public Exchange exchange() {
        return exchange;
    }

    void exchange(final Exchange ofConnection) {
        exchange = ofConnection;
    }

    /** Returns what became of a request that the front end sent to a server itself, or null. */
    PassRecord passed() {
        return passed;
    }

    public void passed(final PassRecord record) {
        passed = record;
    }
}
