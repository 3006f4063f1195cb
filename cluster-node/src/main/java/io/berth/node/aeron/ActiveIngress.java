package io.berth.node.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.cluster.ConsensusModule;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.berth.transport.ActiveStreams;
import io.berth.transport.AeronMember;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Reads only those images of a leader's ingress that have received data, where the consensus module
 * would poll all of them in every cycle. The module still does so with few sessions, on a follower,
 * and once per sweep, which finds whatever this class has missed. Runs on the node's thread.
 */
public final class ActiveIngress {
    private final ActiveStreams streams;
    private final Int2ObjectHashMap<Source> sources = new Int2ObjectHashMap<>();
    private final ArrayDeque<Source> unread = new ArrayDeque<>();
    private final ControlledFragmentHandler reader = this::onFragment;
    private ControlledFragmentHandler consensus;
    private Object adapter;
    private int fragmentLimit;
    private boolean isAborted;
    private boolean hasRead;
    private boolean isModuleBlocked;
    private long sweptNs = System.nanoTime();

    private static final class Source {
        private final Image image;
        private boolean isUnread;

        Source(final Image image) {
            this.image = image;
        }
    }

    public ActiveIngress(final ActiveStreams streams) {
        this.streams = streams;
    }

    /** Must follow every change to the module's handler of the ingress. */
    public void install(final ConsensusModule module, final DueTimers timers) {
        adapter = AeronMember.INGRESS_ADAPTER.read(AeronMember.CONDUCTOR.read(module));
        readInto(
                (ControlledFragmentHandler) AeronMember.INGRESS_ASSEMBLER.read(adapter),
                module.context().ingressFragmentLimit());
        // The module polls its timers just before its ingress, and only as an active leader.
        timers.afterPoll(this::poll);
    }

    void readInto(final ControlledFragmentHandler handler, final int limit) {
        consensus = handler;
        fragmentLimit = limit;
        streams.ingressListener(sessionId -> markUnread(sources.get(sessionId)));
    }

    private int poll() {
        if (!streams.areMany()) {
            blockModule(false);
            return 0;
        }
        final long nowNs = System.nanoTime();
        final boolean sweeps = nowNs - sweptNs >= 2 * ActiveStreams.SWEEP_NS;
        if (sweeps) {
            sweptNs = nowNs;
            forgetClosed();
        }
        hasRead = true;
        blockModule(!sweeps);
        return read((Subscription) AeronMember.INGRESS_SUBSCRIPTION.read(adapter));
    }

    /** Gives the ingress back to the module unless this class has read it in the last cycle. */
    public void afterCycle() {
        if (!hasRead && isModuleBlocked) {
            blockModule(false);
        }
        hasRead = false;
    }

    private void blockModule(final boolean isBlocked) {
        if (isBlocked != isModuleBlocked) {
            isModuleBlocked = isBlocked;
            AeronMember.INGRESS_LIMIT.write(adapter, isBlocked ? 0 : fragmentLimit);
        }
    }

    /** Reads the images that have news, in turn, and returns the number of fragments. */
    int read(final Subscription ingress) {
        // Aeron appends new images. Their first data may have arrived before them.
        for (int i = ingress.imageCount() - 1; i >= 0 && !isKnown(ingress.imageAtIndex(i)); i--) {
            final Source source = new Source(ingress.imageAtIndex(i));
            sources.put(source.image.sessionId(), source);
            markUnread(source);
        }
        int fragments = 0;
        for (int left = unread.size(); left > 0 && fragments < fragmentLimit; left--) {
            final Source source = unread.remove();
            source.isUnread = false;
            final long position = source.image.position();
            isAborted = false;
            fragments += source.image.controlledPoll(reader, fragmentLimit - fragments);
            final boolean hasAdvanced = source.image.position() != position;
            if (hasAdvanced) {
                streams.wakeImage(source.image.sessionId());
            }
            if (hasAdvanced || isAborted) {
                markUnread(source);
            }
        }
        return fragments;
    }

    /** A stream that reconnects has two images for a moment, of which the newer one counts. */
    private boolean isKnown(final Image image) {
        final Source source = sources.get(image.sessionId());
        return source != null
                && source.image.correlationId() >= image.correlationId()
                && source.image.subscription() == image.subscription();
    }

    private void markUnread(final Source source) {
        if (source != null && !source.isUnread) {
            source.isUnread = true;
            unread.add(source);
        }
    }

    private void forgetClosed() {
        for (final Int2ObjectHashMap<Source>.ValueIterator all = sources.values().iterator();
                all.hasNext(); ) {
            if (all.next().image.isClosed()) {
                all.remove();
            }
        }
    }

    private ControlledFragmentHandler.Action onFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header header) {
        final ControlledFragmentHandler.Action action =
                consensus.onFragment(buffer, offset, length, header);
        isAborted |= action == ControlledFragmentHandler.Action.ABORT;
        return action;
    }
}
