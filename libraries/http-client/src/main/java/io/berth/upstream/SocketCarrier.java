package io.berth.upstream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;

/** A socket whose pipeline has the codecs of HTTP/1.1. */
record SocketCarrier(Channel socket) implements Carrier {
    @Override
    public boolean isActive() {
        return socket.isActive();
    }

    @Override
    public boolean isWritable() {
        return socket.isWritable();
    }

    @Override
    public boolean isReading() {
        return socket.config().isAutoRead();
    }

    @Override
    public void setReading(final boolean isReading) {
        socket.config().setAutoRead(isReading);
    }

    @Override
    public void write(final Object part) {
        socket.write(part, socket.voidPromise());
    }

    @Override
    public ChannelFuture writeAndFlush(final Object part) {
        return socket.writeAndFlush(part);
    }

    @Override
    public void flush() {
        socket.flush();
    }

    @Override
    public void close() {
        socket.close();
    }
}
