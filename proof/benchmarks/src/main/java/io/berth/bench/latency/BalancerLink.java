package io.berth.bench.latency;

import io.berth.client.transport.MessageOffer;
import org.agrona.DirectBuffer;

/** A session with a balancer under test, over any transport. Not thread-safe. */
public interface BalancerLink extends MessageOffer, AutoCloseable {
    /** Receives messages from the balancer. */
    @FunctionalInterface
    interface MessageListener {
        /** Handles a message, whose bytes are valid only during this call. Must not throw. */
        void onMessage(DirectBuffer buffer, int offset, int length);
    }

    /** Sends and receives pending messages, and returns a work count. */
    int poll(MessageListener listener);

    @Override
    void close();
}
