package io.berth.templates.cloudformation;

import io.berth.templates.document.Denials;
import io.berth.templates.document.UnknownKeys;
import io.berth.text.Spelling;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Says why a type of resource or a property has no effect, and whether that matters. */
final class Reasons {
    /** See {@link Omission}. */
    record Reason(String text, boolean matters, boolean stops) {}

    /** A property that stops a deployment if its value, as JSON, contains a match. */
    private record Guard(Pattern value, String text) {}

    private static final Map<String, Reason> TYPES = new HashMap<>();
    private static final Map<String, Reason> PROPERTIES = new HashMap<>();

    private static final Map<String, Guard> GUARDS = new HashMap<>();

    private static final List<String> DEPLOYED_TYPES =
            Stream.of(
                            """
                            Serverless::Function Serverless::Api Serverless::HttpApi
                            Serverless::LayerVersion Lambda::Function Lambda::LayerVersion
                            Lambda::Alias Lambda::Version Lambda::Url Lambda::EventInvokeConfig
                            Lambda::EventSourceMapping Events::Rule Scheduler::Schedule SQS::Queue
                            ApiGateway::RestApi ApiGateway::Resource ApiGateway::Method
                            ApiGateway::Authorizer ApiGateway::Stage ApiGatewayV2::Api
                            ApiGatewayV2::Route ApiGatewayV2::Integration ApiGatewayV2::Authorizer
                            ApiGatewayV2::Stage"""
                                    .split("\\s+"))
                    .map(name -> "AWS::" + name)
                    .toList();

    private static final String NOT_CREATED = "Berth does not create this type of resource: ";
    private static final String ELSEWHERE =
            NOT_CREATED
                    + "create it on %s-compatible server, and add %s=URL to berth.worker.service.endpoints";
    private static final String NO_IAM = "Berth has no IAM, and needs no roles or permissions";
    private static final String LOGS = "Berth keeps logs and metrics without it";
    private static final String DESCRIBES = "it only describes or names something";
    private static final String AT_ONCE = "a deployment takes effect at once";
    private static final String NETWORK = "functions use the network of their worker";
    private static final String NO_ROUTE = "no deployed route uses it";
    private static final String NO_KEYS = "Berth has no API keys or usage plans";
    private static final String UNCHECKED =
            "Berth does not validate requests, so the function gets invalid ones too";
    private static final String NO_MAPPING = "Berth passes requests and responses on unchanged";
    private static final String BROKER_ENCRYPTS =
            "the broker's own settings decide about encryption";
    private static final String NO_VALIDATION =
            "Berth does not validate or transform requests and responses";

    static {
        put(
                TYPES,
                NO_IAM,
                false,
                """
                IAM Lambda::Permission Lambda::LayerVersionPermission Serverless::Connector
                SQS::QueuePolicy SNS::TopicPolicy S3::BucketPolicy ApiGateway::Account""");
        put(
                TYPES,
                LOGS,
                false,
                "Logs::LogGroup Logs::LogStream Custom::LogRetention ApplicationInsights");
        put(
                TYPES,
                DESCRIBES,
                false,
                """
                CDK ResourceGroups ApiGateway::DocumentationPart ApiGateway::DocumentationVersion
                ApiGateway::Model ApiGatewayV2::Model""");
        put(TYPES, AT_ONCE, false, "ApiGateway::Deployment ApiGatewayV2::Deployment CodeDeploy");
        put(
                TYPES,
                NO_ROUTE,
                false,
                """
                ApiGateway::Resource ApiGateway::Authorizer ApiGateway::Stage ApiGateway::DomainName
                ApiGatewayV2::Integration ApiGatewayV2::Authorizer ApiGatewayV2::Stage
                ApiGatewayV2::DomainName""");
        put(
                TYPES,
                NO_KEYS,
                true,
                "ApiGateway::ApiKey ApiGateway::UsagePlan ApiGateway::UsagePlanKey");
        put(
                TYPES,
                NO_VALIDATION,
                true,
                """
                ApiGateway::RequestValidator ApiGateway::GatewayResponse
                ApiGatewayV2::IntegrationResponse ApiGatewayV2::RouteResponse""");
        put(
                TYPES,
                NETWORK,
                false,
                "EC2::SecurityGroup EC2::SecurityGroupIngress EC2::SecurityGroupEgress");
        put(
                TYPES,
                "a group of schedules exists without being created",
                false,
                "Scheduler::ScheduleGroup");
        put(
                TYPES,
                "Berth publishes a version for each alias that needs one, and other references to it mean $LATEST",
                false,
                "Lambda::Version");
        put(
                TYPES,
                ELSEWHERE.formatted("a DynamoDB", "dynamodb"),
                true,
                "DynamoDB::Table DynamoDB::GlobalTable Serverless::SimpleTable");
        put(TYPES, ELSEWHERE.formatted("an S3", "s3"), true, "S3::Bucket");
        put(
                TYPES,
                "Berth does not read nested stacks: deploy its template as an application of its own",
                true,
                "CloudFormation::Stack Serverless::Application");
        put(
                TYPES,
                "Berth does not run custom resources: do their work by hand",
                true,
                "Custom CloudFormation::CustomResource");

        put(
                PROPERTIES,
                NO_IAM,
                false,
                """
                Role RoleArn RolePath Policies PermissionsBoundary AssumeRolePolicyDocument
                RedriveAllowPolicy Connectors Credentials CredentialsArn credentials InvokeRole FunctionInvokeRole
                AuthorizerCredentials AuthorizerCredentialsArn authorizerCredentials
                DisableFunctionDefaultPermissions EnableFunctionDefaultPermissions""");
        put(
                PROPERTIES,
                DESCRIBES,
                false,
                """
                Name Description Tags PropagateTags Id OperationName Version VersionDescription
                LicenseInfo CompatibleArchitectures OpenApiVersion AuthType DocumentationVersion
                Models MethodResponses AliasDescription""");
        put(
                PROPERTIES,
                LOGS,
                false,
                "LogGroup AccessLogSetting AccessLogSettings MetricsConfig LoggingConfig");
        put(
                PROPERTIES,
                "the cluster's own settings decide about tracing",
                false,
                "Tracing TracingConfig TracingEnabled");
        put(
                PROPERTIES,
                AT_ONCE,
                false,
                """
                DeploymentPreference AlwaysDeploy AutoDeploy DeploymentId AutoPublishCodeSha256
                AutoPublishAliasAllProperties UpdatePolicy CreationPolicy FailOnWarnings Mode
                MergeDefinitions DisableSchemaValidation PublishLambdaVersion""");
        put(
                PROPERTIES,
                "Berth removes what the template no longer has",
                false,
                "DeletionPolicy UpdateReplacePolicy");
        put(PROPERTIES, NETWORK, false, "VpcConfig IpAddressType");
        put(
                PROPERTIES,
                "the function runs on any worker that has its runtime",
                false,
                "Architectures RuntimeManagementConfig");
        put(
                PROPERTIES,
                "it only tunes AWS's own service",
                false,
                """
                SnapStart ProvisionedPollerConfig MinimumCompressionSize CacheClusterEnabled
                CacheClusterSize CacheKeyParameters CacheNamespace cacheKeyParameters cacheNamespace
                EndpointConfiguration EndpointAccessMode""");
        put(
                PROPERTIES,
                "it has no effect on a proxy integration",
                false,
                "PassthroughBehavior passthroughBehavior ContentHandling contentHandling ConnectionType connectionType");
        put(
                PROPERTIES,
                "the function's own timeout applies",
                false,
                "TimeoutInMillis timeoutInMillis");
        put(
                PROPERTIES,
                "Berth does not cache or throttle routes, but a function's reserved concurrency limits them",
                false,
                "MethodSettings RouteSettings DefaultRouteSettings");
        put(
                PROPERTIES,
                "an operator sets up DNS and certificates for custom hosts",
                false,
                """
                CertificateArn RegionalCertificateArn OwnershipVerificationCertificateArn Route53
                SecurityPolicy DomainNameConfigurations NormalizeBasePath""");
        put(
                PROPERTIES,
                "the schedule fires at the start of its window",
                false,
                "FlexibleTimeWindow");
        put(PROPERTIES, "retries follow the function's EventInvokeConfig", false, "RetryPolicy");
        put(
                PROPERTIES,
                "Berth logs in with the secrets of its broker",
                false,
                "SourceAccessConfigurations");
        put(
                PROPERTIES,
                NO_KEYS,
                true,
                """
                UsagePlan ApiKeySourceType ApiKeySelectionExpression
                AddApiKeyRequiredToCorsPreflight x-amazon-apigateway-api-key-source""");

        put(
                PROPERTIES,
                NO_VALIDATION,
                true,
                """
                RequestModel RequestModels RequestParameters requestParameters RequestTemplates requestTemplates ResponseTemplates IntegrationResponses GatewayResponses
                x-amazon-apigateway-request-validators
                x-amazon-apigateway-gateway-responses""");

        put(PROPERTIES, BROKER_ENCRYPTS, true, "KmsDataKeyReusePeriodSeconds SqsManagedSseEnabled");

        guard(Denials.PATTERN.pattern(), Denials.REASON, "Policies");
        guard("", "functions cannot mount EFS", "FileSystemConfigs");
        guard("", "a site has one stage, which gets all requests", "CanarySetting");
        guard(
                "",
                "Berth does not encrypt settings with KMS",
                "KmsKeyArn KMSKeyArn SourceKMSKeyArn");
        guard("", BROKER_ENCRYPTS, "KmsMasterKeyId");
        guard("^(?!\"?false)", BROKER_ENCRYPTS, "SqsManagedSseEnabled");
        guard("", UNCHECKED, "RequestValidatorId x-amazon-apigateway-request-validator");
        guard("\"Validate\\w+\":(?!\"?false)", UNCHECKED, "RequestModel");
        guard("", NO_MAPPING, "ResponseParameters responseParameters");
        guard(
                "\"(?:integration\\.request\\.header|append:|overwrite:|remove:)",
                NO_MAPPING,
                "RequestParameters requestParameters");
        guard(
                "Throttling",
                "Berth does not throttle routes: limit their functions with ReservedConcurrentExecutions",
                "MethodSettings RouteSettings DefaultRouteSettings");
        guard(
                "^(?!\"Delete\")",
                "Berth retains only functions, versions, layers and queues",
                "DeletionPolicy UpdateReplacePolicy");
        guard(
                "CodeDeployLambdaAliasUpdate",
                "Berth does not use CodeDeploy, so all traffic moves at once, without hooks or alarms",
                "UpdatePolicy");
    }

    private Reasons() {}

    private static void put(
            final Map<String, Reason> table,
            final String text,
            final boolean matters,
            final String keys) {
        for (final String key : keys.split("\\s+")) {
            table.put(key, new Reason(text, matters, false));
        }
    }

    /** A value that does not match needs an ordinary reason too. */
    private static void guard(final String value, final String text, final String keys) {
        for (final String key : keys.split(" ")) {
            GUARDS.put(key, new Guard(Pattern.compile(value), text));
            PROPERTIES.putIfAbsent(key, new Reason(text, true, true));
        }
    }

    static Reason ofType(final String type) {
        final String name = type.replaceFirst("^AWS::", "");
        final Reason known = TYPES.getOrDefault(name, TYPES.get(name.split("::", 2)[0]));
        if (known != null) {
            return known;
        }
        return new Reason(
                NOT_CREATED
                        + Spelling.nearest(type, DEPLOYED_TYPES, 2)
                                .filter(near -> !near.equals(type))
                                .map(near -> "check its spelling, which resembles " + near)
                                .orElse("provide it elsewhere"),
                true,
                false);
    }

    /**
     * An unknown key stops a deployment, since it could mean anything.
     *
     * @param asked the keys that readers have looked for beside this one.
     */
    static Reason ofProperty(
            final Property property, final Set<String> asked, final UnknownKeys unknownKeys) {
        final String key = property.key();
        final Guard guard = GUARDS.get(key);
        if (guard != null && guard.value().matcher(property.json()).find()) {
            return new Reason(guard.text(), true, true);
        }
        return knows(key)
                ? PROPERTIES.get(key)
                : new Reason(unknownKeys.explain(key, asked, PROPERTIES.keySet()), true, true);
    }

    static boolean knows(final String property) {
        return PROPERTIES.containsKey(property);
    }
}
