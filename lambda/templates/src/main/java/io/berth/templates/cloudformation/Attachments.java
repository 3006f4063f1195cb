package io.berth.templates.cloudformation;

import io.berth.events.InvokeConfig;
import io.berth.events.RetryPolicy;
import io.berth.routes.UrlPermission;
import io.berth.templates.FunctionSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Reads the aliases, URLs and event invoke configurations of functions. */
final class Attachments {
    private static final String FUNCTION = "FunctionName";
    private static final String QUALIFIER = "Qualifier";
    private static final String ALIAS_TYPE = "AWS::Lambda::Alias";
    private static final String VERSION_TYPE = "AWS::Lambda::Version";
    private static final String URL_TYPE = "AWS::Lambda::Url";
    private static final List<String> CALLER_CONDITIONS =
            List.of("SourceArn", "SourceAccount", "PrincipalOrgID", "EventSourceToken");
    private static final int MAX_PROVISIONED = 1_000_000;

    private final Stack stack;
    private final Functions functions;
    private final Map<String, List<FunctionSpec.Alias>> aliases = new HashMap<>();
    private final Map<String, List<FunctionSpec.Url>> urls = new HashMap<>();
    private final Map<String, List<InvokeConfig>> invokeConfigs = new HashMap<>();

    private final Set<String> withRetainedVersions = new HashSet<>();

    Attachments(final Stack stack, final Functions functions) {
        this.stack = stack;
        this.functions = functions;
        for (final Resource version : stack.all(VERSION_TYPE)) {
            define(
                    version,
                    ".FunctionArn",
                    FUNCTION,
                    callee -> functions.arnOf(callee.function()) + ":$LATEST");
            define(version, ".Version", FUNCTION, callee -> "$LATEST");
        }
        for (final Resource alias : stack.all(ALIAS_TYPE)) {
            define(
                    alias,
                    ".AliasArn",
                    FUNCTION,
                    callee ->
                            functions.arnOf(callee.function())
                                    + ':'
                                    + aliasName(alias.get("Name")));
        }
        for (final Resource url : stack.all(URL_TYPE)) {
            define(
                    url,
                    ".FunctionUrl",
                    "TargetFunctionArn",
                    callee -> functions.urlOf(qualified(callee, url)));
            define(
                    url,
                    ".FunctionArn",
                    "TargetFunctionArn",
                    callee -> functions.arnOf(qualified(callee, url).name()));
        }
    }

    /** Defines an attribute. The first that is defined is also the value of {@code Ref}. */
    private void define(
            final Resource resource,
            final String attribute,
            final String key,
            final Function<Callee, String> value) {
        final References.Definition definition =
                needs -> {
                    final Callee callee = Callee.of(stack, resource.get(key));
                    return callee.exists() && !resource.isLeftOut() ? value.apply(callee) : null;
                };
        stack.references().define(resource.id(), definition);
        stack.references().define(resource.id() + attribute, definition);
    }

    /** Returns an alias's name, a placeholder while it is missing, or null if there is none. */
    static String aliasName(final Property property) {
        final Value name = property.use();
        if (!name.isKnown() || name.node().isAbsent()) {
            return name.isKnown() ? null : Callee.UNKNOWN;
        }
        if (!name.node().text().matches("(?!\\d+$)[\\w-]{1,128}")) {
            throw name.node().mustBe("1 to 128 letters, digits, '-' or '_', and not a number");
        }
        return name.node().text();
    }

    private static Callee qualified(final Callee callee, final Resource resource) {
        final String qualifier = resource.get(QUALIFIER).known().text("$LATEST");
        return qualifier.equals("$LATEST")
                ? callee
                : Callee.named(callee.function() + ':' + qualifier);
    }

    /** Reads the attachments of the {@code deployed} functions, which are given by name. */
    void read(final Map<String, Resource> deployed) {
        deployed.values().stream().filter(Resource::isSam).forEach(this::readSam);
        for (final Resource version : stack.all(VERSION_TYPE)) {
            final Callee callee =
                    DeletionPolicies.of(version) ? Callee.of(stack, version.get(FUNCTION)) : null;
            if (callee != null && callee.exists()) {
                withRetainedVersions.add(callee.function());
            }
        }
        forEach(ALIAS_TYPE, FUNCTION, deployed, this::readAlias);
        forEach(
                URL_TYPE,
                "TargetFunctionArn",
                deployed,
                (url, callee) -> addUrl(qualified(callee, url), url.properties(), false));
        forEach(
                "AWS::Lambda::EventInvokeConfig",
                FUNCTION,
                deployed,
                (config, callee) ->
                        addInvokeConfig(
                                qualified(callee, config), config.id(), config.properties()));
    }

    private void forEach(
            final String type,
            final String key,
            final Map<String, Resource> deployed,
            final BiConsumer<Resource, Callee> reader) {
        for (final Resource resource : stack.all(type)) {
            final Callee callee = Callee.of(stack, resource.get(key));
            if (callee.exists() && deployed.containsKey(callee.function())) {
                resource.claim();
                reader.accept(resource, callee);
            } else {
                resource.leaveOut(
                        callee.exists()
                                ? "its function is not in this template"
                                : callee.obstacle());
            }
        }
    }

    private void readSam(final Resource function) {
        final Callee callee = functions.calleeOf(function);
        if (DeletionPolicies.of(function.get("VersionDeletionPolicy"))) {
            withRetainedVersions.add(callee.function());
        }
        if (callee.qualifier() != null) {
            addAlias(callee, true, function.properties(), null);
        } else if (DeploymentPreferences.isEnabled(function.get(DeploymentPreferences.KEY))) {
            function.get(DeploymentPreferences.KEY)
                    .refuse("a rollout needs AutoPublishAlias, so all traffic moves at once");
        }
        if (function.get("FunctionUrlConfig").isPresent()) {
            addUrl(callee, function.get("FunctionUrlConfig"), true);
        }
        if (function.get("EventInvokeConfig").isPresent()) {
            addInvokeConfig(
                    callee, function.id() + "EventInvokeConfig", function.get("EventInvokeConfig"));
        }
    }

    private void readAlias(final Resource alias, final Callee callee) {
        final String name = aliasName(alias.get("Name"));
        if (name == null) {
            throw alias.get("Name").selected().mustBe("the name of the alias");
        }
        final Property version = alias.get("FunctionVersion");
        final boolean refersToVersion = version.resource() != null;
        final String number = refersToVersion ? "" : version.text();
        if (number.matches("\\d+")) {
            version.refuse("the alias follows the deployed code, not the version " + number);
        }
        addAlias(
                Callee.named(callee.function() + ':' + name),
                !number.equals("$LATEST"),
                alias.properties(),
                identityOf(version.resource()));
    }

    /**
     * CloudFormation publishes again if a version gets another logical ID, description or digest.
     */
    private static String identityOf(final Resource version) {
        return version == null || !version.type().equals(VERSION_TYPE)
                ? null
                : String.join(
                                " ",
                                version.id(),
                                version.get("Description").peek().textOrEmpty(),
                                version.get("CodeSha256").peek().textOrEmpty())
                        .strip();
    }

    private void addAlias(
            final Callee callee,
            final boolean publishes,
            final Property properties,
            final String version) {
        if (aliasesOf(callee.function()).stream()
                .anyMatch(one -> one.name().equals(callee.qualifier()))) {
            throw properties.error("the alias " + callee.name() + " is defined twice: remove one");
        }
        final int provisioned =
                properties
                        .get("ProvisionedConcurrencyConfig")
                        .get("ProvisionedConcurrentExecutions")
                        .integer(0, 0, MAX_PROVISIONED);
        add(
                aliases,
                callee,
                new FunctionSpec.Alias(
                        callee.qualifier(),
                        publishes,
                        provisioned,
                        DeploymentPreferences.read(properties.get(DeploymentPreferences.KEY)),
                        version));
    }

    /** {@code isSam} is true if SAM would add the permission that a public URL needs. */
    private void addUrl(final Callee callee, final Property config, final boolean isSam) {
        if (urlsOf(callee.function()).stream()
                .anyMatch(one -> Objects.equals(one.alias(), callee.qualifier()))) {
            throw config.error(callee.name() + " already has a URL: remove one");
        }
        final Property auth = config.get("AuthType");
        final boolean asksForNoKey = auth.oneOf("AWS_IAM", "NONE").equals("NONE");
        final boolean isPublic = asksForNoKey && (isSam || isPermitted(callee));
        if (asksForNoKey && !isPublic) {
            auth.refuse(
                    "the URL is not public without a permission: add an AWS::Lambda::Permission for "
                            + UrlPermission.ACTION
                            + " with the principal *");
        }
        final boolean isStreamed =
                !config.get("InvokeMode").oneOf("BUFFERED", "RESPONSE_STREAM").equals("BUFFERED");
        add(
                urls,
                callee,
                new FunctionSpec.Url(
                        callee.qualifier(),
                        isPublic,
                        isStreamed,
                        CorsSettings.ofLists(config.get("Cors")),
                        stack.inputs().addresses().idOfUrl(callee.function(), callee.qualifier())));
    }

    private boolean isPermitted(final Callee callee) {
        for (final Resource permission : stack.all("AWS::Lambda::Permission")) {
            if (permission.get("Principal").peek().textOrEmpty().equals("*")
                    && UrlPermission.isCoveredBy(permission.get("Action").peek().textOrEmpty())
                    && !permission.get("FunctionUrlAuthType").peek().textOrEmpty().equals("AWS_IAM")
                    && CALLER_CONDITIONS.stream().noneMatch(permission.properties()::has)
                    && callee.equals(Callee.of(stack, permission.get(FUNCTION)))) {
                permission.claim();
                permission.properties().accept();
                return true;
            }
        }
        return false;
    }

    private void addInvokeConfig(final Callee callee, final String id, final Property config) {
        final RetryPolicy retries =
                new RetryPolicy(
                        config.get("MaximumRetryAttempts")
                                .integer(RetryPolicy.UNSET, 0, RetryPolicy.MAX_RETRIES),
                        config.get("MaximumEventAgeInSeconds")
                                .integer(
                                        RetryPolicy.UNSET,
                                        RetryPolicy.MIN_AGE_S,
                                        RetryPolicy.MAX_AGE_S));
        final String onSuccess = destination(id, config.get("DestinationConfig").get("OnSuccess"));
        final String onFailure = destination(id, config.get("DestinationConfig").get("OnFailure"));
        add(
                invokeConfigs,
                callee,
                config.checked(
                        () ->
                                new InvokeConfig(
                                        callee.target(stack), retries, onSuccess, onFailure, 0)));
    }

    private String destination(final String id, final Property config) {
        if (!config.isPresent() || config.isUndecided()) {
            return "";
        }
        final Property arn = config.get("Destination");
        final String type = config.get("Type").known().text("").toLowerCase(Locale.ROOT);
        final String service = type.isEmpty() ? Callee.serviceOf(stack, arn.peek()) : type;
        if (service.equals("sqs")) {
            return Callee.queueArn(
                    stack,
                    arn.isPresent()
                            ? arn.use()
                            : arn.askInstead(
                                    id + config.key() + "Queue.Arn",
                                    "the ARN of the queue that SAM would create as a destination"));
        }
        final Callee callee =
                service.isEmpty() || service.equals("lambda")
                        ? Callee.of(stack, arn)
                        : Callee.none("a destination in Berth is a function or an SQS queue");
        if (!callee.exists()) {
            config.refuse(callee.obstacle());
        }
        return callee.exists() ? callee.name() : "";
    }

    private static <T> void add(
            final Map<String, List<T>> lists, final Callee callee, final T item) {
        lists.computeIfAbsent(callee.function(), unused -> new ArrayList<>()).add(item);
    }

    List<FunctionSpec.Alias> aliasesOf(final String function) {
        return List.copyOf(aliases.getOrDefault(function, List.of()));
    }

    boolean retainsVersionsOf(final String function) {
        return withRetainedVersions.contains(function);
    }

    List<FunctionSpec.Url> urlsOf(final String function) {
        return List.copyOf(urls.getOrDefault(function, List.of()));
    }

    List<InvokeConfig> invokeConfigsOf(final String function) {
        return List.copyOf(invokeConfigs.getOrDefault(function, List.of()));
    }
}
