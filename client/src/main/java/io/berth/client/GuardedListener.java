package io.berth.client;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.Placement;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/** Passes the exceptions of the caller's listener to the error handler, not to the protocol. */
final class GuardedListener implements CallListener {
    private final CallListener listener;
    private final ErrorHandler errorHandler;
    private long errors;

    GuardedListener(final CallListener listener, final ErrorHandler errorHandler) {
        this.listener = listener;
        this.errorHandler = errorHandler;
    }

    long errors() {
        return errors;
    }

    @Override
    public void onCallEnded(final CallOutcome outcome) {
        try {
            listener.onCallEnded(outcome);
        } catch (final RuntimeException ex) {
            failed(ex);
        }
    }

    @Override
    public void onInvocationKnown(
            final long callId, final PayloadSource attachment, final long invocationId) {
        try {
            listener.onInvocationKnown(callId, attachment, invocationId);
        } catch (final RuntimeException ex) {
            failed(ex);
        }
    }

    @Override
    public void onPayloadLeaves(final PayloadSource attachment, final Placement placement) {
        try {
            listener.onPayloadLeaves(attachment, placement);
        } catch (final RuntimeException ex) {
            failed(ex);
        }
    }

    @Override
    public void onResultBegins(
            final PayloadSource attachment, final String contentType, final int version) {
        try {
            listener.onResultBegins(attachment, contentType, version);
        } catch (final RuntimeException ex) {
            failed(ex);
        }
    }

    @Override
    public void onResultPart(
            final PayloadSource attachment,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        try {
            listener.onResultPart(attachment, buffer, offset, length);
        } catch (final RuntimeException ex) {
            failed(ex);
        }
    }

    @Override
    public int resultUnread(final PayloadSource attachment) {
        try {
            return Math.max(0, listener.resultUnread(attachment));
        } catch (final RuntimeException ex) {
            failed(ex);
            return 0;
        }
    }

    private void failed(final RuntimeException ex) {
        errors++;
        errorHandler.onError(ex);
    }
}
