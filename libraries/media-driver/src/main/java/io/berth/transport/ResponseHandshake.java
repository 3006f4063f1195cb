package io.berth.transport;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.protocol.StatusMessageFlyweight;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects a response channel without waiting for Aeron's timers, which would add 200 ms to a
 * client's first call on each worker.
 *
 * <p>Aeron announces a response publication only with the next periodic status message, and sends
 * its SETUP frame only every 100 ms. This class lets each timer expire early, once for each
 * publication. If a frame is lost, the timers repeat it as usual. The whole driver must run on one
 * thread.
 */
final class ResponseHandshake {
    private final MediaDriver.Context context;

    /** The publications whose receivers have not asked for the SETUP frame yet. */
    private final List<NetworkPublication> announced = new ArrayList<>();

    ResponseHandshake(final MediaDriver.Context context) {
        this.context = context;
    }

    void onAdded(final NetworkPublication publication) {
        final Object receiver = AeronMember.RECEIVER.read(AeronMember.RECEIVER_PROXY.read(context));
        for (final PublicationImage requests :
                (PublicationImage[]) AeronMember.PUBLICATION_IMAGES.read(receiver)) {
            if (requests.correlationId() == publication.responseCorrelationId()) {
                AeronMember.STATUS_DEADLINE.writeLong(requests, longAgoNs());
                announced.add(publication);
            }
        }
    }

    void onRemoved(final NetworkPublication publication) {
        announced.remove(publication);
    }

    void onStatusMessage(final StatusMessageFlyweight message) {
        if ((message.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG) == 0) {
            return;
        }
        for (int i = announced.size() - 1; i >= 0; i--) {
            final NetworkPublication publication = announced.get(i);
            if (publication.sessionId() == message.sessionId()
                    && publication.streamId() == message.streamId()) {
                AeronMember.TIME_OF_LAST_SETUP.writeLong(announced.remove(i), longAgoNs());
            }
        }
    }

    private long longAgoNs() {
        return context.nanoClock().nanoTime() - 2 * Configuration.PUBLICATION_SETUP_TIMEOUT_NS;
    }
}
