package io.berth.node.access;

import static io.aeron.logbuffer.FrameDescriptor.BEGIN_FRAG_FLAG;
import static io.aeron.logbuffer.FrameDescriptor.END_FRAG_FLAG;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.berth.node.access.IngressAssembler.MAX_BUFFERS;
import static io.berth.node.access.IngressAssembler.MAX_MESSAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class IngressAssemblerTest {
    private static final int PART = 1024;
    private static final int MAX_PARTS = MAX_MESSAGE_LENGTH / PART;

    private final List<Integer> lengths = new ArrayList<>();
    private Action answer = Action.CONTINUE;
    private final IngressAssembler assembler =
            new IngressAssembler(
                    (buffer, offset, length, header) -> {
                        assertSame(this, header.context(), "the guard knows the image by it");
                        lengths.add(length);
                        return answer;
                    });

    @Test
    void shouldDropWhatIsTooLongAndTakeTheNext() {
        message(1, MAX_PARTS + 1);
        message(1, 100 * MAX_PARTS);
        assertFalse(assembler.freeSessionBuffer(1));
        message(1, MAX_PARTS);
        message(1, 1);
        assertEquals(List.of(MAX_MESSAGE_LENGTH, PART), lengths);
    }

    @Test
    void shouldOfferAgainWhatTheLogHadNoRoomFor() {
        answer = Action.ABORT;
        message(1, MAX_PARTS);
        fragment(1, MAX_PARTS - 1, true);
        assertEquals(List.of(MAX_MESSAGE_LENGTH, MAX_MESSAGE_LENGTH), lengths);
    }

    @Test
    void shouldKeepFewBuffersAndGiveUpIdleOnesFirst() {
        final int images = 4 * MAX_BUFFERS;
        fragment(0, 0, false);
        IntStream.range(1, images).forEach(image -> message(image, 2));
        fragment(0, 1, true);
        assertEquals(images, lengths.size());

        IntStream.range(0, images).forEach(image -> fragment(image, 0, false));
        assertEquals(
                MAX_BUFFERS,
                IntStream.range(0, images).filter(assembler::freeSessionBuffer).count());
    }

    private void message(final int image, final int parts) {
        IntStream.range(0, parts).forEach(part -> fragment(image, part, part == parts - 1));
    }

    private void fragment(final int image, final int part, final boolean ends) {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[HEADER_LENGTH + PART]);
        new DataHeaderFlyweight(frame)
                .sessionId(image)
                .termOffset(part * frame.capacity())
                .flags((short) ((part == 0 ? BEGIN_FRAG_FLAG : 0) | (ends ? END_FRAG_FLAG : 0)))
                .frameLength(frame.capacity());
        final Header header = new Header(0, 24, this);
        header.buffer(frame);
        assembler.onFragment(frame, HEADER_LENGTH, PART, header);
    }
}
