package io.berth.client.transport;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.berth.client.protocol.TransferOutput;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/** A client's pair of streams with one worker: one for payloads and one for responses. */
final class PayloadConnection {
    private static final long ANSWER_WAIT_NS = 250_000_000L;
    private static final long ANSWER_LIMIT_NS = 3_000_000_000L;
    private static final long CONNECT_LIMIT_NS = 5_000_000_000L;
    private static final long RETRY_NS = 500_000_000L;
    private static final int FRAGMENT_LIMIT = 64;

    /** The first release whose media driver allows response channels by default. */
    private static final String OLDEST_DRIVER = "1.48.0";

    private final Aeron aeron;
    private final StreamPair pair;
    private final ErrorHandler errorHandler;
    private final BoundedAssembler assembler;
    private final FragmentHandler fragments = this::onFragment;
    private final String endpoint;
    private long subscriptionId = Aeron.NULL_VALUE;
    private long publicationId = Aeron.NULL_VALUE;
    private FrameLengths frames;
    private Subscription subscription;
    private ExclusivePublication publication;
    private long openedNs;
    private long connectedNs;
    private boolean wasConnected;
    private boolean wasAnswered;
    private boolean hasFailed;
    private long retryAtNs;
    private int statedVersion;
    private String unreached;

    /** Why the media driver last refused to open the streams, or null once they are open. */
    private String refusal;

    PayloadConnection(
            final Aeron aeron,
            final StreamPair pair,
            final String endpoint,
            final FragmentHandler handler,
            final Runnable onTooLong,
            final ErrorHandler errorHandler,
            final long nowNs) {
        this.errorHandler = errorHandler;
        this.aeron = aeron;
        this.pair = pair;
        this.endpoint = endpoint;
        assembler = new BoundedAssembler(handler, onTooLong);

        retryAtNs = nowNs;
    }

    /** Returns whether the transport accepted the message. */
    boolean offer(final long nowNs, final DirectBuffer buffer, final int length) {
        return isOpen(nowNs) && publication.offer(buffer, 0, length) > 0;
    }

    boolean hasRoom(final long nowNs) {
        return isOpen(nowNs) && publication.availableWindow() > 0;
    }

    int version() {
        return subscription == null || subscription.hasNoImages()
                ? TransferOutput.NOT_CONNECTED
                : Math.max(statedVersion, PayloadChannels.versionOf(subscription.imageAtIndex(0)));
    }

    /** Opens the streams if necessary, receives, and detects a worker that has gone away. */
    int poll(final long nowNs) {
        try {
            return publication == null ? open(nowNs) : receive(nowNs);
        } catch (final RuntimeException ex) {
            // The protocol resends once the streams are open.
            close();
            retryAtNs = nowNs + RETRY_NS;
            if (!aeron.isClosed()) {
                onRefused(ex);
            }
            return 0;
        }
    }

    /** Returns whether the streams were given up without any response from the worker. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Returns why messages cannot be sent, or "" if the streams are open. */
    String problem(final long nowNs) {
        if (refusal != null) {
            return refusal;
        }
        if (unreached == null) {
            unreached =
                    "the client had no connection to the worker at "
                            + endpoint
                            + "; if this lasts, check that this UDP port and the next one can be reached";
        }
        return isOpen(nowNs) ? "" : unreached;
    }

    /** Reports only the first of a series of refusals, because the attempts repeat indefinitely. */
    private void onRefused(final RuntimeException ex) {
        final boolean isFirst = refusal == null;
        final String cause = String.valueOf(ex.getMessage()).lines().findFirst().orElse("");
        refusal =
                "the media driver cannot open the streams to the worker at "
                        + endpoint
                        + ": "
                        + cause
                        + (cause.contains("Response Channels")
                                ? "; use a driver of Aeron " + OLDEST_DRIVER + " or newer"
                                : "");
        if (isFirst) {
            errorHandler.onError(new AeronException(refusal, ex));
        }
    }

    void close() {
        CloseHelper.quietClose(frames);
        if (publication != null) {
            publication.close();
        } else if (publicationId != Aeron.NULL_VALUE && !aeron.isClosed()) {
            aeron.asyncRemovePublication(publicationId);
        }
        if (subscription != null) {
            subscription.close();
        } else if (subscriptionId != Aeron.NULL_VALUE && !aeron.isClosed()) {
            aeron.asyncRemoveSubscription(subscriptionId);
        }
        publication = null;
        subscription = null;
        publicationId = Aeron.NULL_VALUE;
        subscriptionId = Aeron.NULL_VALUE;
        wasConnected = false;
        wasAnswered = false;
        statedVersion = 0;
        assembler.clear(); // incomplete messages of the closed streams can never be completed
    }

    private boolean isOpen(final long nowNs) {
        // Wait briefly for the response stream, because the worker cannot respond without it.
        return publication != null
                && publication.isConnected()
                && wasConnected
                && (subscription.isConnected() || nowNs - connectedNs > ANSWER_WAIT_NS);
    }

    private int open(final long nowNs) {
        if (nowNs < retryAtNs) {
            return 0;
        }
        if (subscriptionId == Aeron.NULL_VALUE) {
            frames = FrameLengths.towards(endpoint, nowNs);
            subscriptionId =
                    aeron.asyncAddSubscription(
                            PayloadChannels.answerSubscription(endpoint), pair.toClient);
            return 1;
        }
        if (subscription == null) {
            subscription = aeron.getSubscription(subscriptionId);
            return subscription == null ? 0 : 1;
        }
        if (publicationId == Aeron.NULL_VALUE) {
            final String frameLength = frames.poll(nowNs);
            if (frameLength == null) {
                return 0;
            }
            publicationId =
                    aeron.asyncAddExclusivePublication(
                            PayloadChannels.runPublication(
                                            pair, endpoint, subscription.registrationId())
                                    + frameLength,
                            pair.toWorker);
            return 1;
        }
        publication = aeron.getExclusivePublication(publicationId);
        openedNs = nowNs;
        if (publication == null) {
            return 0;
        }
        refusal = null;
        return 1;
    }

    private int receive(final long nowNs) {
        final int work = subscription.poll(fragments, FRAGMENT_LIMIT);
        final boolean connected = publication.isConnected();
        final boolean answered = subscription.isConnected();
        if (connected && !wasConnected) {
            wasConnected = true;
            connectedNs = nowNs;
        }
        wasAnswered |= answered;
        if (isBroken(nowNs, connected, answered)) {
            hasFailed = !wasAnswered;
            // A worker that returns on this endpoint is a new process and needs new streams.
            retryAtNs = nowNs - openedNs > CONNECT_LIMIT_NS ? nowNs : nowNs + RETRY_NS;
            close();
        }
        return work;
    }

    private void onFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header header) {
        statedVersion = (int) header.reservedValue();
        assembler.onFragment(buffer, offset, length, header);
    }

    private boolean isBroken(final long nowNs, final boolean connected, final boolean answered) {
        if (!connected) {
            return wasConnected || nowNs - openedNs > CONNECT_LIMIT_NS;
        }
        return !answered && (wasAnswered || nowNs - connectedNs > ANSWER_LIMIT_NS);
    }
}
