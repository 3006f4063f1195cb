package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.schemas.snapshot.SharedSlotsDecoder;
import io.berth.schemas.snapshot.SharedSlotsEncoder;
import org.agrona.collections.Long2LongHashMap;

/**
 * Tracks the holders of sandbox slots. A slot is an int that packs sandbox index and slot number. A
 * single-slot sandbox stores its slot in its row; shared slots use hash maps while held.
 */
public final class Slots {
    /** Maximum held slots of shared sandboxes in a cluster, so that function counters fit. */
    private static final int MAX_SHARED = ClusterIds.MAX_INDICES;

    private static final int NUMBER_SHIFT = Integer.numberOfTrailingZeros(ClusterIds.MAX_INDICES);

    private final SandboxTable sandboxes;

    // Keyed by slot and never iterated, so hash order cannot affect a decision.
    private final Long2LongHashMap tokens = new Long2LongHashMap(Long.MIN_VALUE);

    /** Maps a slot to {@code holder << 1 | reportedLost}. */
    private final Long2LongHashMap holders = new Long2LongHashMap(Long.MIN_VALUE);

    Slots(final SandboxTable sandboxes) {
        this.sandboxes = sandboxes;
    }

    public static int of(final int sandbox, final int number) {
        return number << NUMBER_SHIFT | sandbox;
    }

    public static int sandboxOf(final int slot) {
        return slot & ClusterIds.MAX_INDICES - 1;
    }

    /** Returns the slot's number within its sandbox, from 0, as used in messages. */
    public static int numberOf(final int slot) {
        return slot >>> NUMBER_SHIFT;
    }

    /** Returns whether the slot number is valid for this sandbox. */
    public boolean isPossible(final int sandbox, final int number) {
        return number == 0
                || number > 0 && number < Limits.MAX_PER_SANDBOX && sandboxes.isShared(sandbox);
    }

    /** Whether no further slot of a shared sandbox can be held. */
    public boolean isFull() {
        return tokens.size() >= MAX_SHARED;
    }

    /** Returns the number of held slots in shared sandboxes. */
    public int shared() {
        return tokens.size();
    }

    // ---- per sandbox

    private long heldBits(final int sandbox) {
        final int held = sandboxes.get(sandbox, SandboxTable.HELD);
        return held == 1 && sandboxes.isShared(sandbox)
                ? sandboxes.get(sandbox, SandboxTable.HELD_SLOTS)
                : held;
    }

    public int held(final int sandbox) {
        return Long.bitCount(heldBits(sandbox));
    }

    /** The held slot with the lowest number, or -1. */
    public int first(final int sandbox) {
        return lowest(sandbox, heldBits(sandbox));
    }

    /** Returns the sandbox's next held slot, or -1. The given slot may already be free. */
    public int next(final int slot) {
        return lowest(sandboxOf(slot), heldBits(sandboxOf(slot)) & -2L << numberOf(slot));
    }

    private static int lowest(final int sandbox, final long bits) {
        return bits == 0 ? NONE : of(sandbox, Long.numberOfTrailingZeros(bits));
    }

    /** The invocation that holds a slot of the sandbox with this token, or -1. */
    public int holderOf(final int sandbox, final long token) {
        for (int slot = first(sandbox); slot != NONE; slot = next(slot)) {
            if (token(slot) == token) {
                return holder(slot);
            }
        }
        return NONE;
    }

    // ---- per slot

    private boolean isShared(final int slot) {
        return sandboxes.isShared(sandboxOf(slot));
    }

    public boolean isHeld(final int slot) {
        return (heldBits(sandboxOf(slot)) >>> numberOf(slot) & 1) != 0;
    }

    /** Returns the fencing token of a held slot. */
    public long token(final int slot) {
        return isShared(slot)
                ? Math.abs(tokens.get(slot))
                : sandboxes.get(slot, SandboxTable.TOKEN);
    }

    /** Whether a held slot was granted to a standing booking, which may have been lost since. */
    public boolean isStanding(final int slot) {
        return isShared(slot)
                ? tokens.get(slot) < 0
                : sandboxes.get(slot, SandboxTable.STANDING) == 1;
    }

    /**
     * A shared slot has the mark in its token's sign, so that other slots digest as in earlier
     * releases.
     */
    void setStanding(final int slot, final boolean isStanding) {
        if (isShared(slot)) {
            tokens.put(slot, isStanding ? -token(slot) : token(slot));
        } else {
            sandboxes.set(slot, SandboxTable.STANDING, isStanding ? 1 : 0);
        }
    }

    /** Returns the invocation in a held slot, or -1 if it was reported LOST. */
    public int holder(final int slot) {
        return isShared(slot)
                ? (int) (holders.get(slot) >> 1)
                : sandboxes.get(slot, SandboxTable.INVOCATION);
    }

    /** Returns whether the worker reported that it knows the slot's token but is not running it. */
    public boolean isReportedLost(final int slot) {
        return (isShared(slot)
                        ? holders.get(slot) & 1
                        : sandboxes.get(slot, SandboxTable.REPORTED_LOSS))
                == 1;
    }

    public void setReportedLost(final int slot, final boolean isLost) {
        if (!isShared(slot)) {
            sandboxes.set(slot, SandboxTable.REPORTED_LOSS, isLost ? 1 : 0);
        } else if (isHeld(slot)) {
            put(slot, holder(slot), isLost);
        }
    }

    private void put(final int slot, final int holder, final boolean isLost) {
        holders.put(slot, (long) holder << 1 | (isLost ? 1 : 0));
    }

    /** Takes the lowest free slot and clears its reported-lost flag. */
    public int hold(final int sandbox, final int invocation, final long token) {
        final long before = heldBits(sandbox);
        final int slot = lowest(sandbox, ~before);
        assert slot != NONE && isPossible(sandbox, numberOf(slot)) : "the sandbox has a free slot";
        sandboxes.set(sandbox, SandboxTable.HELD, 1);
        sandboxes.set(sandbox, SandboxTable.TOKEN, token);
        if (sandboxes.isShared(sandbox)) {
            sandboxes.set(sandbox, SandboxTable.HELD_SLOTS, before | 1L << numberOf(slot));
            tokens.put(slot, token);
            put(slot, invocation, false);
        } else {
            sandboxes.set(sandbox, SandboxTable.INVOCATION, invocation);
            sandboxes.set(sandbox, SandboxTable.REPORTED_LOSS, 0);
        }
        return slot;
    }

    /** Removes the slot's holder but keeps the slot held. */
    public void disown(final int slot) {
        if (isShared(slot)) {
            put(slot, NONE, isReportedLost(slot));
        } else {
            sandboxes.set(slot, SandboxTable.INVOCATION, NONE);
        }
    }

    public void free(final int slot) {
        final int sandbox = sandboxOf(slot);
        final long left = heldBits(sandbox) & ~(1L << numberOf(slot));
        sandboxes.set(sandbox, SandboxTable.HELD, left == 0 ? 0 : 1);
        if (sandboxes.isShared(sandbox)) {
            sandboxes.set(sandbox, SandboxTable.HELD_SLOTS, left);
            tokens.remove(slot);
            holders.remove(slot);
        } else {
            sandboxes.set(sandbox, SandboxTable.INVOCATION, NONE);
        }
    }

    // ---- data outside the rows, for digests and snapshots

    /** Returns the number of held slots stored outside this row: 0 unless it is shared. */
    public int besideRow(final int index) {
        return sandboxes.isLive(index) && sandboxes.isShared(index) ? held(index) : 0;
    }

    void copyFrom(final Slots original) {
        tokens.clear();
        tokens.putAll(original.tokens);
        holders.clear();
        holders.putAll(original.holders);
    }

    void digest(final int sandbox, final StateDigest digest) {
        if (sandboxes.isShared(sandbox)) {
            for (int slot = first(sandbox); slot != NONE; slot = next(slot)) {
                digest.add(tokens.get(slot)).add(holders.get(slot));
            }
        }
    }

    void write(final int sandbox, final SharedSlotsEncoder message) {
        final SharedSlotsEncoder.SlotsEncoder to =
                message.sandbox(sandbox).slotsCount(held(sandbox));
        for (int slot = first(sandbox); slot != NONE; slot = next(slot)) {
            to.next()
                    .token(tokens.get(slot))
                    .invocation(holder(slot))
                    .reportedLoss((short) (isReportedLost(slot) ? 1 : 0));
        }
    }

    /** Loads a shared sandbox's held slots. Returns false if they do not match its row. */
    boolean read(final SharedSlotsDecoder message) {
        final int sandbox = message.sandbox();
        final SharedSlotsDecoder.SlotsDecoder from = message.slots();
        if (from.count() == 0 || from.count() != besideRow(sandbox)) {
            return false;
        }
        for (int slot = first(sandbox); slot != NONE; slot = next(slot)) {
            if (Math.abs(from.next().token()) <= 0) {
                return false;
            }
            tokens.put(slot, from.token());
            put(slot, from.invocation(), from.reportedLoss() == 1);
        }
        return true;
    }
}
