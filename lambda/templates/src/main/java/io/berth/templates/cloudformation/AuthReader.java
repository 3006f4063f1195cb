package io.berth.templates.cloudformation;

import io.berth.routes.Authorizer;
import io.berth.routes.IdentitySource;
import io.berth.routes.PayloadFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the definitions of authorizers. Whatever is not fully understood becomes a closed one. */
final class AuthReader {

    static final Authorizer API_KEY = new Authorizer.Closed("an API key");
    static final Authorizer SCOPES = new Authorizer.Closed("authorization scopes");

    /** Such an API relies on its domain's protection, which another stack may define. */
    static final Authorizer DOMAIN_ONLY = new Authorizer.Closed("DisableExecuteApiEndpoint");

    static final Authorizer UNDECIDED =
            new Authorizer.Closed("a protection that depends on a missing value");

    private static final int REST_CACHE_S = 300;

    private final Stack stack;
    private final Api api;

    AuthReader(final Stack stack, final Api api) {
        this.stack = stack;
        this.api = api;
    }

    /** Returns what enforces two protections of one route. */
    static Authorizer both(final Authorizer one, final Authorizer other) {
        if (other.equals(Authorizer.PUBLIC)
                || one.equals(other)
                || one instanceof Authorizer.Closed) {
            return one;
        }
        return one.equals(Authorizer.PUBLIC) || other instanceof Authorizer.Closed
                ? other
                : new Authorizer.Closed("several authorizers on one route");
    }

    /** Returns a closed authorizer if a flag is true or unknown, and else the public one. */
    static Authorizer closedIf(final Property flag, final Authorizer closed) {
        return flag.bool(false) || !flag.peek().isKnown() ? closed : Authorizer.PUBLIC;
    }

    /**
     * Returns a closed authorizer if any part of the settings is unused, and else the public one.
     */
    static Authorizer closedIfUnused(final Property settings) {
        final List<Property> unused = settings.unused();
        if (settings.isUndecided()) {
            return UNDECIDED;
        }
        return unused.isEmpty() ? Authorizer.PUBLIC : unknown(unused.get(0).key());
    }

    /**
     * Like {@link #closedIfUnused}, for maps in which only a mistyped key could be a protection.
     */
    static Authorizer closedIfUnknown(final Property... maps) {
        for (final Property map : maps) {
            final String key = map.unknownKey();
            if (key != null || map.isUndecided()) {
                return key == null ? UNDECIDED : unknown(key);
            }
        }
        return Authorizer.PUBLIC;
    }

    private static Authorizer unknown(final String key) {
        return new Authorizer.Closed("the unknown setting " + key);
    }

    /** Reads an entry of SAM's {@code Auth.Authorizers}. */
    Authorizer ofSam(final Property definition) {
        if (!definition.has("FunctionArn")) {
            final JwtReader tokens = new JwtReader(stack, definition, definition);
            if (definition.has("UserPoolArn")) {
                return tokens.cognitoOfSam();
            }
            return definition.has("JwtConfiguration")
                    ? tokens.jwt()
                    : closed(definition, "the authorizer " + definition.key());
        }
        definition.ignore(
                "FunctionInvokeRole",
                "DisableFunctionDefaultPermissions",
                "EnableFunctionDefaultPermissions");
        final Property identity = definition.get("Identity");
        final boolean isToken =
                api.isRest()
                        && definition
                                .get("FunctionPayloadType")
                                .oneOf("TOKEN", "REQUEST")
                                .equals("TOKEN");
        final List<String> sources = new ArrayList<>();
        if (isToken) {
            sources.add("header." + identity.get("Header").text("Authorization"));
        } else {
            identity.get("Headers").texts().forEach(name -> sources.add("header." + name));
            identity.get("QueryStrings")
                    .texts()
                    .forEach(name -> sources.add("querystring." + name));
            identity.get("StageVariables")
                    .texts()
                    .forEach(name -> sources.add("stageVariables." + name));
            identity.get("Context").texts().forEach(name -> sources.add("context." + name));
        }
        return lambda(
                definition,
                definition.get("FunctionArn"),
                isToken ? Authorizer.Style.TOKEN : requestStyle(definition),
                sources,
                identity.get("ValidationExpression"),
                identity.get("ReauthorizeEvery"));
    }

    /** Reads an authorizer's resource, or OpenAPI's extension, whose keys begin in lower case. */
    Authorizer ofGateway(final Property source, final Property definition) {
        final String type =
                definition.either("Type").text("") + definition.get("AuthorizerType").text("");
        definition.ignore(
                "AuthType",
                "AuthorizerCredentials",
                "AuthorizerCredentialsArn",
                "authorizerCredentials");
        List.of("Name", "RestApiId", "ApiId").forEach(key -> definition.get(key).accept());
        if (type.equalsIgnoreCase("JWT")) {
            return new JwtReader(stack, source, definition).jwt();
        }
        if (type.equalsIgnoreCase("COGNITO_USER_POOLS")) {
            return new JwtReader(stack, source, definition).cognitoOfGateway();
        }
        final boolean isToken = type.equalsIgnoreCase("TOKEN");
        if (!isToken && !type.equalsIgnoreCase("REQUEST")) {
            return closed(source, "an authorizer of the type '" + type + "'");
        }
        final List<String> sources = new ArrayList<>();
        for (final String list : definition.either("IdentitySource").texts()) {
            Arrays.stream(list.split(",")).filter(one -> !one.isBlank()).forEach(sources::add);
        }
        if (isToken && sources.isEmpty()) {
            sources.add("header." + source.get("name").text("Authorization"));
        }
        return lambda(
                definition,
                definition.either("AuthorizerUri"),
                isToken ? Authorizer.Style.TOKEN : requestStyle(definition),
                sources,
                definition.either("IdentityValidationExpression"),
                definition.either("AuthorizerResultTtlInSeconds"));
    }

    private Authorizer.Style requestStyle(final Property definition) {
        if (api.isRest()) {
            return Authorizer.Style.REQUEST_V1;
        }
        final boolean isSimple = definition.either("EnableSimpleResponses").bool(false);
        if (Integrations.formatOf(definition.either("AuthorizerPayloadFormatVersion"))
                == PayloadFormat.V1) {
            return Authorizer.Style.REQUEST_V1;
        }
        return isSimple ? Authorizer.Style.SIMPLE : Authorizer.Style.REQUEST_V2;
    }

    private Authorizer lambda(
            final Property definition,
            final Property function,
            final Authorizer.Style style,
            final List<String> sources,
            final Property pattern,
            final Property cache) {
        final Callee callee = Callee.of(stack, function, api.variables());
        if (!callee.exists()) {
            return closed(definition, "an authorizer that is left out: " + callee.obstacle());
        }
        final Authorizer authorizer;
        try {
            authorizer =
                    new Authorizer.Lambda(
                            callee.name(),
                            style,
                            sources.stream().map(IdentitySource::parse).toList(),
                            style == Authorizer.Style.TOKEN ? pattern.known().text("") : "",
                            cache.integer(
                                    api.isRest() ? REST_CACHE_S : 0,
                                    0,
                                    Authorizer.Lambda.MAX_CACHE_S));
        } catch (final IllegalArgumentException ex) {
            return closed(definition, "this authorizer: " + ex.getMessage());
        }
        return both(authorizer, closedIfUnused(definition));
    }

    /** The omissions of the closed routes are those that matter. */
    static Authorizer closed(final Property definition, final String protection) {
        definition.leaveOut("Berth cannot enforce " + protection, false);
        return new Authorizer.Closed(protection);
    }
}
