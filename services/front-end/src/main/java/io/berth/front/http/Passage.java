package io.berth.front.http;

import io.netty.handler.codec.http.HttpContent;

/** The server's side of an {@link Exchange} that is passed through. Runs on the exchange's loop. */
public interface Passage {
    /** Takes a part of the request's body, which it must release. */
    void onRequestPart(HttpContent part);

    /** All of the request that has arrived so far was passed on. */
    void onRequestPause();

    /** The head of the response is accepted, so its body may be written. */
    void onResponseBegun();

    /** The caller has read enough of the response for more to be written. */
    void onCallerWritable();

    /** Nobody will read the response. */
    void onCallerLeft();
}
