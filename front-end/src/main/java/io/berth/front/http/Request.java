package io.berth.front.http;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A request with its whole body. For one thread at a time. */
public final class Request {
    public static final AsciiString SDK_INVOCATION_ID = AsciiString.cached("amz-sdk-invocation-id");

    private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");
    private static final Pattern ABSOLUTE_TARGET =
            Pattern.compile("(?i)https?://([\\w.:%\\[\\]-]+)(?:/|(?=\\?)|$)(.*)");
    private static final byte[] NOTHING = {};

    /** A tree takes many times the bytes of its text. */
    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxTokenCount(32_768).build();

    private static final QueryStringDecoder.Builder URIS =
            QueryStringDecoder.builder().semicolonIsNormalChar(true).maxParams(Integer.MAX_VALUE);

    private final HttpRequest head;
    private final QueryStringDecoder uri;
    private final InetSocketAddress peer;
    private final boolean hasTls;
    private final Authenticator gate;
    private final String id;
    private Route route;
    private String[] segments;
    private byte[] body = NOTHING;
    private Upload upload;
    private Caller caller;
    private String chargedTenant = Shares.NO_TENANT;

    Request(
            final HttpRequest head,
            final InetSocketAddress peer,
            final boolean hasTls,
            final Authenticator gate) {
        this.hasTls = hasTls;
        this.head = head;
        this.peer = peer;
        this.gate = gate;
        final String ofSdk = header(SDK_INVOCATION_ID);
        id = ofSdk != null && ID.matcher(ofSdk).matches() ? ofSdk : newId();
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

    /** A random UUID. It is no secret, and a secure source would cost every call a lock. */
    private static String newId() {
        final Random random = ThreadLocalRandom.current();
        return new UUID(
                        random.nextLong() & ~0xF000L | 0x4000L,
                        random.nextLong() >>> 2 | Long.MIN_VALUE)
                .toString();
    }

    void routeBy(final Routes routes) {
        segments = rawPath().split("/", -1);
        route = routes.find(method(), segments);
    }

    /** What its answer has as {@code x-amzn-RequestId}: the same in each attempt of an SDK. */
    public String id() {
        return id;
    }

    public Route route() {
        return route;
    }

    public String method() {
        return head.method().name();
    }

    /** As it was sent, percent-encoded. */
    public String rawPath() {
        return uri.rawPath();
    }

    /** As it was sent, without the question mark. */
    public String rawQuery() {
        return uri.rawQuery();
    }

    /** What stands for {@code {name}} in the route's pattern, decoded. */
    public String parameter(final String name) {
        final String segment = segments[route.indexOf(name)];
        try {
            return segment.indexOf('%') < 0
                    ? segment
                    : QueryStringDecoder.decodeComponent(segment.replace("+", "%2B"));
        } catch (final IllegalArgumentException ex) {
            throw LambdaError.invalidParameter("The path is not percent-encoded: " + rawPath());
        }
    }

    /** What stands for {@code *} in the route's pattern, as it was sent, with a slash before it. */
    public String rest() {
        return "/"
                + String.join(
                        "/", Arrays.copyOfRange(segments, route.fixedLength(), segments.length));
    }

    /** The parameters of the query, decoded. */
    public Map<String, List<String>> query() {
        try {
            return uri.parameters();
        } catch (final IllegalArgumentException ex) {
            throw LambdaError.invalidParameter("The query is not percent-encoded: " + rawQuery());
        }
    }

    /** The first value of that name; null: there is none. */
    public String query(final String name) {
        final List<String> values = query().get(name);
        return values == null ? null : values.get(0);
    }

    public HttpHeaders headers() {
        return head.headers();
    }

    /** The first value of that name; null: there is none. */
    public String header(final CharSequence name) {
        return head.headers().get(name);
    }

    public byte[] body() {
        return body;
    }

    void body(final Upload whole) {
        upload = whole;
        body = whole.whole();
    }

    /**
     * Takes room, until the answer, for what a route has made of the body. Refuses where there is
     * none.
     */
    public void countCopy(final int length) {
        upload.countCopy(length);
    }

    /** The body, which must be a JSON object or empty. */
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

    /** The address of the other end of its connection. */
    public String sourceIp() {
        return peer.getAddress().getHostAddress();
    }

    /** Where the peer has reached the front end, such as {@code http://localhost:9000}. */
    public String baseUrl() {
        return (hasTls || "https".equals(header("X-Forwarded-Proto")) ? "https://" : "http://")
                + headers().get("Host", "localhost");
    }

    /**
     * Whose it is. On a route that is {@link Route#open} it is this that checks, and may refuse.
     */
    public Caller caller() {
        if (caller == null) {
            caller = gate.identify(this);
        }
        return caller;
    }

    /** The caller's tenant. */
    public String tenant() {
        return caller().tenant();
    }

    /**
     * Returns the tenant whose shares the request uses, or {@link Shares#NO_TENANT}. It is known
     * from the head on, and proves nothing: {@link #tenant} does.
     */
    public String chargedTenant() {
        return chargedTenant;
    }

    void chargeTo(final String tenant) {
        chargedTenant = tenant;
    }

    boolean hasTls() {
        return hasTls;
    }

    /** Returns the caller if it has been identified, else null. */
    Caller knownCaller() {
        return caller;
    }
}
