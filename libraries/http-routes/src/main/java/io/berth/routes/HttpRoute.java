package io.berth.routes;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Sends the requests with a method and a path to a function.
 *
 * @param method an HTTP method in any case, or {@link #ANY}, for which {@code *} also stands.
 * @param path a pattern such as {@code /items/{id}} or {@code /{proxy+}}, or {@link #DEFAULT}.
 * @param function {@code NAME} or {@code NAME:QUALIFIER}, in the site's tenant.
 * @param cors null if the function handles CORS itself.
 * @param isStreamed whether the function streams its response.
 * @param stickyKey where a request has its sticky key, or null if the route takes none.
 * @param tenantId where a request has the ID for a function in tenant isolation mode, or null.
 */
public record HttpRoute(
        String method,
        String path,
        String function,
        PayloadFormat format,
        Authorizer authorizer,
        Cors cors,
        boolean isStreamed,
        KeySource stickyKey,
        KeySource tenantId) {
    public static final String ANY = "ANY";

    /** The path of the route that takes the requests which match no other. */
    public static final String DEFAULT = "$default";

    /** The methods that a route can have. */
    public static final List<String> METHODS =
            List.of("GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS", ANY);

    private static final Pattern FUNCTION = Pattern.compile("[\\w.-]{1,64}(?::[\\w-]{1,128})?");

    /**
     * Throws {@link IllegalArgumentException} with a message for the user if a value is invalid.
     */
    public HttpRoute {
        path = PathPattern.normalized(path);
        method = normalizedMethod(method);
        if (path.equals(DEFAULT) && !method.equals(ANY)) {
            throw new IllegalArgumentException("the route " + DEFAULT + " takes every method");
        }
        checkFunction(function);
        // API Gateway sends "*" as it is, which browsers accept only without credentials.
        if (cors != null && cors.origins().contains("*")) {
            cors =
                    new Cors(
                            cors.origins(),
                            cors.methods(),
                            cors.headers(),
                            cors.exposedHeaders(),
                            false,
                            cors.maxAgeS());
        }
        Objects.requireNonNull(format, "format");
        Objects.requireNonNull(authorizer, "authorizer");
    }

    /** Creates a route without a sticky key or a tenant ID. */
    public HttpRoute(
            final String method,
            final String path,
            final String function,
            final PayloadFormat format,
            final Authorizer authorizer,
            final Cors cors,
            final boolean isStreamed) {
        this(method, path, function, format, authorizer, cors, isStreamed, null, null);
    }

    /** Creates a public route without CORS. */
    public HttpRoute(
            final String method,
            final String path,
            final String function,
            final PayloadFormat format) {
        this(method, path, function, format, Authorizer.PUBLIC, null, false);
    }

    private static String normalizedMethod(final String written) {
        final String method = written.strip().toUpperCase(Locale.ROOT);
        if (!method.equals("*") && !METHODS.contains(method)) {
            throw new IllegalArgumentException(
                    "the method must be one of "
                            + String.join(", ", METHODS)
                            + ", not '"
                            + written
                            + "'");
        }
        return method.equals("*") ? ANY : method;
    }

    static void checkFunction(final String function) {
        if (!FUNCTION.matcher(function).matches()) {
            throw new IllegalArgumentException(
                    "a route's function must be NAME or NAME:ALIAS, of letters, digits, '.', '-' and '_', not '"
                            + function
                            + "'");
        }
    }

    /** Returns the route's function, and its authorizer's if it has one. */
    public List<String> functions() {
        return authorizer instanceof final Authorizer.Lambda lambda
                ? List.of(function, lambda.function())
                : List.of(function);
    }

    /** Returns whether the route calls this function or alias, or any version of this function. */
    public boolean uses(final String name) {
        return functions().stream().anyMatch(one -> one.equals(name) || one.startsWith(name + ':'));
    }

    /** Returns whether the route calls this function, or a version of it, without a tenant ID. */
    public boolean usesWithoutTenantId(final String name) {
        return functions().stream()
                .skip(tenantId == null ? 0 : 1)
                .anyMatch(one -> one.equals(name) || one.startsWith(name + ':'));
    }

    /** Returns whether both routes call one function, in whatever version. */
    public boolean sharesFunctionWith(final HttpRoute other) {
        return function.split(":", 2)[0].equals(other.function.split(":", 2)[0]);
    }

    /** Returns API Gateway's route key, such as {@code GET /items/{id}} or {@code $default}. */
    public String key() {
        return path.equals(DEFAULT) ? DEFAULT : method + ' ' + path;
    }

    /** Returns a value that is equal for routes that match the same requests. */
    public String shape() {
        return method + ' ' + PathPattern.shapeOf(path);
    }

    /** Returns whether anybody may call the route. */
    public boolean isPublic() {
        return authorizer instanceof Authorizer.Public;
    }

    /** Returns whether the route matches paths of any length, which its function tells apart. */
    public boolean isCatchAll() {
        return path.equals(DEFAULT) || PathPattern.isGreedy(path);
    }
}
