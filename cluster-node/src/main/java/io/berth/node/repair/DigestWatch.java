package io.berth.node.repair;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeOperations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Compares this node's state digests with the other nodes' every few seconds. This detects what
 * checksums miss, such as a flipped bit in memory or non-deterministic code.
 */
final class DigestWatch implements AutoCloseable {
    static final String PATH = "/digests";

    private static final long FIRST_LOOK_MS = 1_000;
    private static final long LOOK_MS = 5_000;
    private static final int RESPONSE_MS = 2_000;
    private static final String PREFIX = "digest.";

    private final MemberContext ctx;
    private final NodeRepair repair;
    private final List<ControlChannel> others;
    private final int majority;
    private final BackgroundThread thread = new BackgroundThread("berth-digests", 0, this::run);

    DigestWatch(final MemberContext ctx, final NodeRepair repair) {
        this.ctx = ctx;
        this.repair = repair;
        final NodeAccess access = ctx.access();
        others =
                ctx.configuration()
                        .otherNodes(() -> access.requiresKeys() ? access.identity() : null);
        majority = ctx.configuration().members().size() / 2 + 1;
    }

    void start() {
        if (others.size() >= majority) {
            thread.start();
        }
    }

    /** Responds to another node's request for this node's digests. */
    void serve(final ControlRequest request) throws IOException {
        request.requireOperator();
        if (repair.damage() != null || !isSettled()) {
            throw new ControlException(ControlException.BUSY, "it is damaged or in an election");
        }
        request.answer(new Fields().withAll(PREFIX, ctx.progress().digests()));
    }

    /** Returns whether the other nodes form a healthy majority without this node. */
    boolean canSpareThisNode() {
        return ask(responses -> false).size() >= majority;
    }

    private void run() {
        long pauseMs = FIRST_LOOK_MS;
        while (!thread.pause(pauseMs)) {
            pauseMs = look() ? LOOK_MS : FIRST_LOOK_MS;
        }
    }

    private boolean look() {
        try {
            if (!isSettled()) {
                return false;
            }
            final Map<String, Long> own = ctx.progress().digests();
            final String differing =
                    outvoted(
                            own, ask(responses -> isConfirmed(own, responses, majority)), majority);
            if (differing != null && !thread.isStopped()) {
                repair.request(
                        "the state of this node differs from that of the majority in the digest "
                                + differing);
            }
            return true;
        } catch (final IOException | IllegalStateException startsOrEnds) {
            return false;
        }
    }

    private boolean isSettled() {
        return NodeOperations.readStatus(ctx.configuration().aeronDir()).isSettled();
    }

    private List<Map<String, Long>> ask(final Predicate<List<Map<String, Long>>> areEnough) {
        final List<Map<String, Long>> responses = new ArrayList<>();
        for (final ControlChannel other : others) {
            try {
                responses.add(other.ask(PATH, null, RESPONSE_MS).numbers(PREFIX));
                if (areEnough.test(responses)) {
                    break;
                }
            } catch (final IOException ignored) {
                // A node that is down or damaged has no vote.
            }
        }
        return responses;
    }

    /**
     * Whether a majority, with this node, has all of its digests, so that no other can outvote it.
     */
    static boolean isConfirmed(
            final Map<String, Long> own, final List<Map<String, Long>> others, final int majority) {
        return 1
                        + others.stream()
                                .filter(other -> other.entrySet().containsAll(own.entrySet()))
                                .count()
                >= majority;
    }

    /** Returns the name of a digest for which a majority agrees on another value, or null. */
    static String outvoted(
            final Map<String, Long> own, final List<Map<String, Long>> others, final int majority) {
        for (final Map.Entry<String, Long> digest : own.entrySet()) {
            final Map<Long, Integer> votes = new HashMap<>();
            for (final Map<String, Long> other : others) {
                final Long value = other.get(digest.getKey());
                if (value != null
                        && !value.equals(digest.getValue())
                        && votes.merge(value, 1, Integer::sum) >= majority) {
                    return digest.getKey();
                }
            }
        }
        return null;
    }

    @Override
    public void close() {
        thread.close();
    }
}
