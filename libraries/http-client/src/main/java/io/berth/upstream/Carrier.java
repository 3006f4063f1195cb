package io.berth.upstream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;

/**
 * What carries HTTP messages to a peer: a socket, or a stream of HTTP/2. The methods do what those
 * of a {@link Channel} do. Runs on the event loop, except for {@link #isActive}.
 */
public interface Carrier {
    /** Returns the carrier whose messages pass through the socket's pipeline. */
    static Carrier of(final Channel socket) {
        return new SocketCarrier(socket);
    }

    boolean isActive();

    boolean isWritable();

    boolean isReading();

    /** Stops or resumes reading. What the peer has already sent may still be passed on. */
    void setReading(boolean isReading);

    /** Queues and releases a part of a message. A failure reaches the receiver of the reads. */
    void write(Object part);

    ChannelFuture writeAndFlush(Object part);

    void flush();

    void close();
}
