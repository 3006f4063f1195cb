package io.berth.ops.admin;

import io.berth.client.CellEpochInfo;
import io.berth.client.CellStatus;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.HeldCallsInfo;
import io.berth.client.InvocationInfo;
import io.berth.client.PolicyInfo;
import io.berth.client.TenantInfo;
import io.berth.client.WorkerInfo;
import io.berth.ops.output.Choices;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import io.berth.wire.Drafts;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** Converts the cluster's responses into maps for JSON reports. Keys include their unit. */
public final class Reports {
    /** The footnote for output that shows how many bookings are running. */
    public static final String AS_LAST_TOLD =
            "a booking is a client's lease on a concurrency slot;"
                    + " it counts as running if its worker last reported it busy for at least half a"
                    + " second per second";

    private static final double NS_PER_MS = 1e6;
    private static final int ZONES = 64;
    private static final int TOKEN_EPOCH_SHIFT = 56;

    private Reports() {}

    public static Map<String, Object> of(final FunctionInfo function) {
        final FunctionSettings settings = function.settings();
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("tenant", settings.tenant());
        map.put("name", settings.name());
        map.put("functionId", Long.toUnsignedString(function.functionId()));
        map.put("version", function.version());
        map.put("kind", settings.kind().name());
        final boolean isHandler = settings.kind() == SandboxKind.HANDLER;
        map.put("code", isHandler ? CodeContent.without(settings.code()) : settings.code());
        map.put("content", isHandler ? CodeContent.in(settings.code()) : "");
        map.put("timeoutMs", settings.timeoutNs() / NS_PER_MS);
        map.put("keepAliveMs", settings.keepAliveNs() / NS_PER_MS);
        map.put("expectedStartUpMs", settings.expectedStartUpNs() / NS_PER_MS);
        map.put("memoryMb", settings.memoryMb());
        map.put("perSandbox", function.perSandbox());
        map.put("reservedConcurrency", reserved(settings));
        map.put("maxQueued", settings.maxQueued());
        map.put("provisionedRequested", settings.provisionedConcurrency());
        map.put("provisionedAllocated", function.provisionedAllocated());
        map.put("provisionedAvailable", function.provisionedAvailable());
        map.put("spillOvers", function.spillOvers());
        map.put("scaleUpSize", settings.scaleUpSize() == 0 ? null : settings.scaleUpSize());
        map.put("scaleUpTokens", function.scaleUpTokens());
        map.put("labels", settings.labels());
        map.put("inFlight", function.inFlight());
        if (function.bookings() != null) {
            map.put("bookings", Choices.nameOf(function.bookings().mode()));
            map.put("bookingsAllowed", function.bookings().allowed());
            map.put("bookingsHeld", function.bookings().held());
            map.put("bookingsRunning", function.bookings().running());
        }
        map.put("queued", function.queued());
        map.put("sandboxesIdle", function.idle());
        map.put("sandboxesBusy", function.busy());
        map.put("sandboxesStarting", function.starting());
        map.put("startProblem", function.startProblem().isEmpty() ? null : function.startProblem());
        return map;
    }

    /** Reports the cluster epoch, with each token formatted as {@code epoch/number}. */
    public static Map<String, Object> of(final CellEpochInfo epochs) {
        final Map<String, Object> map = fields(epochs);
        map.remove("reason");
        map.replace("newestToken", token(epochs.newestToken()));
        map.replace("highestTokenShown", token(epochs.highestTokenShown()));
        return map;
    }

    private static String token(final long token) {
        return (token >>> TOKEN_EPOCH_SHIFT) + "/" + (token & (1L << TOKEN_EPOCH_SHIFT) - 1);
    }

    /** Returns the reserved concurrency, or null if none is reserved. */
    public static Long reserved(final FunctionSettings settings) {
        return settings.reservedConcurrency() == FunctionSettings.NONE_RESERVED
                ? null
                : settings.reservedConcurrency();
    }

    public static Map<String, Object> of(final WorkerInfo worker) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", worker.name());
        map.put("workerId", Long.toUnsignedString(worker.workerId()));
        map.put("state", worker.state().name());
        map.put("zone", worker.zone());
        map.put("labels", worker.labels());
        map.put("drained", worker.drained());
        map.put(
                "drainRemainingMs",
                worker.drainRemainingNs() < 0 ? null : worker.drainRemainingNs() / NS_PER_MS);
        map.put("suspect", worker.suspect());
        map.put("startFailures", worker.startFailures());
        map.put("endpoint", worker.endpoint());
        map.put("memoryMb", worker.memoryMb());
        map.put("usedMb", worker.usedMb());
        map.put("sandboxes", worker.sandboxes());
        map.put("sandboxesBusy", worker.busy());
        map.put("sandboxesStarting", worker.starting());
        map.put("lastHeardAgeMs", worker.lastHeardAgeNs() / NS_PER_MS);
        map.put("registrationEpoch", worker.registrationEpoch());
        return map;
    }

    public static Map<String, Object> of(final TenantInfo tenant) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", tenant.name());
        map.put("concurrencyLimit", tenant.concurrencyLimit());
        map.put("inFlight", tenant.inFlight());
        map.put("reserved", tenant.reserved());
        map.put("unreservedInFlight", tenant.unreservedInFlight());
        map.put("weight", tenant.weight());
        map.put("queued", tenant.queued());
        map.put("maxQueued", tenant.maxQueued());
        map.put("usedMemoryMb", tenant.usedMemoryMb());
        map.put(
                "memoryQuotaMb",
                tenant.quotas().memoryMb() == 0 ? null : tenant.quotas().memoryMb());
        map.put("codeQuotaMb", tenant.quotas().codeMb() == 0 ? null : tenant.quotas().codeMb());
        map.put("isolation", isolation(tenant));
        return map;
    }

    /** Returns the value of {@code berth tenants set --isolation}. */
    public static String isolation(final TenantInfo tenant) {
        return tenant.requiresMicroVms() ? "microvm" : "any";
    }

    public static Map<String, Object> of(final PolicyInfo policy) {
        final Map<String, Object> map = fields(policy.settings());
        map.put(
                "evacuatedZones",
                IntStream.range(0, ZONES).filter(policy::isEvacuated).boxed().toList());
        if (policy.lease() != null) {
            map.put("leaseMs", policy.lease().leaseNs() / NS_PER_MS);
            map.put("maxPayloadBytes", policy.maxPayloadLength());
        }
        if (policy.outageNs() != null) {
            map.put("outageMs", policy.outageNs() / NS_PER_MS);
        }
        if (policy.storage() != null) {
            map.put("snapshotLogMb", policy.storage().snapshotLogBytes() >> 20);
            map.put("snapshotIntervalMs", policy.storage().snapshotIntervalNs() / NS_PER_MS);
            map.put("keepLogMb", policy.storage().keptLogBytes() >> 20);
        }
        return map;
    }

    public static Map<String, Object> of(final InvocationInfo invocation) {
        final boolean isPlaced =
                invocation.state() == InvocationState.PLACED
                        || invocation.state() == InvocationState.LOST;
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("invocationId", Long.toUnsignedString(invocation.invocationId()));
        map.put("tenant", invocation.tenant());
        map.put("function", invocation.function());
        map.put("state", invocation.state().name());
        map.put("position", isPlaced ? null : invocation.position());
        map.put("cause", isPlaced ? null : invocation.cause().name());
        map.put("worker", isPlaced ? invocation.worker() : null);
        map.put("placement", isPlaced ? invocation.kind().name() : null);
        map.put("cancelling", invocation.cancelling());
        final InvocationInfo.Booking booking = invocation.booking();
        map.put("booking", booking == null ? null : use(booking));
        map.put("bookingRuns", booking == null ? null : booking.lastRun());
        map.put("bookingEnding", booking == null ? null : booking.ending());
        map.put("priority", invocation.priority());
        map.put("ageMs", invocation.ageNs() / NS_PER_MS);
        map.put("placedMs", isPlaced ? invocation.placedNs() / NS_PER_MS : null);
        map.put("deadlineInMs", invocation.remainingNs() / NS_PER_MS);
        map.put(
                "clientId",
                invocation.clientId() == 0 ? null : Long.toUnsignedString(invocation.clientId()));
        map.put("sandboxId", isPlaced ? Long.toUnsignedString(invocation.sandboxId()) : null);
        map.put("token", isPlaced ? Long.toUnsignedString(invocation.token()) : null);
        return map;
    }

    /** Explains a queueing cause that depends on load. Returns null for other causes. */
    public static String meaning(final RejectReason cause) {
        return switch (cause) {
            case NO_CPU ->
                    "NO_CPU: the workers are saturated, so calls wait for running sandboxes; see 'berth workers list'";
            case NO_SERVER ->
                    "NO_SERVER: all slots are busy, or no server is healthy; 'berth servers list' shows which";
            case NO_START_SLOT ->
                    "NO_START_SLOT: the workers with free capacity are busy starting other sandboxes";
            default -> null;
        };
    }

    /** Returns "running" or "idle" as the worker last reported, or "new" before any report. */
    public static String use(final InvocationInfo.Booking booking) {
        if (booking.lastRun() == 0) {
            return "new";
        }
        return booking.running() ? "running" : "idle";
    }

    public static Map<String, Object> of(final HeldCallsInfo held) {
        final Map<String, Object> map = fields(held);
        map.replace("clientId", Long.toUnsignedString(held.clientId()));
        return map;
    }

    public static Map<String, Object> of(final CellStatus status) {
        final Map<String, Object> map = fields(status);
        map.remove("term");
        map.replace("rollingDigest", hex(status.rollingDigest()));
        map.remove("bookings");
        if (status.bookings() != null) {
            map.put("bookings", fields(status.bookings()));
        }
        map.remove("sessions");
        if (status.sessions() != null) {
            final Map<String, Object> sessions = fields(status.sessions());
            sessions.replace(
                    "hosts", status.sessions().hosts().stream().map(Reports::fields).toList());
            map.put("sessions", sessions);
        }
        return map;
    }

    /** Maps a record's component names, which must stay stable, to values. Converts ns to ms. */
    public static Map<String, Object> fields(final Record record) {
        final Map<String, Object> map = new LinkedHashMap<>();
        for (final Map.Entry<String, Object> field : Drafts.values(record).entrySet()) {
            final String name = field.getKey();
            final Object value = field.getValue();
            if (name.endsWith("Ns")) {
                map.put(name.substring(0, name.length() - 2) + "Ms", (long) value / NS_PER_MS);
            } else {
                map.put(name, value instanceof Enum<?> one ? Choices.nameOf(one) : value);
            }
        }
        return map;
    }

    public static String hex(final long digest) {
        return String.format("%016x", digest);
    }
}
