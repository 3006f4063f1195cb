package io.berth.front.sts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.Arn;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.misdirected.ErrorFormat;
import io.berth.front.misdirected.OtherService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Serves {@code GetCallerIdentity}, with which tools check their key and learn the account for
 * ARNs. The action is in the body, so these routes take every request that is signed for STS.
 */
public final class StsRoutes {
    private static final String SERVICE = "sts";
    private static final OtherService OTHER_ACTIONS = new OtherService(SERVICE, ErrorFormat.QUERY);
    private static final Pattern ACTION = Pattern.compile("(?:^|&)Action=GetCallerIdentity(?:&|$)");
    private static final String RESULT =
            """
            <GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
              <GetCallerIdentityResult>
                <Arn>arn:aws:iam::%1$s:user/%2$s</Arn>
                <UserId>%3$s</UserId>
                <Account>%1$s</Account>
              </GetCallerIdentityResult>
              <ResponseMetadata><RequestId>%4$s</RequestId></ResponseMetadata>
            </GetCallerIdentityResponse>
            """;

    private StsRoutes() {}

    /** Adds the routes, which must come before any other route for {@code /}. */
    public static void addTo(final Routes routes) {
        for (final String method : List.of("GET", "POST")) {
            // Open, because the refusal of other actions needs no key that Berth knows.
            routes.add(method, "/", request -> CompletableFuture.completedFuture(handle(request)))
                    .forTarget(request -> OtherService.signedFor(request).equals(SERVICE))
                    .signedFor(SERVICE)
                    .open()
                    .allowsInvokeOnlyKeys()
                    .errorsAs(StsRoutes::responseTo);
        }
    }

    private static Response handle(final Request request) {
        if (!ACTION.matcher(request.rawQuery()).find()
                && !ACTION.matcher(new String(request.body(), UTF_8)).find()) {
            return error(400, OtherService.CODE, OTHER_ACTIONS.message(), request.id());
        }
        final Caller caller = request.caller();
        final String result =
                RESULT.formatted(
                        Arn.ACCOUNT,
                        ErrorFormat.escaped(caller.tenant()),
                        ErrorFormat.escaped(caller.accessKeyId()),
                        request.id());
        return Response.of(200, ErrorFormat.QUERY.contentType, result.getBytes(UTF_8));
    }

    /** Translates an error to the code that STS has for the same cause. */
    private static Response responseTo(final LambdaError error) {
        final String code =
                switch (error.type()) {
                    case "UnrecognizedClientException" -> "InvalidClientTokenId";
                    case "InvalidSignatureException" -> "SignatureDoesNotMatch";
                    case "TooManyRequestsException" -> "Throttling";
                    case "ServiceException" -> "InternalFailure";
                    default -> error.type().replaceFirst("Exception$", "");
                };
        final String remedy =
                code.equals("InvalidClientTokenId")
                        ? " To reach another STS, set AWS_ENDPOINT_URL_STS to its URL."
                        : "";
        return error(error.status(), code, error.getMessage() + remedy, "");
    }

    private static Response error(
            final int status, final String code, final String message, final String requestId) {
        return Response.of(
                        status,
                        ErrorFormat.QUERY.contentType,
                        ErrorFormat.QUERY.body(code, message, requestId))
                .header("x-amzn-ErrorType", code);
    }
}
