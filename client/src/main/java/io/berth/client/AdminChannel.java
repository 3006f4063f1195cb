package io.berth.client;

import org.agrona.MutableDirectBuffer;

/** Carries one admin request at a time. */
interface AdminChannel extends AutoCloseable {
    /** Fills in the request's correlation id, and returns the response with that template id. */
    Object ask(
            String what, MutableDirectBuffer question, int length, long timeoutNs, int templateId);

    /** Returns how often the last request was sent. Above 1, the response may be to a retry. */
    int copiesSent();

    /** Sets the access key on whose behalf later requests are made; empty for none. */
    void onBehalfOf(String accessKeyId);

    void keepAlive();

    @Override
    void close();
}
