package io.berth.worker.protocol;

import io.berth.schemas.protocol.OfferServerEncoder;
import java.util.List;

/** Repeats the worker's offers, which get no response, from each registration on (rule 72). */
final class OfferSender {
    private static final long FIRST_PAUSE_NS = 250_000_000L;

    /** A function may be created after its server has started, and should not wait long for it. */
    private static final long FUNCTION_PAUSE_NS = 2_000_000_000L;

    private static final long FORWARDING_PAUSE_NS = 60_000_000_000L;

    private final Registration registration;
    private final OfferServerEncoder message = new OfferServerEncoder();
    private List<ServerOffer> offers = List.of();
    private long registrationEpoch;
    private long dueNs;
    private long pauseNs;
    private int next;

    OfferSender(final Registration registration) {
        this.registration = registration;
    }

    void offer(final List<ServerOffer> newOffers) {
        offers = List.copyOf(newOffers);
        registrationEpoch = 0;
    }

    int poll(final long nowNs) {
        if (offers.isEmpty() || !registration.isLevelKnown() || registration.draining) {
            return 0;
        }
        if (registrationEpoch != registration.registrationEpoch) {
            registrationEpoch = registration.registrationEpoch;
            dueNs = nowNs;
            pauseNs = FIRST_PAUSE_NS;
            next = 0;
        }
        if (nowNs - dueNs < 0 || !send(offers.get(next))) {
            return 0;
        }
        next = (next + 1) % offers.size();
        if (next == 0) {
            final boolean onlyForwards = offers.size() == 1 && offers.get(0).function().isEmpty();
            dueNs = nowNs + pauseNs;
            pauseNs = Math.min(2 * pauseNs, onlyForwards ? FORWARDING_PAUSE_NS : FUNCTION_PAUSE_NS);
        }
        return 1;
    }

    private boolean send(final ServerOffer offer) {
        message.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                .workerId(registration.workerId)
                .registrationEpoch(registration.registrationEpoch)
                .slots(offer.slots())
                .tenant(offer.tenant())
                .name(offer.function());
        // Like BookingUse, an offer has no response for the transport to wait for.
        return registration.output.sendBookingUse(registration.buffer, message.limit());
    }
}
