package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.snapshot.TenantEncoder;
import io.berth.schemas.snapshot.TenantLabelsEncoder;
import io.berth.schemas.snapshot.TenantSettingsEncoder;
import io.berth.wire.MicroVms;
import java.util.HexFormat;

/** Tenants and their concurrency. */
public final class TenantTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new TenantEncoder());

    /** Total reserved concurrency of the tenant's functions. */
    public static final LongColumn RESERVED = ROW.word("reserved");

    /** The tenant's remaining credit in deficit round robin. */
    public static final LongColumn DEFICIT_MB = ROW.word("deficitMb");

    /** The round in which the tenant's deficit was last updated. */
    public static final LongColumn ROUND = ROW.word("round");

    /** The first round in which the tenant has deficit left. */
    public static final LongColumn NEXT_ROUND = ROW.word("turn");

    /** Sort key in {@link TenantQueue}: the next round, or 0 if a start is prepaid. */
    public static final LongColumn QUEUE_KEY = ROW.word("turnKey");

    /** Total memory charged to the tenant while capacity was contended. */
    public static final LongColumn SERVED_MB = ROW.word("servedMb");

    /** A counter that advances whenever a slot is freed that any of its functions could use. */
    public static final LongColumn SLOT_STAMP = ROW.word("slotStamp");

    /** The capacity stamp at which none of the tenant's functions could be served, or -1. */
    public static final LongColumn SKIPPED_AT = ROW.word("passedAt", -1);

    /** The capacity stamp at which the tenant began blocking others to gather capacity, or -1. */
    public static final LongColumn HOLDS_AT = ROW.word("holdsAt", -1);

    /** Cluster time when the tenant began gathering capacity, or 0 if it is not gathering. */
    public static final LongColumn GATHERS_SINCE_NS = ROW.word("gathersSinceNs");

    /** The stamp of the tenant's last unsuccessful attempt, or -2 for none. */
    public static final LongColumn TRIED_STAMP = ROW.word("triedStamp", -2);

    /** Maximum number of held slots. */
    public static final IntColumn CONCURRENCY_LIMIT = ROW.int32("concurrencyLimit");

    /** Number of held slots. */
    public static final IntColumn IN_FLIGHT = ROW.int32("inFlight");

    /** Link in the list of tenants that have functions to serve. */
    static final IntColumn WORK_PREVIOUS = ROW.index("workPrevious");

    static final IntColumn WORK_NEXT = ROW.index("workNext");

    /** 1 if the tenant is in the list of tenants that have functions to serve, else 0. */
    public static final IntColumn IN_WORK = ROW.int32("inWork");

    /** The tenant's weight when capacity is shared between tenants. */
    public static final IntColumn WEIGHT = ROW.int32("weight", 1);

    /** Maximum number of queued invocations across all the tenant's functions. */
    public static final IntColumn MAX_QUEUED = ROW.int32("maxQueued");

    /** Slots held by functions with a reservation. */
    public static final IntColumn RESERVED_IN_FLIGHT = ROW.int32("reservedInFlight");

    /** Number of queued invocations across all the tenant's functions. */
    public static final IntColumn QUEUED = ROW.int32("queued");

    /** Number of the tenant's functions that wait for capacity. */
    public static final IntColumn CAPACITY_WAITERS = ROW.int32("roomWaiters");

    /** Bit 0 means that a function was tried before the tenant's round; the rest counts retries. */
    public static final IntColumn RETRIES = ROW.int32("looksAgain");

    static {
        ROW.derived();
    }

    static final IntColumn HEAP_LEFT = ROW.index();
    static final IntColumn HEAP_RIGHT = ROW.index();
    static final IntColumn HEAP_PARENT = ROW.index();
    static final IntColumn HEAP_RANK = ROW.bits(8);

    /** Root of the heap of functions that are ready to be tried. */
    static final IntColumn RUNNABLE_ROOT = ROW.index();

    /** Root of the heap of functions that wait for a tenant slot. */
    static final IntColumn SLOT_ROOT = ROW.index();

    /** Root of the heap of functions that wait for capacity and are due to be tried. */
    static final IntColumn CAPACITY_ROOT = ROW.index();

    /** Root of the heap of functions that wait for capacity and were already tried. */
    static final IntColumn TRIED_ROOT = ROW.index();

    public static final TextColumn NAME = ROW.text("name");

    static {
        ROW.sinceLevel(LevelRule.BOOKINGS.level(), null);
        ROW.derived();
    }

    /** The tenant's oldest open booking. */
    static final IntColumn BOOKING_HEAD = ROW.index();

    /** The tenant's newest open booking. */
    static final IntColumn BOOKING_TAIL = ROW.index();

    /** Sum of {@link FunctionTable#ENDING} over its functions without a reservation. */
    public static final IntColumn UNRESERVED_ENDING = ROW.bits(21);

    /** Number of the tenant's functions that hold a slot. */
    public static final IntColumn ACTIVE_FUNCTIONS = ROW.bits(21);

    /** Memory of its sandboxes, without those that are stopping or lost. */
    public static final LongColumn HELD_MB = ROW.word();

    /** Its weight while it has a sandbox or a waiting call, otherwise 0. */
    static final IntColumn ACTIVE_WEIGHT = ROW.bits(21);

    /** Memory of its sandboxes in any state. */
    public static final LongColumn USED_MB = ROW.word();

    /** Memory of its idle sandboxes. */
    public static final LongColumn IDLE_MB = ROW.word();

    /** Memory of its stopping sandboxes. */
    public static final LongColumn STOPPING_MB = ROW.word();

    static {
        ROW.sinceLevel(LevelRule.FAIR_SHARES.level(), new TenantSettingsEncoder());
    }

    /** The limit on {@link #USED_MB} for new starts, or 0 for no quota. */
    public static final IntColumn MEMORY_QUOTA_MB = ROW.int32("memoryQuotaMb");

    /** The limit on the tenant's stored code, or 0 for no quota. */
    public static final IntColumn CODE_QUOTA_MB = ROW.int32("codeQuotaMb");

    /** Head and tail of the tenant's list in {@link PlacementState#idleFunctions}. */
    static final IntColumn IDLE_HEAD = ROW.index("idleHead");

    static final IntColumn IDLE_TAIL = ROW.index("idleTail");

    /**
     * The digest of the tenant's document, or zeros if it has none. It is not a text column,
     * because texts are digested at every feature level.
     */
    private static final LongColumn[] DOCUMENT = ROW.words("document", 4);

    static {
        ROW.derived();
    }

    /** The standing slots of functions without reserved concurrency. */
    static final IntColumn UNRESERVED_STANDING = ROW.int32();

    /** The lasting bookings that have not been used lately. */
    static final IntColumn RESTING = ROW.int32();

    static {
        ROW.sinceLevel(LevelRule.MICRO_VMS.level(), new TenantLabelsEncoder());
    }

    /** The labels that all its functions require: the bit of {@link MicroVms#LABEL}, or none. */
    public static final LongColumn LABELS = ROW.word("labels");

    static {
        ROW.derived();
    }

    static final IntColumn BORROWER_HEAD = ROW.index();
    static final IntColumn BORROWER_TAIL = ROW.index();

    private static final int WORD_DIGITS = 16;

    TenantTable() {
        super(ROW);
    }

    /** Returns the SHA-256 digest of the tenant's document, or an empty string if it has none. */
    public String document(final int tenant) {
        final StringBuilder digest = new StringBuilder();
        long anyBits = 0;
        for (final LongColumn word : DOCUMENT) {
            anyBits |= get(tenant, word);
            digest.append(HexFormat.of().toHexDigits(get(tenant, word)));
        }
        return anyBits == 0 ? "" : digest.toString();
    }

    /** Sets the digest, which has 64 hexadecimal digits or is empty. */
    public void setDocument(final int tenant, final String digest) {
        for (int i = 0; i < DOCUMENT.length; i++) {
            final int from = i * WORD_DIGITS;
            set(
                    tenant,
                    DOCUMENT[i],
                    digest.isEmpty()
                            ? 0
                            : HexFormat.fromHexDigitsToLong(digest, from, from + WORD_DIGITS));
        }
    }

    public boolean requiresMicroVms(final int tenant) {
        return get(tenant, LABELS) != 0;
    }

    /** Returns the held slots, without the standing ones that hold no call. */
    public int inUse(final int tenant) {
        return get(tenant, IN_FLIGHT) - get(tenant, RESTING);
    }
}
