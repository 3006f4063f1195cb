package io.berth.front.logs;

import io.berth.front.http.LambdaError;
import io.berth.front.http.Response;
import io.berth.json.Json;

/** The errors of CloudWatch Logs, whose SDKs know other types and another format than Lambda's. */
final class LogsErrors {
    private static final String ELSEWHERE =
            " To reach another CloudWatch Logs, set AWS_ENDPOINT_URL_CLOUDWATCH_LOGS to its URL.";

    private LogsErrors() {}

    /**
     * Returns the error for a group that no function can have, which is meant for the real service.
     */
    static LambdaError foreignGroup() {
        return new LambdaError(
                400,
                "EndpointNotConfigured",
                "This request reached Berth, which has only the log groups "
                        + LogGroup.PREFIX
                        + "FUNCTION."
                        + ELSEWHERE);
    }

    /** Returns an error that SDKs retry. */
    static LambdaError unavailable(final String message) {
        return new LambdaError(503, "ServiceUnavailableException", message);
    }

    static Response response(final LambdaError error) {
        final String message = error.getMessage();
        return switch (error.type()) {
            case "InvalidParameterValueException", "ValidationException" ->
                    response(400, "InvalidParameterException", message);
            case "InvalidRequestContentException" ->
                    response(400, "SerializationException", message);
            case "ResourceNotFoundException" -> response(400, error.type(), message);
            case "TooManyRequestsException" -> response(400, "ThrottlingException", message);
            case "ServiceException" -> response(503, "ServiceUnavailableException", message);
            case "UnrecognizedClientException" ->
                    response(error.status(), error.type(), message + ELSEWHERE);
            default -> response(error.status(), error.type(), message);
        };
    }

    private static Response response(final int status, final String type, final String message) {
        return Response.of(
                        status,
                        LogsRoutes.CONTENT_TYPE,
                        Json.bytes(Json.object().put("__type", type).put("message", message)))
                .header("x-amzn-ErrorType", type);
    }
}
