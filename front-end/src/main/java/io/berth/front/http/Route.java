package io.berth.front.http;

import java.util.List;

/** One method and path, what answers there, and who may ask. */
public final class Route {
    private static final String ANY = "*";

    private final String method;
    private final List<String> pattern;
    private final boolean hasRest;
    private final Routes.Handler handler;
    private int maxBody = 1 << 20;
    private boolean isOpen;
    private boolean isForPage;
    private boolean runsFunction;

    Route(final String method, final String path, final Routes.Handler handler) {
        this.method = method;
        this.handler = handler;
        hasRest = path.endsWith("/" + ANY);
        pattern = List.of(path.replaceFirst("/\\*?$", "").split("/"));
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

    public boolean isOpen() {
        return isOpen;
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
        return pattern.indexOf('{' + parameter + '}');
    }

    int fixedLength() {
        return pattern.size();
    }

    boolean matches(final String asked, final String[] segments) {
        final int more = segments.length - pattern.size();
        // Older SDKs end some paths with a slash.
        if (more < 0
                || !hasRest && (more > 1 || more == 1 && !segments[pattern.size()].isEmpty())) {
            return false;
        }
        for (int i = 0; i < pattern.size(); i++) {
            final String part = pattern.get(i);
            if (part.startsWith("{") ? segments[i].isEmpty() : !part.equals(segments[i])) {
                return false;
            }
        }
        return method.equals(asked)
                || method.equals(ANY)
                || method.equals("GET") && asked.equals("HEAD");
    }
}
