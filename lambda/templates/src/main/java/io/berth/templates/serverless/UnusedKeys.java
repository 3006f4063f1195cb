package io.berth.templates.serverless;

import io.berth.templates.document.Denials;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Explains why a key of a Serverless file has no effect. */
final class UnusedKeys {
    /** The reasons for keys that an application does not need. */
    private static final Map<String, String> HARMLESS = new HashMap<>();

    /** The reasons for keys whose loss stops a deployment. */
    private static final Map<String, String> IMPORTANT = new HashMap<>();

    private static final Pattern PROTECTION =
            Pattern.compile("(?i)aut|rizer|priv|apikey|scope|polic|secur|protect");

    static {
        add(
                HARMLESS,
                "Berth has no IAM; put the keys for other services in the environment",
                "iam role iamRoleStatements iamRoleStatementsInherit iamRoleStatementsName iamManagedPolicies rolePermissionsBoundary cfnRole allowedAccounts managedExternally");
        add(
                HARMLESS,
                "this only affects how the framework deploys to AWS",
                "profile accountId stackName stackTags notificationArns deploymentBucket deploymentPrefix deploymentMethod disableRollback lambdaHashingVersion");
        add(
                HARMLESS,
                "this only affects the framework's command line or dashboard",
                "org app tenant console dashboard outputs licenseKey observability configValidationMode deprecationNotificationMode disabledDeprecations variablesResolutionMode unresolvedVariablesNotificationMode projectDir");
        add(
                HARMLESS,
                "workers keep the logs of functions, and front ends an access log",
                "logs logRetentionInDays disableLogs");
        add(HARMLESS, "Berth has metrics and traces of its own", "tracing metrics");
        add(HARMLESS, "functions use the network of their worker", "vpc");

        add(HARMLESS, "functions use the runtime that their worker has", "runtimeManagement");
        add(
                HARMLESS,
                "Berth publishes a version only for an alias",
                "versionFunctions versionFunction");
        add(
                HARMLESS,
                "Berth does not store this label",
                "apiName description operationId documentation licenseInfo shouldStartNameWithService useProviderTags");
        add(HARMLESS, "Berth does not compress responses", "minimumCompressionSize");
        add(HARMLESS, "Berth does not check a layer's architecture", "compatibleArchitectures");
        add(IMPORTANT, "Berth does not use AWS KMS", "kmsKeyArn awsKmsKeyArn");
        add(IMPORTANT, "Berth does not mask data in logs", "logDataProtectionPolicy");
        add(
                IMPORTANT,
                "Berth's deployments obey no stack policy or alarm",
                "stackPolicy rollbackConfiguration");
        add(
                IMPORTANT,
                "all traffic moves at once; to move it gradually, use 'berth functions rollout'",
                "deploymentSettings");
        add(IMPORTANT, "functions cannot mount EFS", "fileSystemConfig");
        add(IMPORTANT, "Berth knows only the standard syntax of variables", "variableSyntax");
    }

    private UnusedKeys() {}

    private static void add(
            final Map<String, String> reasons, final String reason, final String keys) {
        for (final String key : keys.split(" ")) {
            reasons.put(key, reason);
        }
    }

    static boolean isHarmless(final String key) {
        return HARMLESS.containsKey(key);
    }

    /** Returns whether an unknown key may be a protection, perhaps a misspelt one. */
    static boolean mayProtect(final String key) {
        return PROTECTION.matcher(key).find();
    }

    static void report(final Section section, final String key) {
        if (key.equals("disableLogs") && Nodes.isOn(section.get(key))) {
            section.refuse(key, "workers keep the logs of every function");
        } else if (key.startsWith("iam") && Denials.occurIn(section.get(key))) {
            section.refuse(key, Denials.REASON);
        } else if (HARMLESS.containsKey(key)) {
            section.note(key, HARMLESS.get(key));
        } else if (key.matches("apiKeys|apiKeySourceType|usagePlan")) {
            section.omit(key, "Berth has no API keys, so routes with 'private: true' are closed");
        } else if (IMPORTANT.containsKey(key)) {
            section.refuse(key, IMPORTANT.get(key));
        } else {
            section.refuseUnknown(key, HARMLESS.keySet());
        }
    }
}
