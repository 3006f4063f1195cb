package io.berth.simulation;

import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorRequests.RestoreZone;
import io.berth.placement.message.OperatorRequests.UndrainWorker;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.simulation.model.Call;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Violations of what operators are promised: the heart is told something else than was asked. */
public final class ContractTampering implements Tampering {
    private final UnaryOperator<Call> commands;
    private final UnaryOperator<Call> outputs;

    private ContractTampering(
            final UnaryOperator<Call> commands, final UnaryOperator<Call> outputs) {
        this.commands = commands;
        this.outputs = outputs;
    }

    private static Tampering ofCommands(final String command, final UnaryOperator<Call> change) {
        return new ContractTampering(
                call -> call.name().equals(command) ? change.apply(call) : call, call -> call);
    }

    private static Tampering ofRejections(final UnaryOperator<Call> change) {
        return new ContractTampering(
                call -> call, call -> call.name().equals("rejected") ? change.apply(call) : call);
    }

    /** Replaces each such command with another request. */
    private static Tampering replacing(
            final String command, final Function<Call, IngressMessage> request) {
        final CallRecorder<PlacementCommands> recorder =
                new CallRecorder<>(PlacementCommands.class);
        return ofCommands(
                command,
                call -> {
                    recorder.target().receive(call.number("timestampNs"), request.apply(call));
                    return recorder.take().get(0);
                });
    }

    private static RestoreZone restoring(final Call call, final int zone) {
        return new RestoreZone(call.number("sessionId"), call.number("correlationId"), zone);
    }

    @Override
    public List<Call> entry(final List<Call> entry) {
        return entry.stream().map(commands).toList();
    }

    @Override
    public List<Call> outputs(final List<Call> said) {
        return said.stream().map(outputs).toList();
    }

    // ---- functions

    private static FunctionSettings with(
            final FunctionSettings s,
            final long reserved,
            final int provisioned,
            final int scaleUpSize) {
        return new FunctionSettings(
                s.tenant(),
                s.name(),
                s.kind(),
                s.code(),
                s.timeoutNs(),
                s.keepAliveNs(),
                s.expectedStartUpNs(),
                s.memoryMb(),
                reserved,
                s.maxQueued(),
                provisioned,
                scaleUpSize,
                s.labels());
    }

    private static Tampering ofFunctions(final UnaryOperator<FunctionSettings> change) {
        return ofCommands(
                "createFunction",
                call -> call.with("settings", change.apply(call.argument("settings"))));
    }

    public static Tampering ignoringReservations() {
        return ofFunctions(
                s ->
                        with(
                                s,
                                FunctionSettings.NONE_RESERVED,
                                s.provisionedConcurrency(),
                                s.scaleUpSize()));
    }

    static Tampering reservingOnlyOne() {
        return ofFunctions(
                s ->
                        s.reservedConcurrency() > 1
                                        && s.reservedConcurrency() != FunctionSettings.NONE_RESERVED
                                ? with(s, 1, 0, s.scaleUpSize())
                                : s);
    }

    static Tampering switchingNothingOff() {
        return ofFunctions(
                s ->
                        s.reservedConcurrency() == 0
                                ? with(
                                        s,
                                        FunctionSettings.NONE_RESERVED,
                                        s.provisionedConcurrency(),
                                        s.scaleUpSize())
                                : s);
    }

    static Tampering provisioningNothing() {
        return ofFunctions(s -> with(s, s.reservedConcurrency(), 0, s.scaleUpSize()));
    }

    static Tampering startingWithoutRate() {
        return ofFunctions(
                s -> with(s, s.reservedConcurrency(), s.provisionedConcurrency(), 1_000));
    }

    static Tampering queueingWithoutBound() {
        return ofFunctions(
                s ->
                        new FunctionSettings(
                                s.tenant(),
                                s.name(),
                                s.kind(),
                                s.code(),
                                s.timeoutNs(),
                                s.keepAliveNs(),
                                s.expectedStartUpNs(),
                                s.memoryMb(),
                                s.reservedConcurrency(),
                                1_000,
                                s.provisionedConcurrency(),
                                s.scaleUpSize(),
                                s.labels()));
    }

    // ---- cell, policy, tenants

    static Tampering startingAllAtOnce() {
        return ofCommands(
                "initialiseCell",
                call -> {
                    final ClusterSettings c = call.argument("settings");
                    return call.with("settings", c.with(s -> s.maxStartsPerWorker = 100));
                });
    }

    static Tampering startingAheadWithoutRate() {
        return ofCommands(
                "setPolicy",
                call -> {
                    final PolicySettings p = call.argument("policy");
                    return call.with("policy", p.with(s -> s.provisionSize = 100_000));
                });
    }

    static Tampering forgettingThePolicy() {
        return replacing("setPolicy", call -> restoring(call, 60));
    }

    static Tampering servingOneTenantFirst() {
        return ofCommands(
                "setTenant",
                call ->
                        call.<String>argument("tenant").equals("t0")
                                ? call.with("weight", 1_000)
                                : call);
    }

    // ---- workers

    static Tampering labellingEveryWorker() {
        return ofCommands("workerHello", call -> call.with("labels", "a=1,gpu,no=one,ssd"));
    }

    static Tampering drainingNoWorker() {
        return replacing(
                "drainWorker",
                call ->
                        new UndrainWorker(
                                call.number("sessionId"),
                                call.number("correlationId"),
                                call.argument("worker")));
    }

    static Tampering evacuatingNoZone() {
        return replacing("evacuateZone", call -> restoring(call, (int) call.number("zone")));
    }

    static Tampering drainingForEver() {
        return ofCommands("drainWorker", call -> call.with("deadlineNs", 0L));
    }

    // ---- invocations

    static Tampering servingTheLastClassFirst() {
        return ofCommands(
                "invoke", call -> call.with("priority", (int) (2 - call.number("priority"))));
    }

    static Tampering cancellingNothing() {
        return ofCommands("cancelInvocation", call -> call.with("invocationId", 0L));
    }

    static Tampering miscountingWhatIsInUse() {
        return ofRejections(
                call ->
                        call.number("limitAllowed") > 0
                                ? call.with("limitCurrent", call.number("limitCurrent") + 1)
                                : call);
    }

    static Tampering namingAnotherOwner() {
        return ofRejections(call -> call.with("limitOwnerId", call.number("limitOwnerId") + 1));
    }

    static Tampering tellingNoTime() {
        return ofRejections(call -> call.with("retryAfterNs", 0L));
    }
}
