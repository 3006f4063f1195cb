package io.berth.client.explain;

import static io.berth.text.Amounts.duration;

import io.berth.client.ExplainedCall;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.EndText;
import io.berth.client.protocol.Rejection;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;
import io.berth.text.Amounts;
import io.berth.wire.CpuLoad;
import io.berth.wire.MicroVms;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the leader's record of a call into the text of {@code berth explain} and the web console.
 */
public final class CallStory {
    private static final int LAST_ZONE = 63;

    /** Stands in where the leader reports nothing about load. */
    private static final ExplainedCall.Load NO_LOAD =
            new ExplainedCall.Load(0, 0, 0, 0, 0, false, false, false, false, false);

    private final ExplainedCall call;
    private final ExplainedCall.Load load;
    private final String function;

    public CallStory(final ExplainedCall call) {
        this.call = call;
        load = call.load() == null ? NO_LOAD : call.load();
        function =
                call.tenant().isEmpty()
                        ? "a function that did not exist"
                        : call.tenant() + "/" + call.functionName();
    }

    /** Returns the explanation by heading, such as "why queued". */
    public Map<String, String> answers() {
        final Map<String, String> lines = new LinkedHashMap<>();
        lines.put(
                "call",
                call.id()
                        + " of "
                        + function
                        + ", arrived "
                        + duration(call.arrivedAgoNs())
                        + " ago");
        lines.put("outcome", outcome());
        if (call.arrival().ahead() >= 0) {
            lines.put("it found", found());
        }
        if (call.state() == InvocationState.REJECTED) {
            lines.put("why refused", obstacle());
        } else if (call.obstacle().cause() != RejectReason.NONE) {
            lines.put("why queued", obstacle());
        }
        if (!otherWaits().isEmpty()) {
            lines.put("also", otherWaits());
        }
        if (load.amongBookings()) {
            lines.put(
                    "request",
                    "this request asked for a booking while the function had others"
                            + "; its client may have run the call under one of those, without waiting this long");
        }
        if (isOnServer()) {
            lines.put("why this server", whyThisServer());
        } else if (call.kind() != PlacementKind.NONE) {
            if (call.kind() == PlacementKind.COLD) {
                lines.put("why cold", whyCold());
            }
            lines.put("why this worker", whyThisSandbox());
            lines.put("its sandbox", whyStartedThere());
        }
        if (call.placements() > 1) {
            lines.put(
                    "placed again",
                    call.placements()
                            + " placements: its payload did not reach a worker in time, or the worker rejected it");
        }
        if (call.booking()) {
            lines.put("booking", booking());
        }
        if (load.bookedCpuWaitNs() > 0) {
            lines.put(
                    "later calls",
                    "may have waited for CPU in their client, until a booking was free"
                            + "; requests for more bookings waited for CPU during "
                            + duration(load.bookedCpuWaitNs())
                            + " of this one");
        }
        if (!remedy().isEmpty()) {
            lines.put("what helps", remedy());
        }
        return lines;
    }

    /** Returns the call's data and its explanation as a JSON report. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("id", call.id().toString());
        map.put("tenant", call.tenant());
        map.put("function", call.functionName());
        map.put("state", call.state().name());
        map.put("placement", call.kind().name());
        map.put("worker", call.workerName());
        map.put("server", isOnServer() ? call.server() : null);
        map.put("reason", call.obstacle().reason().name());
        map.put("cause", call.obstacle().cause().name());
        map.put("limitCurrent", call.obstacle().limitCurrent());
        map.put("limitAllowed", call.obstacle().limitAllowed());
        map.put("ageMs", call.arrivedAgoNs() / 1_000_000);
        map.put("waitedUs", waitedNs() / 1_000);
        map.put("waitedForCpuUs", call.load() == null ? null : load.cpuWaitNs() / 1_000);
        map.put(
                "waitedForStartSlotUs",
                call.load() == null ? null : load.startSlotWaitNs() / 1_000);
        map.put("runUs", call.runNs() < 0 ? null : call.runNs() / 1_000);
        map.put("bookedRuns", call.booking() ? call.lastRun() : null);
        map.put("answers", answers());
        return map;
    }

    /** Returns how long the call waited for a slot, or has waited so far. */
    public long waitedNs() {
        return call.arrivedAgoNs() - Math.max(0, Math.max(call.placedAgoNs(), call.endedAgoNs()));
    }

    public String outcome() {
        final String when = waitedNs() == 0 ? "immediately" : "after " + duration(waitedNs());
        if (call.state() == InvocationState.QUEUED) {
            return "has waited for " + duration(waitedNs());
        }
        if (call.state() == InvocationState.REJECTED) {
            return "refused "
                    + when
                    + (load.amongBookings() ? ", it got no booking" : ", it did not run");
        }
        if (call.kind() == PlacementKind.NONE && load.amongBookings()) {
            return call.state()
                    + " "
                    + when
                    + " in the queue: its client needed no further booking, disconnected, or cancelled it";
        }
        if (call.kind() == PlacementKind.NONE) {
            return call.state()
                    + " "
                    + when
                    + " in the queue: its caller timed out or disconnected, or the call was cancelled";
        }
        final String placed =
                (call.booking() ? "booked " : "placed ")
                        + call.kind()
                        + " on "
                        + (isOnServer() ? call.server() : call.workerName())
                        + " "
                        + when;
        if (call.state() == InvocationState.PLACED) {
            return placed + ", holds its slot";
        }
        if (call.state() == InvocationState.LOST) {
            return placed + ", LOST with its worker: it may have run";
        }
        if (call.booking() && call.lastRun() == 0 && call.state() == InvocationState.CANCELLED) {
            return placed + ", released unused";
        }
        if (call.booking() && call.state() == InvocationState.CANCELLED) {
            return placed + ", the booking is over: its client disconnected, or it was cancelled";
        }
        if (call.booking()) {
            return placed
                    + ", the booking is over"
                    + (call.state() == InvocationState.COMPLETED ? "" : ": " + call.state());
        }
        return placed
                + ", "
                + call.state()
                + (call.runNs() < 0 ? "" : " in " + duration(call.runNs()));
    }

    /** Describes waits for CPU or a start slot that {@link #obstacle} does not mention. */
    private String otherWaits() {
        return Stream.of(RejectReason.NO_CPU, RejectReason.NO_START_SLOT)
                .filter(cause -> cause != limit() && waitedNs(cause) > 0)
                .map(this::waitedFor)
                .collect(Collectors.joining("; "));
    }

    private long waitedNs(final RejectReason cause) {
        return cause == RejectReason.NO_CPU ? load.cpuWaitNs() : load.startSlotWaitNs();
    }

    private String waitedFor(final RejectReason cause) {
        return "waited for "
                + (cause == RejectReason.NO_CPU ? "CPU" : "a start slot")
                + (waitedNs(cause) > 0 ? " (" + duration(waitedNs(cause)) + ")" : "");
    }

    private String found() {
        final ExplainedCall.Arrival then = call.arrival();
        return "%s: %s idle, %s busy (%s booked), %s starting, and calls waiting: %s"
                .formatted(
                        isOnServer() || limit() == RejectReason.NO_SERVER
                                ? "slots of servers"
                                : "sandboxes",
                        then.idle(),
                        then.busy(),
                        then.booked(),
                        then.starting(),
                        then.ahead());
    }

    private RejectReason limit() {
        return call.obstacle().cause() == RejectReason.NONE
                ? call.obstacle().reason()
                : call.obstacle().cause();
    }

    /** Explains why the call was rejected or queued. */
    public String obstacle() {
        final ExplainedCall.Obstacle met = call.obstacle();
        final String prefix =
                met.reason() == RejectReason.NONE || met.reason() == limit()
                        ? ""
                        : met.reason() + " while it waited: ";
        if (limit() == RejectReason.SANDBOX_EXPECTED) {
            return prefix
                    + "no sandbox was free, so the call waited for one to start or become free";
        }
        final String text =
                EndText.limit(
                        EndReason.of(limit()),
                        function,
                        new Rejection()
                                .set(
                                        met.reason(),
                                        met.cause(),
                                        0,
                                        0,
                                        met.limitCurrent(),
                                        met.limitAllowed()));
        if (limit() == RejectReason.NO_START_SLOT && met.reason() == RejectReason.NO_CAPACITY) {
            return "NO_CAPACITY, no start slot was free: " + text;
        }
        if (limit() == RejectReason.NO_CPU || limit() == RejectReason.NO_START_SLOT) {
            return (met.reason() == RejectReason.NONE ? "" : met.reason() + ", ")
                    + waitedFor(limit())
                    + ": "
                    + text;
        }
        return prefix + limit() + (text.isEmpty() ? "" : ", " + text);
    }

    private boolean isOnServer() {
        return !call.server().isEmpty();
    }

    private String whyThisServer() {
        return call.server()
                + (call.kind() == PlacementKind.WARM
                        ? " had the lowest share of busy slots, or is a home of the call's key"
                        : " had the first free slot when the call was next in the queue")
                + (call.server().equals(call.workerName())
                        ? ""
                        : "; " + call.workerName() + " forwards the calls of that slot");
    }

    private String whyCold() {
        final ExplainedCall.Arrival then = call.arrival();
        if (then.ahead() < 0) {
            return "no sandbox was free; the leader has no further details";
        }
        if (then.idle() > 0) {
            return "the idle sandboxes went to earlier calls, were on saturated workers,"
                    + " or were no longer usable";
        }
        if (then.busy() + then.starting() > 0) {
            return "every sandbox of the function was busy or still starting";
        }
        final String last =
                "the function had no sandbox; the last one was stopped "
                        + duration(then.stoppedAgoNs() - call.arrivedAgoNs())
                        + " earlier, ";
        return switch (then.stopCause()) {
            case IDLE -> last + "because it was idle for longer than the keep-alive time";
            case EVICTED -> last + "evicted to make room for another function";
            case NEW_VERSION -> last + "because the function was redeployed";
            case WORKER -> last + "because its worker was lost, drained or relabelled";
            case START_FAILED -> last + "because it failed to start";
            case AFTER_RUN ->
                    last + "after a run: it timed out or crashed, or no call was expected soon";
            case NONE, SBE_UNKNOWN, NULL_VAL ->
                    "the function had no sandbox, and the leader has no record of an earlier one";
        };
    }

    private String whyThisSandbox() {
        final String why = ruleOfSandbox();
        final String asked =
                call.askedZone() > LAST_ZONE
                        ? ""
                        : call.askedZone() == call.zone()
                                ? ", as requested"
                                : ", no sandbox was available in zone " + call.askedZone();
        return call.workerName() + " (zone " + call.zone() + asked + ")" + why + workerLoad();
    }

    private String ruleOfSandbox() {
        if (load.sandboxByLoad()) {
            return " was less loaded than the worker of the preferred sandbox, which had no free core";
        }
        if (load.joined()) {
            return " had the fullest shared sandbox with a free slot";
        }
        return switch (call.kind()) {
            case WARM -> " had the most recently used idle sandbox";
            case COLD ->
                    " had the first new sandbox to be ready when the call was next in the queue";
            default -> " had the first sandbox to be free when the call was next in the queue";
        };
    }

    private String workerLoad() {
        return load.availableCpu() == 0
                ? ""
                : "; its load with this call was %s (demand %s, available cores %s)"
                        .formatted(
                                String.format(
                                        Locale.ROOT,
                                        "%.2f",
                                        (double) load.cpuDemand() / load.availableCpu()),
                                Amounts.number((double) load.cpuDemand() / CpuLoad.ONE),
                                Amounts.number((double) load.availableCpu() / CpuLoad.ONE));
    }

    private String whyStartedThere() {
        final ExplainedCall.Start start = call.start();
        if (start.startCause() == StartCause.NONE) {
            return "the leader has no record of the sandbox's start";
        }
        final String why =
                switch (start.startCause()) {
                    case PROVISIONED -> "for provisioned concurrency";
                    case EXPECTED -> "ahead of an expected call";
                    case REBALANCE ->
                            "in the background, to move the function off an overloaded or slow worker";
                    default -> "for a queued call";
                };
        final String rule =
                start.policy() == PlacementPolicy.LEAST_LOADED
                        ? "policy least-loaded picks the one with the most free memory"
                        : "policy hybrid picks the requested zone,"
                                + " or the zone with the fewest sandboxes of this function;"
                                + " among sampled workers there it prefers the fewest sandboxes of this function, then the "
                                + (start.highLoad() ? "emptiest" : "fullest");
        return ("started %s%s; %s; the worker had %s MB free and %s of the function's sandboxes,"
                        + " of %s in its zone")
                .formatted(
                        why,
                        start.startNs() < 0 ? "" : ", in " + duration(start.startNs()),
                        start.workers() == 1
                                ? "this was the only worker in use"
                                : "of "
                                        + start.workers()
                                        + " workers "
                                        + (load.workerByLoad()
                                                ? "the policy chose one without a free core, so this less loaded worker was used instead"
                                                : rule)
                                        + (load.avoidedSuspects()
                                                ? "; suspect and faulty workers were avoided"
                                                : ""),
                        start.freeMb(),
                        start.onWorker(),
                        start.inZone());
    }

    private String booking() {
        return ("client %s %s the slot for %s; %s%s; all calls under this booking share its id,"
                        + " and only the first went through the Raft log")
                .formatted(
                        Long.toUnsignedString(call.id().clientId()),
                        call.endedAgoNs() < 0 ? "has held" : "held",
                        duration(call.placedAgoNs() - Math.max(0, call.endedAgoNs())),
                        call.lastRun() == 0
                                ? "its worker has reported no runs"
                                : "runs reported by its worker: " + call.lastRun(),
                        call.runNs() < 0 ? "" : ", recently " + duration(call.runNs()) + " each");
    }

    private String remedy() {
        return switch (limit()) {
            case TENANT_CONCURRENCY, UNRESERVED_CONCURRENCY, TENANT_QUEUE_FULL ->
                    "a higher limit for the tenant: see 'berth tenants set --help'";
            case FUNCTION_CONCURRENCY, FUNCTION_DISABLED ->
                    "a higher reserved concurrency: see 'berth functions set --help'";
            case TENANT_MEMORY ->
                    "a higher memory quota for the tenant, or less memory for the function:"
                            + " see 'berth tenants set --help'";
            case QUEUE_FULL -> "a longer queue for the function: see 'berth functions set --help'";
            case SCALE_UP_RATE ->
                    "provisioned sandboxes, or a higher scale-up rate: see 'berth functions set --help'";
            case NO_CAPACITY, FAIR_SHARE ->
                    "more workers, or less memory for the function: see 'berth workers list'";
            case NO_CPU ->
                    "more workers or CPUs, or fewer other programs on their hosts: 'berth workers list' shows their load";
            case NO_START_SLOT ->
                    "provisioned sandboxes, or more workers: see 'berth functions set --help'";
            case NO_LABELLED_WORKER ->
                    switch ((int) call.obstacle().limitCurrent()) {
                        case MicroVms.REQUIRED -> "a worker with berth.worker.isolation=microvm";
                        case MicroVms.IN_PROCESS -> "a function that runs in a process of its own";
                        default -> "a worker with these labels in berth.worker.labels";
                    };
            case NO_SERVER ->
                    call.obstacle().limitCurrent() == 0
                            ? "a healthy server: 'berth servers list' shows why one fails"
                            : "more servers, or more slots: see 'berth servers attach --help'";
            case START_FAILED -> "'berth functions describe' shows why the last start failed";
            default -> "";
        };
    }
}
