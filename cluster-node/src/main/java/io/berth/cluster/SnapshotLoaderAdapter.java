package io.berth.cluster;

import io.aeron.Image;
import io.aeron.ImageFragmentAssembler;
import io.aeron.cluster.client.ClusterException;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.berth.placement.snapshot.SnapshotLoader;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/** Feeds a recorded snapshot to the state machine. */
final class SnapshotLoaderAdapter {
    private static final int FRAGMENT_LIMIT = 64;

    /** The record length limit. It is generous so that later versions can write longer records. */
    private static final int MAX_RECORD_LENGTH = 1 << 20;

    private SnapshotLoaderAdapter() {}

    /** Throws if the snapshot is truncated or has trailing records, so the node does not start. */
    static void load(
            final Image image, final SnapshotLoader loader, final IdleStrategy idleStrategy) {
        final ImageFragmentAssembler assembler =
                new ImageFragmentAssembler(
                        (buffer, offset, length, header) -> {
                            if (loader.isDone()) {
                                throw new ClusterException("snapshot has records after its end");
                            }
                            loader.onRecord(buffer, offset, length);
                        });
        final RecordBound bound = new RecordBound(assembler);
        idleStrategy.reset();
        while (!loader.isDone()) {
            final int fragments = image.poll(bound, FRAGMENT_LIMIT);
            if (fragments == 0 && !loader.isDone() && (image.isClosed() || image.isEndOfStream())) {
                throw new ClusterException("snapshot is truncated: it ends before its last record");
            }
            idleStrategy.idle(fragments);
        }
    }

    /** Rejects an oversized record during reassembly, to bound the memory that it can take. */
    static final class RecordBound implements FragmentHandler {
        private final FragmentHandler assembler;
        private long partLength;

        RecordBound(final FragmentHandler assembler) {
            this.assembler = assembler;
        }

        @Override
        public void onFragment(
                final DirectBuffer buffer,
                final int offset,
                final int length,
                final Header header) {
            final boolean begins =
                    (header.flags() & FrameDescriptor.BEGIN_FRAG_FLAG)
                            == FrameDescriptor.BEGIN_FRAG_FLAG;
            partLength = (begins ? 0 : partLength) + length;
            if (partLength > MAX_RECORD_LENGTH) {
                throw new ClusterException(
                        "snapshot has a record of more than " + MAX_RECORD_LENGTH + " bytes");
            }
            assembler.onFragment(buffer, offset, length, header);
        }
    }
}
