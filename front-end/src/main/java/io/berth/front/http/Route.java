package io.berth.front.http;

import java.util.Arrays;

/** One method and path, what answers there, and who may ask. */
public final class Route {
    private static final String ANY = "*";

    private final String method;
    private final String[] pattern;

    /** The name of each segment of the pattern that is a parameter, and null for the others. */
    private final String[] parameters;

    private final boolean hasRest;
    private final Routes.Handler handler;
    private Routes.Admission admission;
    private int maxBody = 1 << 20;
    private boolean isOpen;
    private boolean needsTls = true;
    private boolean isForPage;
    private boolean runsFunction;

    Route(final String method, final String path, final Routes.Handler handler) {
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

    /** Takes bodies up to so many bytes in place of 1 MiB. */
    public Route maxBody(final int bytes) {
        maxBody = bytes;
        return this;
    }

    /** Needs no access key, unless its handler asks for {@link Request#caller}. */
    public Route open() {
        isOpen = true;
        return this;
    }

    /** Is served without TLS too, on a server that has it. Only for routes that carry no secret. */
    public Route allowsPlainText() {
        needsTls = false;
        return this;
    }

    boolean needsTls() {
        return needsTls;
    }

    /** Takes the ticket of the page in place of a signature, too. */
    public Route forPage() {
        isForPage = true;
        return this;
    }

    /** A failure of its handler that nobody has foreseen is answered so that no SDK repeats it. */
    public Route runsFunction() {
        runsFunction = true;
        return this;
    }

    /** Lets the route refuse a request, or name its tenant, before its body is read. */
    public Route admittedBy(final Routes.Admission check) {
        admission = check;
        return this;
    }

    /** Null if the gate alone admits requests. */
    Routes.Admission admission() {
        return admission;
    }

    public boolean isOpen() {
        return isOpen;
    }

    /** Returns whether it was marked with {@link #runsFunction}. */
    public boolean isInvocation() {
        return runsFunction;
    }

    public boolean isForPage() {
        return isForPage;
    }

    LambdaError failure(final String why) {
        return runsFunction ? LambdaError.outcomeUnknown(why) : LambdaError.service(why);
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

    boolean matches(final String asked, final String[] segments) {
        final int more = segments.length - pattern.length;
        // Older SDKs end some paths with a slash.
        if (more < 0
                || !hasRest && (more > 1 || more == 1 && !segments[pattern.length].isEmpty())) {
            return false;
        }
        for (int i = 0; i < pattern.length; i++) {
            if (parameters[i] != null ? segments[i].isEmpty() : !pattern[i].equals(segments[i])) {
                return false;
            }
        }
        return method.equals(asked)
                || method.equals(ANY)
                || method.equals("GET") && asked.equals("HEAD");
    }
}
