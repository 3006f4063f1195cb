package io.berth.front.misdirected;

import io.berth.aws.AwsServices;
import io.berth.front.http.Endpoint;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Misdirections;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The AWS service that a request is meant for, if Berth does not serve it. Such requests arrive
 * because SDKs send everything to {@code AWS_ENDPOINT_URL}. They get an error that their SDK can
 * read and does not retry. A 404 would be taken for a missing object.
 *
 * @param name the name in the request's signature, or empty if it is unknown.
 */
public record OtherService(String name, ErrorFormat format) {
    public static final Misdirections REQUESTS =
            new Misdirections() {
                @Override
                public LambdaError refusalOf(final Request head) {
                    final OtherService other = of(head);
                    return other == null ? null : other.refusal(head);
                }

                // A function URL that does not exist may be a bucket named "url", and a host that
                // does not exist may be a bucket with a dot in its name.
                @Override
                public LambdaError refusalOfMissing(final Request head) {
                    return signedFor(head).equals(S3.name) ? S3.refusal(head) : null;
                }
            };

    private static final OtherService S3 = new OtherService("s3", ErrorFormat.S3);

    /** The error code of every refusal. */
    public static final String CODE = "EndpointNotConfigured";

    private static final String SMITHY = "smithy-protocol";

    /** What Berth serves of the services that it serves in part. */
    private static final Map<String, String> OPERATIONS =
            Map.of(
                    "logs",
                    "FilterLogEvents, GetLogEvents, DescribeLogGroups and DescribeLogStreams",
                    "sts",
                    "GetCallerIdentity");

    /** The services through which SAM, CDK and the Serverless Framework deploy. */
    private static final Set<String> FOR_TEMPLATES = Set.of("cloudformation", "s3");

    /** The end of a credential scope, in a header or percent-encoded in a presigned URL. */
    private static final Pattern SCOPE =
            Pattern.compile("(?i)(?:/|%2F)([\\w-]{1,64})(?:/|%2F)aws4_request");

    /** All paths of Lambda's API start with a date. */
    private static final Pattern DATED = Pattern.compile("/\\d{4}-\\d\\d-\\d\\d/");

    private static final Pattern ACTION = Pattern.compile("(?:^|&)Action=[A-Z]");
    private static final Pattern SIGNED_WITH_VERSION_2 = Pattern.compile("(?:^|&)AWSAccessKeyId=");
    private static final Pattern SDK = Pattern.compile("(?i)botocore/|aws-sdk-|aws-cli/");
    private static final Set<String> LIKE_S3 =
            Set.of("s3", "s3express", "s3-outposts", "s3-object-lambda");
    private static final Set<String> REST_XML = Set.of("route53", "cloudfront");

    /** The services that take unsigned requests, by the start of {@code X-Amz-Target}. */
    private static final Map<String, String> UNSIGNED_TARGETS =
            Map.of(
                    "AWSCognitoIdentityProviderService", "cognito-idp",
                    "AWSCognitoIdentityService", "cognito-identity");

    /** Returns the service that a request is meant for, or null if it may be meant for Berth. */
    private static OtherService of(final Request request) {
        final boolean isDated = DATED.matcher(request.rawPath()).lookingAt();
        final boolean isServed = request.route().isKnown();
        if (isDated && isServed || request.route().hasTarget()) {
            return null;
        }
        final String signed = signedFor(request);
        if (signed.equals(Endpoint.LAMBDA)
                || signed.equals(request.route().service())
                || signed.isEmpty() && isDated) {
            return null;
        }
        final OtherService service = recognise(request, signed);
        if (!request.route().service().equals(Endpoint.LAMBDA)) {
            // Scheduler shares its paths with other services, such as Glue DataBrew.
            return service;
        }
        // Only S3 has paths that its users choose, such as that of a bucket named "metrics".
        return service == null
                        || isServed
                                && !request.rawPath().equals("/")
                                && service.format != ErrorFormat.S3
                ? null
                : service;
    }

    /** Returns the service that a request's signature names, unverified, or an empty text. */
    public static String signedFor(final Request request) {
        final Matcher scope =
                SCOPE.matcher(header(request, HttpHeaderNames.AUTHORIZATION) + request.rawQuery());
        return scope.find() ? scope.group(1).toLowerCase(Locale.ROOT) : "";
    }

    private static OtherService recognise(final Request request, final String signed) {
        if (LIKE_S3.contains(signed)) {
            return new OtherService(signed, ErrorFormat.S3);
        }
        final String type = header(request, HttpHeaderNames.CONTENT_TYPE).toLowerCase(Locale.ROOT);
        final String target = request.header(Endpoint.TARGET);
        if (header(request, SMITHY).equals("rpc-v2-cbor")) {
            return new OtherService(signed, ErrorFormat.RPC_V2_CBOR);
        }
        if (target != null) {
            return new OtherService(
                    signed.isEmpty()
                            ? UNSIGNED_TARGETS.getOrDefault(target.split("\\.", 2)[0], "")
                            : signed,
                    formatOfTarget(type));
        }
        final boolean isForm =
                request.method().equals("POST")
                        && type.startsWith("application/x-www-form-urlencoded");
        final boolean hasAction = ACTION.matcher(request.rawQuery()).find();
        if (signed.isEmpty()) {
            return unsigned(request, type, isForm, hasAction);
        }
        if (signed.equals("ec2")) {
            return new OtherService(signed, ErrorFormat.EC2);
        }
        return new OtherService(
                signed,
                isForm || hasAction || REST_XML.contains(signed)
                        ? ErrorFormat.QUERY
                        : ErrorFormat.REST_JSON);
    }

    private static ErrorFormat formatOfTarget(final String type) {
        if (type.startsWith(ErrorFormat.CBOR_1_1.contentType)) {
            return ErrorFormat.CBOR_1_1;
        }
        return type.startsWith(ErrorFormat.JSON_1_0.contentType)
                ? ErrorFormat.JSON_1_0
                : ErrorFormat.JSON_1_1;
    }

    /** Recognises a request that names no service: it is anonymous, or has an older signature. */
    private static OtherService unsigned(
            final Request request,
            final String type,
            final boolean isForm,
            final boolean hasAction) {
        final boolean isOfSdk =
                request.header(Request.SDK_INVOCATION_ID) != null
                        || SDK.matcher(header(request, HttpHeaderNames.USER_AGENT)).find();
        if (hasAction || isForm && isOfSdk) {
            return new OtherService("", ErrorFormat.QUERY);
        }
        final String authorization = header(request, HttpHeaderNames.AUTHORIZATION);
        final boolean isPost = request.method().equals("POST");
        if (isOfSdk && (authorization.startsWith("Bearer ") || isPost && type.contains("json"))) {
            return new OtherService("", ErrorFormat.REST_JSON);
        }
        // A presigned POST has its signature in the body, and a browser may send it.
        return isOfSdk
                        || authorization.startsWith("AWS ")
                        || SIGNED_WITH_VERSION_2.matcher(request.rawQuery()).find()
                        || isPost && type.startsWith("multipart/form-data")
                ? S3
                : null;
    }

    private static String header(final Request request, final CharSequence name) {
        return request.headers().get(name, "");
    }

    /** Returns the cause and the remedy, in ASCII that needs no escaping in a header. */
    public String message() {
        final List<String> ids = AwsServices.idsOf(name);
        final String variable =
                ids.isEmpty()
                        ? "AWS_ENDPOINT_URL_{SERVICE_ID}"
                        : ids.stream()
                                .map(AwsServices::variableOf)
                                .collect(
                                        Collectors.joining(
                                                " or ",
                                                "",
                                                ids.size() > 1
                                                        ? " (whichever matches your client)"
                                                        : ""));
        final boolean isForTemplates = FOR_TEMPLATES.contains(name);
        return ("This request for %s reached Berth, which serves only %s.%s Set %s to the URL of"
                        + " that service%s. An operator can do that for all functions with"
                        + " berth.worker.service.endpoints, or send their requests to AWS with"
                        + " berth.worker.endpoint.scope=lambda.")
                .formatted(
                        name.isEmpty() ? "another AWS service" : name,
                        OPERATIONS.getOrDefault(name, "Lambda"),
                        isForTemplates
                                ? " To deploy a SAM, CloudFormation or Serverless Framework template, run 'berth deploy'."
                                : "",
                        variable,
                        isForTemplates ? " for any other use" : "");
    }

    private LambdaError refusal(final Request request) {
        final String message = message();
        final Response response =
                Response.of(400, format.contentType, format.body(CODE, message, request.id()))
                        .header("x-amzn-ErrorType", CODE);
        if (format == ErrorFormat.S3) {
            // S3 reports errors in these headers too, since a response to HEAD has no body.
            response.header("x-amz-error-code", CODE)
                    .header("x-amz-error-message", message)
                    .header("x-amz-request-id", request.id());
        } else if (format == ErrorFormat.RPC_V2_CBOR) {
            response.header(SMITHY, request.header(SMITHY));
        }
        if (request.header("x-amzn-query-mode") != null) {
            response.header("x-amzn-query-error", CODE + ";Sender");
        }
        return new LambdaError(400, CODE, message).sentAs(response);
    }
}
