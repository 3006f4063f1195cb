package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.Response;

/** The AWS service whose rules apply to a function's response, and to its failures. */
public enum Integration {
    FUNCTION_URL("the function URL", 502, "Internal Server Error"),
    REST_API("the route", 502, "{\"message\":\"Internal server error\"}"),
    HTTP_API("the route", 500, "{\"message\":\"Internal Server Error\"}");

    /** What a line in the function's log calls it. */
    final String subject;

    final int failureStatus;
    private final String failureBody;

    Integration(final String subject, final int failureStatus, final String failureBody) {
        this.subject = subject;
        this.failureStatus = failureStatus;
        this.failureBody = failureBody;
    }

    /** Returns a response that, like AWS's, reveals nothing about the error. */
    public Response failed() {
        return Response.of(failureStatus, Response.JSON, failureBody.getBytes(UTF_8));
    }
}
