package io.berth.simulation.reference;

import static io.berth.wire.InvokeFlags.MAY_BOOK;
import static io.berth.wire.InvokeFlags.MAY_WAIT;
import static io.berth.wire.InvokeFlags.PREVIOUS_ENDED;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.ReportedLoad;
import io.berth.simulation.reference.NaiveRecords.Client;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.NaiveReport;
import io.berth.simulation.reference.NaiveRecords.Request;
import io.berth.simulation.reference.NaiveRecords.RequestState;
import io.berth.simulation.reference.NaiveRecords.Tenant;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.wire.InvokeFlags;
import java.util.List;

/** Applies Raft log entries to the reference model, after validating their senders. */
final class EntryReader {
    private static final long LONGEST_LEASE_NS = 30_000_000_000L;
    private static final long RENEW_NS = 250_000_000L;

    private final NaiveCluster cell;
    private final Admission admission;
    private final MoveFollower moves;
    private final Hellos hellos;
    private long leaseRaisedNs;

    EntryReader(final NaiveCluster cell, final Admission admission, final MoveFollower moves) {
        this.moves = moves;
        this.cell = cell;
        this.admission = admission;
        hellos = new Hellos(cell);
    }

    void read(final List<Call> entry, final List<Call> said) {
        final Call command = entry.get(0);
        if (command.name().equals("newTerm")) {
            cell.firstOfTerm(command.number("timestampNs"));
            final long level =
                    command.has("featureLevel")
                            ? command.number("featureLevel")
                            : FeatureLevel.NEWEST;
            cell.level = (int) Math.max(cell.level, level);
            return;
        }
        cell.advance(command.number("timestampNs"));
        apply(entry, said);
        cell.sweep();
    }

    private void apply(final List<Call> entry, final List<Call> said) {
        final Call command = entry.get(0);
        if (cell.settings == null) {
            initialise(command, said);
        } else if (command.name().equals("sessionClosed")) {
            cell.sessionClosed(command.number("sessionId"));
        } else if (command.name().equals("clientHello")) {
            hellos.ofClient(command, said);
        } else if (command.name().equals("workerHello")) {
            hellos.ofWorker(command, said);
        } else if (command.has("workerId")) {
            ofWorker(entry);
        } else if (command.has("clientId")) {
            ofClient(entry, said);
        } else if (command.name().equals("describeTenantDocument") && cell.level >= 3) {
            final String told = the("tenantDocument", said).argument("document");
            if (!told.equals(documentOf(command))) {
                throw new CheckFailure(
                        "an operator is told the document "
                                + told
                                + " in place of "
                                + documentOf(command));
            }
        } else if (said.stream().anyMatch(one -> one.name().equals("adminResult"))) {
            ofOperator(command, the("adminResult", said));
        }
    }

    private static Call the(final String name, final List<Call> said) {
        return said.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
    }

    // ---- operators

    private void initialise(final Call command, final List<Call> said) {
        if (command.name().equals("initialiseCell")
                && the("adminResult", said).argument("reason").toString().equals("NONE")) {
            cell.settings = command.argument("settings");
            cell.policy = PolicySettings.defaults(cell.settings.bestOf());
        }
    }

    private void ofOperator(final Call command, final Call result) {
        final String reason = result.argument("reason").toString();
        if (reason.startsWith("TOO_MANY")
                || reason.equals("INVALID_ARGUMENT") && !command.name().equals("setLease")) {
            return;
        }
        final String expected =
                switch (command.name()) {
                    case "createFunction" -> createFunction(command, result);
                    case "deleteFunction" -> deleteFunction(command);
                    case "setBookings" -> setBookings(command);
                    case "setPerSandbox" -> setPerSandbox(command);
                    case "setLease" -> setLease(command.number("leaseNs"));
                    case "setMaxPayload" -> {
                        final int length = (int) command.number("maxPayloadLength");
                        cell.settings = cell.settings.with(s -> s.maxPayloadLength = length);
                        yield "NONE";
                    }
                    case "setTenant" -> setTenant(command, result);
                    case "setIsolation" -> setIsolation(command);
                    case "setTenantDocument" -> setTenantDocument(command);
                    case "setPolicy" -> {
                        cell.change(command.<PolicySettings>argument("policy"));
                        yield "NONE";
                    }
                    case "drainWorker", "undrainWorker" -> drain(command);
                    case "forgetWorker" -> forget(command);
                    case "evacuateZone" -> {
                        cell.evacuate((int) command.number("zone"), command.number("deadlineNs"));
                        yield "NONE";
                    }
                    case "restoreZone" -> {
                        cell.restore((int) command.number("zone"));
                        yield "NONE";
                    }
                    case "cancelInvocation" -> cancelInvocation(command);
                    default -> reason;
                };
        if (!expected.equals(reason)) {
            throw new CheckFailure(
                    "an operator is told " + reason + " in place of " + expected + ": " + command);
        }
    }

    private String createFunction(final Call command, final Call result) {
        final FunctionSettings wanted = command.argument("settings");
        final Function before = cell.function(wanted.tenant(), wanted.name());
        final String verdict = cell.verdict(before, wanted);
        if (verdict.equals("NONE") && result.number("id") != 0) {
            final Function function = cell.function(result.number("id"), wanted);
            if (function.version != result.number("version")
                    || before != null && before != function) {
                throw new CheckFailure(
                        "version "
                                + function.version
                                + " is expected for function "
                                + function.id
                                + ": "
                                + result);
            }
        }
        return verdict;
    }

    private String deleteFunction(final Call command) {
        final Function function =
                cell.function(command.argument("tenant"), command.argument("name"));
        if (function == null) {
            return "UNKNOWN_FUNCTION";
        }
        cell.delete(function);
        return "NONE";
    }

    private String setBookings(final Call command) {
        final Function function =
                cell.function(command.argument("tenant"), command.argument("name"));
        if (function == null) {
            return "UNKNOWN_FUNCTION";
        }
        function.bookings = command.argument("mode");
        return "NONE";
    }

    private String setPerSandbox(final Call command) {
        final Function function =
                cell.function(command.argument("tenant"), command.argument("name"));
        if (function == null) {
            return "UNKNOWN_FUNCTION";
        }
        cell.setPerSandbox(function, (int) command.number("perSandbox"));
        return "NONE";
    }

    private String setLease(final long leaseNs) {
        if (leaseNs < cell.settings.leaseNs() || leaseNs > LONGEST_LEASE_NS) {
            return "INVALID_ARGUMENT";
        }
        leaseRaisedNs = leaseNs - cell.settings.leaseNs();
        return "NONE";
    }

    private String setTenant(final Call command, final Call result) {
        final Tenant tenant = cell.tenant(command.argument("tenant"));
        final int limit = (int) command.number("concurrencyLimit");
        final String verdict = cell.verdict(tenant, limit);
        if (tenant.index != result.number("id")) {
            throw new CheckFailure(
                    "tenant " + tenant.index + " is reported with a different ID: " + result);
        }
        if (verdict.equals("NONE")) {
            tenant.limit = limit;
            tenant.weight = (int) command.number("weight");
            tenant.maxQueued = (int) command.number("maxQueued");
        }
        return verdict;
    }

    private String setIsolation(final Call command) {
        if (cell.level < 4) {
            return "UNSUPPORTED_VERSION";
        }
        cell.isolate(cell.tenant(command.argument("tenant")), command.argument("requiresMicroVms"));
        return "NONE";
    }

    private String setTenantDocument(final Call command) {
        if (cell.level < 3) {
            return "UNSUPPORTED_VERSION";
        }
        if (documentOf(command).equals(command.argument("document"))) {
            return "NONE";
        }
        if (!documentOf(command).equals(command.argument("expected"))) {
            return "ALREADY_EXISTS";
        }
        cell.tenant(command.argument("tenant")).document = command.argument("document");
        return "NONE";
    }

    private String documentOf(final Call command) {
        return cell.find(command.<String>argument("tenant")).document;
    }

    private String forget(final Call command) {
        final Worker worker = cell.workerNamed(command.argument("worker"));
        if (worker == null) {
            return "UNKNOWN_WORKER";
        }
        if (worker.isConnected()) {
            return "WORKER_ID_IN_USE";
        }
        cell.end(worker);
        return "NONE";
    }

    private String drain(final Call command) {
        final Worker worker = cell.workerNamed(command.argument("worker"));
        if (worker == null || worker.isDead()) {
            return "UNKNOWN_WORKER";
        }
        if (command.name().equals("drainWorker")) {
            cell.drain(worker, command.number("deadlineNs"));
        } else {
            cell.undrain(worker);
        }
        return "NONE";
    }

    private String cancelInvocation(final Call command) {
        final Invocation invocation = cell.open.get(command.number("invocationId"));
        if (invocation == null) {
            return "UNKNOWN_INVOCATION";
        }
        cell.cancel(invocation);
        return "NONE";
    }

    // ---- clients

    private void ofClient(final List<Call> entry, final List<Call> said) {
        final Call command = entry.get(0);
        final Client client = cell.clients.get(command.number("clientId"));
        if (client == null || client.left) {
            cell.expected.add("unknown client " + command.number("clientId"));
        } else if (client.sessionId == command.number("sessionId")) {
            switch (command.name()) {
                case "heldCalls" -> {} // affects no decision

                case "ownWorker" ->
                        client.ownWorkerId = cell.level < 5 ? 0 : command.number("ownWorkerId");
                case "clientGoodbye" -> cell.goodbye(client);
                case "beginClientResync" ->
                        entry.stream()
                                .filter(asked -> asked.has("requestSlot"))
                                .forEach(asked -> ofRequest(client, asked, said));
                default -> ofRequest(client, command, said);
            }
        }
    }

    private void ofRequest(final Client client, final Call command, final List<Call> said) {
        final int slot = (int) command.number("requestSlot");
        final long sequence = command.number("sequence");
        if (slot >= client.requests.length) {
            if (!command.name().equals("release")) {
                cell.say(client, slot, sequence, "rejected BAD_SLOT");
            }
            return;
        }
        switch (command.name()) {
            case "cancel" -> cell.cancel(client, slot, sequence);
            case "release" -> cell.release(client, slot, sequence, command.number("token"));
            case "clientResyncRequest" -> cell.resync(client, slot, sequence);
            case "invoke" -> invoke(client, slot, command, said);
            default -> throw new IllegalArgumentException(command.toString());
        }
    }

    private void invoke(
            final Client client, final int slot, final Call invoke, final List<Call> said) {
        final Request request = client.requests[slot];
        final long sequence = invoke.number("sequence");
        if (sequence < request.sequence) {
            cell.say(client, slot, sequence, "rejected STALE_SEQUENCE");
        } else if (sequence == request.sequence) {
            repeat(client, slot, request, invoke);
        } else {
            final int flags = (int) invoke.number("flags");
            cell.acknowledge(request, (flags & PREVIOUS_ENDED) != 0);
            request.sequence = sequence;
            request.functionId = invoke.number("functionId");
            request.flags = flags;
            request.payloadLength = invoke.number("payloadLength");
            final Invocation invocation = new Invocation();
            invocation.client = client;
            invocation.slot = slot;
            invocation.sequence = sequence;
            invocation.payloadLength = request.payloadLength;
            invocation.function = cell.functions.get(request.functionId);
            invocation.priority = (int) invoke.number("priority");
            invocation.zone = (int) invoke.number("zone");
            invocation.mayWait = (flags & MAY_WAIT) != 0;
            invocation.mayBook = (flags & MAY_BOOK) != 0;
            invocation.holdsCalls = (flags & InvokeFlags.HOLDS_CALLS) != 0;
            invocation.followsAdvice = (flags & InvokeFlags.FOLLOWS_ADVICE) != 0;
            invocation.deadlineAtNs = cell.nowNs + invoke.number("deadlineNs");
            admission.admit(invocation, request, (flags & MAY_WAIT) != 0, said);
        }
    }

    private void repeat(
            final Client client, final int slot, final Request request, final Call invoke) {
        final boolean isSame =
                request.state == RequestState.TOMBSTONE
                        || request.functionId == invoke.number("functionId")
                                && request.flags == invoke.number("flags")
                                && request.payloadLength == invoke.number("payloadLength");
        if (isSame) {
            cell.sayCurrent(client, slot);
        } else {
            cell.say(client, slot, request.sequence, "rejected ID_REUSED");
        }
    }

    // ---- workers

    private void ofWorker(final List<Call> entry) {
        final Call command = entry.get(0);
        final Worker worker = heard(command);
        if (worker == null) {
            return;
        }
        switch (command.name()) {
            case "workerGoodbye" -> cell.end(worker);
            case "beginWorkerEvents" -> {
                events(worker, entry);
                acknowledge(worker);
            }
            case "beginWorkerReport" -> report(worker, entry);
            case "beginBookingUse" -> use(worker, entry);
            case "workerPulse" -> pulse(worker, command);
            default -> acknowledge(worker);
        }
    }

    /** Returns the sender, or null unless it is connected with this session and registration. */
    private Worker heard(final Call command) {
        final long id = command.number("workerId");
        final Worker worker = cell.workers.get(id);
        final boolean isOfSession =
                worker != null && worker.sessionId == command.number("sessionId");
        if (worker == null
                || !worker.isConnected()
                || isOfSession && worker.registrationEpoch != command.number("registrationEpoch")) {
            cell.expected.add("unknown worker " + id);
            return null;
        }
        final long applied =
                command.has("lastCommandApplied") ? command.number("lastCommandApplied") : 0;
        if (!isOfSession || applied > worker.lastCommandIssued) {
            return null;
        }
        cell.heard(worker);
        return worker;
    }

    private void pulse(final Worker worker, final Call pulse) {
        final ReportedLoad load = pulse.argument("load");
        if (load != null && cell.level >= LoadRules.LEVEL) {
            // Count the commands that this entry issued before the acknowledgement.
            final long issued =
                    cell.said.stream()
                            .takeWhile(one -> !one.name().equals("workerAck"))
                            .filter(
                                    one ->
                                            one.has("commandNumber")
                                                    && one.number("workerId") == worker.id)
                            .mapToLong(one -> one.number("commandNumber"))
                            .reduce(worker.lastCommandIssued, Math::max);
            cell.load.report(worker, load, issued - pulse.number("lastCommandApplied"));
        }
        acknowledge(worker);
    }

    private void acknowledge(final Worker worker) {
        cell.command(worker, "ack " + worker.lastEventApplied);
        final long untilNs =
                cell.nowNs + cell.settings.workerShortGraceNs() + leaseRaisedNs * 65 / 64;
        if (leaseRaisedNs > 0
                && worker.takesBookings
                && untilNs >= worker.leasedUntilNs + RENEW_NS) {
            worker.leasedUntilNs = untilNs;
            cell.command(worker, "lease " + (cell.settings.leaseNs() + leaseRaisedNs));
        }
    }

    /** Applies worker events in order, skipping duplicates and all events after a gap. */
    private void events(final Worker worker, final List<Call> entry) {
        long number = entry.get(0).number("firstEventNumber");
        for (final Call event : entry) {
            if (event.name().equals("workerEvent") && number++ == worker.lastEventApplied + 1) {
                worker.lastEventApplied++;
                final RefuseReason refusal = event.argument("refuseReason");
                cell.event(
                        worker,
                        event.number("sandboxId"),
                        (int) event.number("sandboxSlot"),
                        event.number("token"),
                        event.number("durationNs"),
                        event.<WorkerEventKind>argument("kind"),
                        refusal == RefuseReason.UNKNOWN_SANDBOX || refusal == RefuseReason.BUSY);
            }
        }
    }

    private void use(final Worker worker, final List<Call> entry) {
        worker.takesBookings = true;
        for (final Call one : entry) {
            if (one.name().equals("bookingRuns")) {
                final Invocation booking = cell.used(worker, one);
                if (booking != null && one.number("runs") > 0) {
                    moves.bookingRan(booking, one.number("runs"));
                }
            }
        }
    }

    private void report(final Worker worker, final List<Call> entry) {
        final Call begin = entry.get(0);
        final NaiveReport part =
                new NaiveReport(
                        begin.number("reportId"),
                        begin.number("lastCommandApplied"),
                        begin.number("lastEventSent"));
        if (cell.report(worker, part, (int) begin.number("chunk"))) {
            for (final Call slot : entry) {
                if (slot.name().equals("workerReportSlot")) {
                    cell.reported(
                            worker,
                            slot.number("sandboxId"),
                            (int) slot.number("sandboxSlot"),
                            slot.number("lastToken"),
                            slot.number("runningToken"));
                }
            }
            if (begin.<Boolean>argument("last")) {
                cell.judge(worker);
            }
        }
    }
}
