package io.berth.placement;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.CallNote;
import io.berth.schemas.protocol.RejectReason;
import java.util.Arrays;
import java.util.List;

/**
 * Accumulates how long each function's queue has waited for each cause. A call's wait is the
 * difference between two readings, so the cost is independent of queue length. The ledger belongs
 * to the {@link CallJournal}, has a fixed size, and affects no decision.
 */
public final class WaitLedger {
    /** Number of accounts, a power of two. If two waiting functions collide, the first wins. */
    private static final int ACCOUNTS = 1_024;

    /** The tracked wait causes, beginning with the concurrency limits. */
    private static final List<RejectReason> CAUSES =
            List.of(
                    RejectReason.TENANT_CONCURRENCY,
                    RejectReason.FUNCTION_CONCURRENCY,
                    RejectReason.UNRESERVED_CONCURRENCY,
                    RejectReason.NO_CPU,
                    RejectReason.NO_START_SLOT,
                    RejectReason.NO_CAPACITY,
                    RejectReason.FAIR_SHARE,
                    RejectReason.START_FAILED,
                    RejectReason.SCALE_UP_RATE,
                    RejectReason.NO_LABELLED_WORKER,
                    RejectReason.TENANT_MEMORY);

    private static final int LIMITS = 3;
    private static final int CPU = CAUSES.indexOf(RejectReason.NO_CPU);
    private static final int START_SLOT = CAUSES.indexOf(RejectReason.NO_START_SLOT);
    private static final int NO_CAUSE = -1;

    /** A reusable snapshot of one account's totals. */
    public static final class Reading {
        private final long[] totalNs = new long[CAUSES.size()];

        /** The account's serial number, or 0 if the function had no account. */
        private long serial;

        public void clear() {
            serial = 0;
        }
    }

    private static final class Account {
        final long[] closedNs = new long[CAUSES.size()];
        final long[] limitCurrent = new long[CAUSES.size()];
        final long[] limitAllowed = new long[CAUSES.size()];
        long functionId;
        long serial;
        int cause = NO_CAUSE;
        long sinceNs;
    }

    private final Account[] accounts = new Account[ACCOUNTS];
    private final PlacementState state;
    private final WaitReason reasons;
    private long serials;

    public WaitLedger(final PlacementCore core) {
        state = core.state;
        reasons = core.waitReason;
        Arrays.setAll(accounts, i -> new Account());
    }

    /** Records the current wait cause of the function's queue. */
    public void observe(final int function) {
        final boolean waits = queued(function) > 0;
        final Account account = waits ? open(function) : find(function);
        if (account == null) {
            return;
        }
        if (account.cause != NO_CAUSE) {
            account.closedNs[account.cause] += state.nowNs() - account.sinceNs;
        }
        final RejectReason cause = waits ? reasons.causeForObservers(function) : RejectReason.NONE;
        account.sinceNs = state.nowNs();
        account.cause = CAUSES.indexOf(cause);
        if (account.cause != NO_CAUSE) {
            account.limitCurrent[account.cause] = reasons.currentOf(function, cause);
            account.limitAllowed[account.cause] = reasons.allowedOf(function, cause);
        }
    }

    public void read(final int function, final Reading reading) {
        final Account account = open(function);
        reading.serial = account == null ? 0 : account.serial;
        for (int cause = 0; account != null && cause < CAUSES.size(); cause++) {
            reading.totalNs[cause] = totalNs(account, cause);
        }
    }

    /**
     * Fills in the call's waits for CPU and for a start slot, and its longest wait cause. Does
     * nothing if the function had no account.
     *
     * @param start the reading taken when the call's new sandbox was started, or null. After that,
     *     only concurrency limits count, as other causes concern later calls.
     */
    public void explain(
            final int function, final Reading arrival, final Reading start, final CallNote note) {
        final Account account = find(function);
        if (account == null || account.serial != arrival.serial) {
            return;
        }
        int longest = NO_CAUSE;
        long longestNs = 0;
        for (int cause = 0; cause < CAUSES.size(); cause++) {
            final long waitedNs =
                    Math.max(0, untilNs(account, cause, start) - arrival.totalNs[cause]);
            if (cause == CPU) {
                note.cpuWaitNs = waitedNs;
            } else if (cause == START_SLOT) {
                note.startSlotWaitNs = waitedNs;
            }
            if (waitedNs > longestNs) {
                longest = cause;
                longestNs = waitedNs;
            }
        }
        final boolean wasHeld = longest != NO_CAUSE;
        note.cause = wasHeld ? CAUSES.get(longest) : RejectReason.SANDBOX_EXPECTED;
        note.limitCurrent = wasHeld ? account.limitCurrent[longest] : 0;
        note.limitAllowed = wasHeld ? account.limitAllowed[longest] : 0;
    }

    /** Returns how long the queue has waited for CPU since the reading, or 0 if unknown. */
    public long cpuWaitNs(final int function, final Reading since) {
        final Account account = find(function);
        return account == null || account.serial != since.serial
                ? 0
                : totalNs(account, CPU) - since.totalNs[CPU];
    }

    /** Returns how many of the function's calls are waiting for this cause. */
    public int queuedFor(final int function, final RejectReason cause) {
        final Account account = find(function);
        return account != null && account.cause == CAUSES.indexOf(cause) ? queued(function) : 0;
    }

    /** Returns how many calls of all functions are waiting for this cause. */
    public int queuedFor(final RejectReason cause) {
        final int wanted = CAUSES.indexOf(cause);
        int calls = 0;
        for (final Account account : accounts) {
            calls += account.cause == wanted ? queuedOfOwner(account) : 0;
        }
        return calls;
    }

    private long untilNs(final Account account, final int cause, final Reading start) {
        if (start == null || cause < LIMITS) {
            return totalNs(account, cause);
        }
        return start.serial == account.serial ? start.totalNs[cause] : 0;
    }

    private long totalNs(final Account account, final int cause) {
        return account.closedNs[cause]
                + (account.cause == cause ? state.nowNs() - account.sinceNs : 0);
    }

    private Account find(final int function) {
        final Account account = accounts[function & ACCOUNTS - 1];
        return account.functionId == state.functionId(function) ? account : null;
    }

    /** Returns the function's account, or null if another waiting function occupies it. */
    private Account open(final int function) {
        final Account account = accounts[function & ACCOUNTS - 1];
        if (account.functionId != state.functionId(function)) {
            if (queuedOfOwner(account) > 0) {
                return null;
            }
            account.functionId = state.functionId(function);
            account.serial = ++serials;
            account.cause = NO_CAUSE;
            Arrays.fill(account.closedNs, 0);
        }
        return account;
    }

    private int queuedOfOwner(final Account account) {
        final int owner =
                account.serial == 0 ? RecordTable.NONE : state.findFunction(account.functionId);
        return owner == RecordTable.NONE ? 0 : queued(owner);
    }

    private int queued(final int function) {
        return state.functions.get(function, FunctionTable.QUEUED);
    }
}
