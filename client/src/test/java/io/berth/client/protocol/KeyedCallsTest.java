package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.FUNCTION;
import static io.berth.client.protocol.ClientWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.migration.LevelRule;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.HomesEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.BookingMark;
import io.berth.wire.StickyKey;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client's part of rule 73. */
class KeyedCallsTest {
    private static final String KEY = "ada";
    private static final List<Long> HOMES = LongStream.rangeClosed(1, 5).boxed().toList();

    /** The key's choices, from first to last. */
    private static final List<Long> CHOICES =
            HOMES.stream()
                    .sorted(
                            Comparator.comparingLong(
                                            (Long home) ->
                                                    StickyKey.score(StickyKey.hash(KEY), home))
                                    .reversed())
                    .toList();

    private final ClientWorld world =
            new ClientWorld(ClientSettings.defaults().withSlots(8, 64).withBookings(true));
    private int slot;
    private long sequence;
    private long token = 100;

    @BeforeEach
    void connect() {
        world.peers.featureLevel = LevelRule.STICKY_KEYS.level();
        world.connect().welcome(8);
    }

    private void call(final String key) {
        world.request
                .reset()
                .functionId(FUNCTION)
                .payloadLength(1)
                .deadlineNs(10_000 * MS)
                .keyHash(StickyKey.hash(key));
        world.protocol.invoke(world.now, world.request, key);
        world.protocol.poll(world.now);
    }

    /** Returns the messages since the last look, without slots, and remembers the last slot. */
    private List<String> said() {
        world.protocol.poll(world.now);
        final List<String> said = world.said();
        for (final String line : said) {
            if (line.matches("(ask|invoke|run) .*")) {
                final String[] words = line.split("[ /]");
                slot = Integer.parseInt(words[1]);
                sequence = Long.parseLong(words[2]);
            }
        }
        return said.stream()
                .map(line -> line.replaceAll(" (\\d+/\\d+|flags=.*|to=.*)", ""))
                .toList();
    }

    private void list(final long question, final List<Long> homes) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final HomesEncoder.SandboxesEncoder sandboxes =
                new HomesEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .functionId(FUNCTION)
                        .correlationId(question)
                        .first(0)
                        .total(homes.size())
                        .sandboxesCount(homes.size());
        homes.forEach(home -> sandboxes.next().sandboxId(home).home(home).slots(1));
        world.protocol.onBalancerMessage(world.now, buffer, 0);
    }

    private void askFirstChoice() {
        call(KEY);
        assertEquals(List.of("list 1"), said());
        list(1, HOMES);
        assertEquals(List.of(asks(0)), said());
    }

    private static String asks(final int choice) {
        return "ask home=" + CHOICES.get(choice);
    }

    private void decline(final long retryAfterNs) {
        world.rejected(slot, sequence, retryAfterNs, RejectReason.NO_CAPACITY);
    }

    private void place(final long sandboxId, final boolean isBooking) {
        final Placement placement = new Placement();
        placement.clientId = world.clientId;
        placement.requestSlot = slot;
        placement.sequence = sequence;
        placement.functionId = FUNCTION;
        placement.sandboxId = sandboxId;
        placement.token = ++token;
        placement.kind = PlacementKind.WARM;
        placement.endpoint = "10.0.0.1:9000";
        placement.payloadLength = isBooking ? BookingMark.of(30_000 * MS) : 1;
        world.peers.onPlaced(world.now, world.term, world.egress++, placement);
        assertEquals(List.of("run token=" + token), said());
    }

    private void finish() {
        world.result(slot, sequence, token, RunEnd.COMPLETED, "");
        said();
    }

    private void bookFirstChoice() {
        askFirstChoice();
        place(CHOICES.get(0), false);
        finish();
        call(KEY);
        assertEquals(List.of(asks(0)), said());
        place(CHOICES.get(0), true);
        finish();
    }

    @Test
    void shouldSendAWarmCallWithoutAMessageToTheBalancer() {
        bookFirstChoice();

        for (int i = 0; i < 100; i++) {
            call(KEY);
            assertEquals(List.of("run token=" + token), said());
            finish();
        }
    }

    @Test
    void shouldNotUseAnIdleBookingOnAnotherKeysHome() {
        bookFirstChoice();
        final long other =
                LongStream.range(0, 100)
                        .filter(
                                key ->
                                        HOMES.stream()
                                                .allMatch(
                                                        home ->
                                                                StickyKey.score(
                                                                                StickyKey.hash(
                                                                                        "" + key),
                                                                                home)
                                                                        <= StickyKey.score(
                                                                                StickyKey.hash(
                                                                                        "" + key),
                                                                                CHOICES.get(1))))
                        .findFirst()
                        .orElseThrow();

        call("" + other);

        assertEquals(List.of(asks(1)), said());
    }

    @Test
    void shouldSpillOverToTwoMoreHomesAndThenToAnySandbox() {
        askFirstChoice();

        decline(0);
        assertEquals(List.of(asks(1)), said());
        decline(0);
        assertEquals(List.of(asks(2)), said());
        decline(0);
        assertEquals(List.of("invoke"), said());
        assertEquals(List.of(), world.out.ends);
    }

    @Test
    void shouldWaitBrieflyForAHomeWhoseBookingIsEnding() {
        askFirstChoice();

        for (int wait = 0; wait < 4; wait++) {
            decline(10 * MS);
            assertEquals(List.of(), said());
            world.pass(10L << wait);
            assertEquals(List.of(asks(0)), said());
        }
        decline(10 * MS);

        assertEquals(List.of(asks(1)), said());
    }

    @Test
    void shouldAskForAnySandboxIfThereIsNoHomeYet() {
        call(KEY);
        said();

        list(1, List.of());

        assertEquals(List.of("invoke"), said());
    }

    @Test
    void shouldNotWaitLongForAListThatDoesNotCome() {
        call(KEY);
        said();

        world.pass(260);

        assertTrue(said().contains("invoke"));
    }

    @Test
    void shouldIgnoreTheKeyInAClusterOfAnOlderRelease() {
        final ClientWorld old = ClientWorld.booking(2);
        old.request.reset().functionId(FUNCTION).keyHash(StickyKey.hash(KEY));

        old.protocol.invoke(old.now, old.request, "");

        assertEquals(1, old.invokes());
    }

    @Test
    void shouldHashAsTheProtocolSays() {
        // FNV-1a of "a" is a published test vector, and the mix is SplitMix64's.
        long mixed = 0xAF63_DC4C_8601_EC8CL;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58_476D_1CE4_E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D0_49BB_1331_11EBL;

        assertEquals(mixed ^ mixed >>> 31 | 1, StickyKey.hash("a"));
    }
}
