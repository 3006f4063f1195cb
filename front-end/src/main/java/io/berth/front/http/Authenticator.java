package io.berth.front.http;

/** Decides who is let in. It refuses with a {@link LambdaError}. Asked from any thread. */
public interface Authenticator {
    /**
     * Looks at the head of every request, before memory is spent on its body.
     *
     * @return the tenant that the request claims to be of, or {@link Shares#NO_TENANT}. The claim
     *     only chooses the shares that the request uses: a signature can't be checked without the
     *     body.
     */
    String admit(Request request);

    /** Says whose a whole request is. */
    Caller identify(Request request);
}
