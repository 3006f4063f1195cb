package io.berth.client.transport;

import org.agrona.DirectBuffer;

/** Sends encoded messages to the cluster. */
@FunctionalInterface
public interface MessageOffer {
    /** Offers one message. Returns false only if it was certainly not sent. */
    boolean offer(DirectBuffer buffer, int offset, int length);
}
