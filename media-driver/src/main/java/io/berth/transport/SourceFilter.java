package io.berth.transport;

import io.aeron.driver.media.UdpChannel;
import java.net.InetAddress;
import java.util.function.Predicate;

/** Says from whom a media driver takes datagrams. */
public interface SourceFilter {
    /** Takes them from anybody. */
    SourceFilter NONE = channel -> source -> true;

    /** The test for one channel; it runs on the receiver's thread for each datagram. */
    Predicate<InetAddress> of(UdpChannel channel);
}
