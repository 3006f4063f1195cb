package io.berth.front.openai;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.json.Json;
import io.berth.wire.ServerLimits;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The parts of OpenAI's API that a front end serves itself: the list of models, and errors. */
public final class OpenAiApi {
    /** The longest body that is read for its model. Images make it longer than an event may be. */
    private static final int MAX_BODY = 32 << 20;

    private static final String MODELS = "/v1/models";
    private static final String MULTIPART = "multipart/";
    private static final int MAX_QUOTED = 100;

    private OpenAiApi() {}

    /**
     * What a request asks for.
     *
     * @param model null if it names none.
     * @param fields null unless its body is JSON.
     */
    public record Asked(String model, RequestFields fields) {}

    /**
     * Returns the response to a request for the list of models or for one of them, or else null.
     */
    public static Response describe(
            final Request request, final String path, final List<String> models) {
        if (models.isEmpty() || !path.startsWith(MODELS) || !request.method().equals("GET")) {
            return null;
        }
        final String rest = path.substring(MODELS.length());
        if (rest.isEmpty() || rest.equals("/")) {
            final ObjectNode list = Json.object().put("object", "list");
            list.putArray("data").addAll(models.stream().map(OpenAiApi::jsonOf).toList());
            return Response.json(200, list);
        }
        if (!rest.startsWith("/")) {
            return null;
        }
        final String model = decoded(rest.substring(1));
        if (!models.contains(model)) {
            throw unknownModel(model, models);
        }
        return Response.json(200, jsonOf(model));
    }

    private static String decoded(final String segment) {
        try {
            return QueryStringDecoder.decodeComponent(segment.replace("+", "%2B"));
        } catch (final IllegalArgumentException notEncoded) {
            return segment;
        }
    }

    private static ObjectNode jsonOf(final String model) {
        return Json.object()
                .put("id", model)
                .put("object", "model")
                .put("created", 0)
                .put("owned_by", "berth");
    }

    /** Reads as much of the body as it takes. Call this on the request's event loop. */
    public static CompletableFuture<Asked> read(final Request request, final List<String> models) {
        final boolean isForm =
                request.headers()
                        .get(HttpHeaderNames.CONTENT_TYPE, "")
                        .regionMatches(true, 0, MULTIPART, 0, MULTIPART.length());
        final String early = isForm ? RequestFields.modelOfForm(request.body()) : null;
        if (isForm && (early != null || models.size() < 2)) {
            return CompletableFuture.completedFuture(new Asked(early, null));
        }
        return request.exchange()
                .readWholeBody(MAX_BODY)
                .thenApply(whole -> askedIn(request.body(), isForm));
    }

    private static Asked askedIn(final byte[] body, final boolean isForm) {
        final RequestFields fields = isForm ? null : RequestFields.of(body);
        return new Asked(isForm ? RequestFields.modelOfForm(body) : fields.model(), fields);
    }

    /** Returns the model that the request's server needs, or throws if the pool lacks it. */
    public static String modelFor(
            final Request request, final Asked asked, final List<String> models) {
        if (models.isEmpty()) {
            return "";
        }
        if (asked.model() != null && !asked.model().isEmpty()) {
            if (!models.contains(asked.model())) {
                throw unknownModel(asked.model(), models);
            }
            return asked.model();
        }
        if (models.size() > 1 && request.body().length > 0) {
            throw refusal(
                    400,
                    "missing_required_parameter",
                    "model",
                    "The body must be JSON or a form with a model, which is one of: "
                            + String.join(", ", models));
        }
        return request.body().length > 0 ? models.get(0) : ServerLimits.ANY_MODEL;
    }

    public static LambdaError unknownModel(final String model, final List<String> models) {
        return refusal(
                404,
                "model_not_found",
                "model",
                "The model '"
                        + model.substring(0, Math.min(model.length(), MAX_QUOTED))
                        + "' does not exist. The models are: "
                        + String.join(", ", models));
    }

    private static LambdaError refusal(
            final int status, final String code, final String parameter, final String message) {
        return new LambdaError(status, code, message)
                .sentAs(errorOf(status, code, parameter, message));
    }

    /** Returns one of Berth's own errors in the form from which the SDKs take its code. */
    public static Response translate(final Response error) {
        final ObjectNode body = Json.objectOf(error.body());
        if (body.has("error")) {
            return error;
        }
        final String message = body.path("message").asText(body.path("Message").asText());
        final Response response = errorOf(error.status(), codeOf(error.status()), null, message);
        response.headers().setAll(error.headers());
        return response;
    }

    private static String codeOf(final int status) {
        return switch (status) {
            case 401 -> "invalid_api_key";
            case 403 -> "permission_denied";
            case 408, 504 -> "timeout";
            case 413 -> "request_too_large";
            case 429 -> "rate_limit_exceeded";
            case 502 -> "bad_gateway";
            case 503 -> "service_unavailable";
            default -> status < 500 ? "invalid_request" : "internal_error";
        };
    }

    private static Response errorOf(
            final int status, final String code, final String parameter, final String message) {
        final ObjectNode body = Json.object();
        final String type = status == 429 ? "rate_limit_error" : "invalid_request_error";
        body.putObject("error")
                .put("message", message)
                .put("type", status >= 500 ? "server_error" : type)
                .put("param", parameter)
                .put("code", code);
        return Response.json(status, body);
    }
}
