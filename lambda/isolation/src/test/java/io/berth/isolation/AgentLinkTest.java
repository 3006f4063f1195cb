package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentLinkTest {
    private static final String SYNCED = "0300000000087fffffffffffffff";

    private final EmbeddedChannel agent = new EmbeddedChannel();
    private final AgentLink link = new AgentLink(agent, 1_000);
    private final EmbeddedChannel runtime = new EmbeddedChannel(new SyncGate(link));

    private void report(final String hex) {
        agent.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
    }

    @Test
    void shouldHoldEachRequestForASyncThatStartsAfterIt() {
        runtime.writeInbound("first", "second");
        assertEquals(List.of(), List.copyOf(runtime.inboundMessages()));
        assertEquals(1, agent.outboundMessages().size());

        report("0100000000026f6b" + SYNCED);
        assertEquals(List.of("first"), List.copyOf(runtime.inboundMessages()));
        assertEquals(2, link.output.available());
        assertEquals(1_000, link.peakBytes());

        report(SYNCED);
        assertEquals(List.of("first", "second"), List.copyOf(runtime.inboundMessages()));
    }

    @Test
    void shouldHoldLittleForASilentAgentAndLoseNothing() {
        IntStream.range(0, 100).forEach(runtime::writeInbound);
        assertEquals(100 - SyncGate.MAX_HELD, runtime.inboundMessages().size());
        runtime.close();
        assertEquals(
                IntStream.range(0, 100).boxed().toList(), List.copyOf(runtime.inboundMessages()));
    }

    @Test
    void shouldHoldAnEventUntilTheClockIsSet() {
        link.setFrozen(true);
        agent.runPendingTasks();
        runtime.writeAndFlush("event");
        link.setFrozen(false);
        agent.runPendingTasks();
        assertNull(runtime.readOutbound());
        report(SYNCED);
        assertEquals("event", runtime.readOutbound());
    }

    @Test
    void shouldStopReadingWhileOutputHasNoRoom() throws IOException {
        report(
                "010000010000"
                        + "61".repeat(64 << 10)
                        + "01000000000162"
                        + "040100000009000000000000000189");
        assertFalse(agent.config().isAutoRead());
        assertFalse(link.exit.isDone());

        link.output.skipNBytes(64 << 10);
        agent.runPendingTasks();

        assertEquals(GuestEnd.Cause.OUT_OF_MEMORY, link.exit.getNow(null).cause());
        assertEquals('b', link.output.read());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SYNCED,
                "010000000000",
                "010000010001",
                "0200ffffffff",
                "040000000008",
                "050000000001"
            })
    void shouldDropAnAgentThatBreaksTheProtocol(final String hex) {
        report(hex);
        assertFalse(agent.isOpen());
        assertTrue(
                assertThrows(CompletionException.class, link.exit::join)
                        .getCause()
                        .getMessage()
                        .startsWith("it sent a"));
    }
}
