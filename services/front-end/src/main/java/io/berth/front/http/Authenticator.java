package io.berth.front.http;

/** Authenticates requests, and rejects them by throwing {@link LambdaError}. Thread-safe. */
public interface Authenticator {
    /**
     * Checks a request's headers before any memory is spent on its body.
     *
     * @return the tenant that the request claims, or {@link TenantShares#NO_TENANT}. The claim only
     *     selects whose shares are charged, since a signature can't be verified without the body.
     */
    String admit(Request request);

    /** Authenticates a complete request and returns its caller. */
    Caller identify(Request request);
}
