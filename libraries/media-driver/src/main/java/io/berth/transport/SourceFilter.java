package io.berth.transport;

import io.aeron.driver.media.UdpChannel;
import java.net.InetAddress;
import java.util.function.Predicate;

/** Decides from which source addresses a media driver accepts datagrams. */
public interface SourceFilter {
    /** Accepts every source. */
    SourceFilter NONE = channel -> source -> true;

    /** Returns a channel's filter, which runs on the receiver's thread for each datagram. */
    Predicate<InetAddress> of(UdpChannel channel);
}
