package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.schemas.snapshot.SharedSlotsDecoder;
import io.berth.schemas.snapshot.SharedSlotsEncoder;
import org.agrona.collections.Long2LongHashMap;

/**
 * Who holds the slots of sandboxes. A slot is named by one int, made of its sandbox and its number
 * there.
 *
 * <p>The only slot of a sandbox is in the row of the sandbox. The slots of a shared one take memory
 * while they are held.
 */
public final class Slots {
    /** Held slots of shared sandboxes in a cell: the counts of functions have room for them. */
    private static final int MAX_SHARED = CellIds.MAX_INDICES;

    private static final int NUMBER_SHIFT = Integer.numberOfTrailingZeros(CellIds.MAX_INDICES);

    private final SandboxTable sandboxes;

    // By slot, and never iterated.
    private final Long2LongHashMap tokens = new Long2LongHashMap(Long.MIN_VALUE);

    /** Index of the holder, then one bit: its run is reported lost. */
    private final Long2LongHashMap holders = new Long2LongHashMap(Long.MIN_VALUE);

    Slots(final SandboxTable sandboxes) {
        this.sandboxes = sandboxes;
    }

    public static int of(final int sandbox, final int number) {
        return number << NUMBER_SHIFT | sandbox;
    }

    public static int sandboxOf(final int slot) {
        return slot & CellIds.MAX_INDICES - 1;
    }

    /** From 0, as messages name it. */
    public static int numberOf(final int slot) {
        return slot >>> NUMBER_SHIFT;
    }

    /** Whether a sandbox of its kind can have a slot with this number. */
    public boolean isPossible(final int sandbox, final int number) {
        return number == 0
                || number > 0 && number < Limits.MAX_PER_SANDBOX && sandboxes.isShared(sandbox);
    }

    /** Whether no further slot of a shared sandbox can be held. */
    public boolean isFull() {
        return tokens.size() >= MAX_SHARED;
    }

    /** Held slots of shared sandboxes. */
    public int shared() {
        return tokens.size();
    }

    // ---- of a sandbox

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

    /** The next held slot of the same sandbox, or -1; this one may be free by now. */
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

    // ---- of a slot

    private boolean isShared(final int slot) {
        return sandboxes.isShared(sandboxOf(slot));
    }

    public boolean isHeld(final int slot) {
        return (heldBits(sandboxOf(slot)) >>> numberOf(slot) & 1) != 0;
    }

    /** Of a held slot. */
    public long token(final int slot) {
        return isShared(slot) ? tokens.get(slot) : sandboxes.get(slot, SandboxTable.TOKEN);
    }

    /** The invocation of a held slot; -1: it was told LOST. */
    public int holder(final int slot) {
        return isShared(slot)
                ? (int) (holders.get(slot) >> 1)
                : sandboxes.get(slot, SandboxTable.INVOCATION);
    }

    /**
     * Whether a report says that the worker knows the token of the held slot and does not run it.
     */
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

    /** Takes the free slot with the lowest number. A report from before knows nothing of it. */
    public int hold(final int sandbox, final int invocation, final long token) {
        final long before = heldBits(sandbox);
        final int slot = lowest(sandbox, ~before);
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

    /** The slot stays held, by nobody. */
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

    // ---- what the rows lack, for digests and snapshots

    /** Held slots of a record of the table that are not in its row. */
    public int besideRow(final int index) {
        return sandboxes.isLive(index) && sandboxes.isShared(index) ? held(index) : 0;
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
                    .token(token(slot))
                    .invocation(holder(slot))
                    .reportedLoss((short) (isReportedLost(slot) ? 1 : 0));
        }
    }

    /**
     * @return whether these are the held slots of a shared sandbox.
     */
    boolean read(final SharedSlotsDecoder message) {
        final int sandbox = message.sandbox();
        final SharedSlotsDecoder.SlotsDecoder from = message.slots();
        if (from.count() == 0 || from.count() != besideRow(sandbox)) {
            return false;
        }
        for (int slot = first(sandbox); slot != NONE; slot = next(slot)) {
            if (from.next().token() <= 0) {
                return false;
            }
            tokens.put(slot, from.token());
            put(slot, from.invocation(), from.reportedLoss() == 1);
        }
        return true;
    }
}
