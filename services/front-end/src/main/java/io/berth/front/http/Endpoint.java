package io.berth.front.http;

import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** An HTTP method and path pattern, with its handler and access rules. */
public final class Endpoint {
    public static final String LAMBDA = "lambda";
    public static final String TARGET = "X-Amz-Target";

    private static final String ANY = "*";

    private final String method;
    private final String[] pattern;

    /** The parameter name for each segment of the pattern, or null for a literal segment. */
    private final String[] parameters;

    private final boolean hasRest;
    private final Routes.Handler handler;
    private Routes.Admission admission;
    private int maxBody = 1 << 20;
    private Supplier<LambdaError> tooLarge =
            () ->
                    LambdaError.tooLarge(
                            "Request must be at most " + maxBody + " bytes for this operation.");
    private boolean isOpen;
    private boolean needsTls = true;
    private boolean isForPage;
    private boolean isForHosts;
    private boolean runsFunction;
    private boolean isKnown = true;
    private boolean allowsInvokeOnlyKeys;
    private String service = LAMBDA;
    private Predicate<Request> target;
    private Function<LambdaError, Response> errors = LambdaError::response;

    Endpoint(final String method, final String path, final Routes.Handler handler) {
        this.method = method;
        this.handler = handler;
        hasRest = path.endsWith("/" + ANY);
        pattern = path.replaceFirst("/\\*?$", "").split("/");
        parameters =
                Arrays.stream(pattern)
                        .map(
                                part ->
                                        part.startsWith("{")
                                                ? part.substring(1, part.length() - 1)
                                                : null)
                        .toArray(String[]::new);
    }

    /** Sets the maximum size of a request body. The default is 1 MiB. */
    public Endpoint maxBody(final int bytes) {
        maxBody = bytes;
        return this;
    }

    /** Replaces the error for a body above the maximum size. */
    public Endpoint whenTooLarge(final Supplier<LambdaError> error) {
        tooLarge = error;
        return this;
    }

    /** Makes the route usable without a key, unless its handler calls {@link Request#caller}. */
    public Endpoint open() {
        isOpen = true;
        return this;
    }

    /** Allows plain HTTP even if the server has TLS. Only for routes that carry no secrets. */
    public Endpoint allowsPlainText() {
        needsTls = false;
        return this;
    }

    boolean needsTls() {
        return needsTls;
    }

    /** Accepts a web console ticket as an alternative to a signature. */
    public Endpoint forPage() {
        isForPage = true;
        return this;
    }

    /** Marks the route as an invocation: unexpected failures get a status SDKs do not retry. */
    public Endpoint runsFunction() {
        runsFunction = true;
        return this;
    }

    /** Accepts keys that may only invoke, although the route runs no function. */
    public Endpoint allowsInvokeOnlyKeys() {
        allowsInvokeOnlyKeys = true;
        return this;
    }

    public boolean isForInvokeOnlyKeys() {
        return runsFunction || allowsInvokeOnlyKeys;
    }

    /** Sets the service that signatures must name. The default is {@code lambda}. */
    public Endpoint signedFor(final String signingName) {
        service = signingName;
        return this;
    }

    /**
     * Restricts the route to one operation of AWS's JSON protocol, named in {@code X-Amz-Target}.
     */
    public Endpoint forTarget(final String operation) {
        return forTarget(request -> operation.equals(request.header(TARGET)));
    }

    /** Restricts the route to the requests whose headers or query select it. */
    public Endpoint forTarget(final Predicate<Request> selector) {
        target = selector;
        return this;
    }

    public boolean hasTarget() {
        return target != null;
    }

    boolean matchesTarget(final Request request) {
        return target == null || target.test(request);
    }

    /** Sets how errors are sent, including those of authentication. The default is Lambda's way. */
    public Endpoint errorsAs(final Function<LambdaError, Response> format) {
        errors = format;
        return this;
    }

    Response responseTo(final LambdaError error) {
        return error.hasOwnResponse() ? error.response() : errors.apply(error);
    }

    public String service() {
        return service;
    }

    /** Sets a check that rejects a request, or determines its tenant, before the body is read. */
    public Endpoint admittedBy(final Routes.Admission check) {
        admission = check;
        return this;
    }

    /** Marks the route that takes the requests which match no other. */
    Endpoint forUnknown() {
        isKnown = false;
        return this;
    }

    Endpoint forHosts() {
        isForHosts = true;
        return this;
    }

    /** Returns whether the route serves tenants' hosts rather than the API. */
    public boolean isForHosts() {
        return isForHosts;
    }

    public boolean isKnown() {
        return isKnown;
    }

    /** Returns the route's admission check, or null if only the authenticator checks requests. */
    Routes.Admission admission() {
        return admission;
    }

    public boolean isOpen() {
        return isOpen;
    }

    /** Returns whether this route was marked with {@link #runsFunction}. */
    public boolean isInvocation() {
        return runsFunction;
    }

    public boolean isForPage() {
        return isForPage;
    }

    LambdaError failure(final String why) {
        return runsFunction ? LambdaError.outcomeUnknown(why) : LambdaError.service(why);
    }

    LambdaError tooLarge() {
        return tooLarge.get();
    }

    int maxBody() {
        return maxBody;
    }

    Routes.Handler handler() {
        return handler;
    }

    int indexOf(final String parameter) {
        for (int i = 0; i < parameters.length; i++) {
            if (parameter.equals(parameters[i])) {
                return i;
            }
        }
        return -1;
    }

    int fixedLength() {
        return pattern.length;
    }

    boolean matches(final String asked, final PathSegments segments) {
        final int more = segments.size() - pattern.length;
        // Older SDKs end some paths with a slash.
        if (more < 0 || !hasRest && (more > 1 || more == 1 && !segments.isEmpty(pattern.length))) {
            return false;
        }
        for (int i = 0; i < pattern.length; i++) {
            if (parameters[i] != null ? segments.isEmpty(i) : !segments.is(i, pattern[i])) {
                return false;
            }
        }
        return method.equals(asked)
                || method.equals(ANY)
                || method.equals("GET") && asked.equals("HEAD");
    }
}
