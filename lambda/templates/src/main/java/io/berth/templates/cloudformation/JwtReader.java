package io.berth.templates.cloudformation;

import io.berth.document.DocumentException;
import io.berth.document.Node;
import io.berth.routes.Authorizer;
import io.berth.routes.IdentitySource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads one JWT or Cognito authorizer. The parameters {@code NAME.Issuer} and {@code NAME.Audience}
 * replace what the template says.
 *
 * <p>A missing or invalid value closes the authorizer's routes, but never stops a deployment.
 */
final class JwtReader {
    private static final Pattern USER_POOL =
            Pattern.compile("arn:([a-z-]+):cognito-idp:([a-z0-9-]+):[^:]*:userpool/([\\w-]+)");

    private final Stack stack;
    private final Property entry;
    private final Property definition;
    private final List<String> wanted = new ArrayList<>();

    /** {@code entry} has the authorizer's name, and is or contains its {@code definition}. */
    JwtReader(final Stack stack, final Property entry, final Property definition) {
        this.stack = stack;
        this.entry = entry;
        this.definition = definition;
    }

    /** Reads an HTTP API's authorizer, in SAM's, CloudFormation's or OpenAPI's spelling. */
    Authorizer jwt() {
        return orClosed(
                "a JWT authorizer",
                () -> {
                    final Property settings = definition.either("JwtConfiguration");
                    final Property issuer = settings.either("Issuer");
                    final List<String> issuers =
                            values(
                                    "Issuer",
                                    "URL",
                                    issuer.isPresent() ? issuer : entry.get("openIdConnectUrl"));
                    final List<String> audiences =
                            values("Audience", "VALUE", settings.either("Audience"));
                    return create(
                            Authorizer.Jwt.Kind.JWT,
                            issuers,
                            audiences,
                            "",
                            source(definition.either("IdentitySource"), "Authorization"));
                });
    }

    /** Reads the user pool authorizer in SAM's {@code Auth.Authorizers}. */
    Authorizer cognitoOfSam() {
        final Property identity = definition.get("Identity");
        identity.get("ReauthorizeEvery").accept();
        return cognito(
                definition.get("UserPoolArn"),
                identity.get("ValidationExpression"),
                () -> header(known(identity.get("Header")).text("Authorization")));
    }

    /** Reads a user pool authorizer's resource, or OpenAPI's extension. */
    Authorizer cognitoOfGateway() {
        return cognito(
                definition.either("ProviderARNs"),
                definition.either("IdentityValidationExpression"),
                () ->
                        source(
                                definition.either("IdentitySource"),
                                known(entry.get("name")).text("Authorization")));
    }

    private Authorizer cognito(
            final Property pools, final Property pattern, final Supplier<IdentitySource> source) {
        return orClosed(
                "a Cognito authorizer",
                () -> {
                    final List<String> issuers = values("Issuer", "URL", pools);
                    final List<String> audiences = given("Audience");
                    pattern.accept();
                    final String expression = audiences.isEmpty() ? known(pattern).text("") : "";
                    // A template means any client of its pool, but another provider serves others
                    // too.
                    if (audiences.isEmpty() && expression.isEmpty() && !arePools(issuers)) {
                        wanted.add("--parameter %s.Audience=VALUE".formatted(entry.key()));
                    }
                    return create(
                            Authorizer.Jwt.Kind.COGNITO,
                            issuersOfPools(issuers),
                            audiences,
                            expression,
                            source.get());
                });
    }

    private static boolean arePools(final List<String> issuers) {
        return !issuers.isEmpty()
                && issuers.stream().map(String::strip).allMatch(USER_POOL.asMatchPredicate());
    }

    /** A pool has an original and an updated issuer. The latter must not exceed a route's limit. */
    private static List<String> issuersOfPools(final List<String> pools) {
        return Stream.of("cognito-idp", "issuer-cognito-idp")
                .flatMap(host -> pools.stream().map(arn -> issuerOfPool(host, arn)))
                .distinct()
                .limit(Math.max(pools.size(), Authorizer.Jwt.MAX_VALUES))
                .toList();
    }

    /** Returns the issuer of a user pool's ARN, and any other text unchanged. */
    private static String issuerOfPool(final String host, final String arn) {
        final Matcher pool = USER_POOL.matcher(arn.strip());
        return pool.matches()
                ? "https://%s.%s.amazonaws.com%s/%s"
                        .formatted(
                                host,
                                pool.group(2),
                                pool.group(1).equals("aws-cn") ? ".cn" : "",
                                pool.group(3))
                : arn;
    }

    /** Returns null if a parameter is wanted. */
    private Authorizer create(
            final Authorizer.Jwt.Kind kind,
            final List<String> issuers,
            final List<String> audiences,
            final String pattern,
            final IdentitySource source) {
        // Tokens are verified for each request, so no result is cached.
        definition.either("AuthorizerResultTtlInSeconds").accept();
        final List<String> scopes = texts(definition.get("AuthorizationScopes"));
        return wanted.isEmpty()
                ? new Authorizer.Jwt(kind, issuers, audiences, pattern, scopes, source)
                : null;
    }

    private Authorizer orClosed(final String what, final Supplier<Authorizer> reader) {
        try {
            final Authorizer read = reader.get();
            return read == null
                    ? AuthReader.closed(entry, what + " without " + String.join(" and ", wanted))
                    : AuthReader.both(read, AuthReader.closedIfUnused(definition));
        } catch (final IllegalArgumentException | DocumentException ex) {
            return AuthReader.closed(entry, "this authorizer: " + ex.getMessage());
        }
    }

    private List<String> given(final String setting) {
        final String text = stack.parameters().given(entry.key() + '.' + setting);
        return text == null
                ? List.of()
                : Stream.of(text.split(",")).filter(one -> !one.isBlank()).toList();
    }

    /** Returns the values of a parameter or else of the template, or notes that one is wanted. */
    private List<String> values(final String setting, final String label, final Property written) {
        written.accept();
        final List<String> given = given(setting);
        if (!given.isEmpty()) {
            return given;
        }
        if (written.isPresent() && written.peek().isKnown()) {
            return texts(written);
        }
        wanted.add("--parameter %s.%s=%s".formatted(entry.key(), setting, label));
        return List.of();
    }

    private static IdentitySource source(final Property written, final String usualHeader) {
        final List<String> sources = texts(written);
        if (sources.size() > 1) {
            throw new IllegalArgumentException("a token has only one identity source");
        }
        return sources.isEmpty() ? header(usualHeader) : IdentitySource.parse(sources.get(0));
    }

    private static IdentitySource header(final String name) {
        return new IdentitySource(IdentitySource.Place.HEADER, name.strip());
    }

    /** Returns a route's authorizer with the route's own scopes, which replace any others. */
    static Authorizer withScopes(final Authorizer authorizer, final Property scopes) {
        scopes.accept();
        if (!(authorizer instanceof final Authorizer.Jwt jwt)) {
            return scopes.isPresent() ? AuthReader.both(authorizer, AuthReader.SCOPES) : authorizer;
        }
        try {
            return jwt.withScopes(texts(scopes));
        } catch (final IllegalArgumentException | DocumentException ex) {
            return new Authorizer.Closed("these scopes: " + ex.getMessage());
        }
    }

    /** Returns the texts of a list, or a single text. Throws for anything else. */
    private static List<String> texts(final Property list) {
        final Node value = known(list);
        return (value.isList() ? value.items() : List.of(value))
                .stream().filter(one -> !one.isAbsent()).map(Node::text).toList();
    }

    /** Returns a value without asking for what it lacks, or throws if it lacks something. */
    private static Node known(final Property property) {
        final Value value = property.peek();
        if (!value.isKnown()) {
            throw new IllegalArgumentException(
                    "%s needs --parameter %s=VALUE"
                            .formatted(property.key(), value.missing().iterator().next().name()));
        }
        return property.use().node();
    }
}
