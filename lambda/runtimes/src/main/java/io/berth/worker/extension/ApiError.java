package io.berth.worker.extension;

/** The response to a request that is not served, with Lambda's HTTP status and error type. */
public final class ApiError extends Exception {
    private final int status;
    private final String type;

    ApiError(final int status, final String type, final String message) {
        super(message, null, false, false);
        this.status = status;
        this.type = type;
    }

    static ApiError forbidden(final String type, final String message) {
        return new ApiError(403, type, message);
    }

    public int status() {
        return status;
    }

    public String type() {
        return type;
    }
}
