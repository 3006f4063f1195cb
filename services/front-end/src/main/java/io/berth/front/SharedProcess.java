package io.berth.front;

import io.berth.client.transport.LocalWorker;
import io.netty.channel.EventLoopGroup;

/**
 * What a front end uses of the worker whose process it shares.
 *
 * @param loops the event loops for HTTP, which outlive the front end.
 */
public record SharedProcess(EventLoopGroup loops, LocalWorker worker) {
    /** The front end has its process to itself. */
    public static final SharedProcess NONE = new SharedProcess(null, null);
}
