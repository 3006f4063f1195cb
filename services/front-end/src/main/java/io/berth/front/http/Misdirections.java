package io.berth.front.http;

/** Recognises the requests that are meant for another service. It must not block. */
public interface Misdirections {
    /** Returns the refusal of such a request, or null. It is not asked about invocations. */
    LambdaError refusalOf(Request head);

    /** Likewise, for an invocation whose function URL or host does not exist. */
    LambdaError refusalOfMissing(Request head);
}
