package io.berth.simulation;

import static io.berth.simulation.LoadScene.expect;
import static io.berth.simulation.Scenario.FUNCTION;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.message.VersionMessages.ListVersions;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.wire.Route;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Scripted histories for rules 66 to 68. Each begins with one lasting booking of a function that
 * reserves two slots.
 */
final class OutageScenarios {
    static final Map<String, Consumer<OutageScenarios>> ALL =
            new TreeMap<>(
                    Map.of(
                            "all nodes away", OutageScenarios::nodesAway,
                            "a worker and a client cut off", OutageScenarios::cutOff,
                            "an outage policy that is lowered", OutageScenarios::lowered,
                            "a restore that hides a standing booking", OutageScenarios::hidden,
                            "a lasting booking that is recalled", OutageScenarios::recalled,
                            "a lasting booking at the limit", OutageScenarios::atLimit,
                            "a lasting booking that is not used", OutageScenarios::unused,
                            "a begin timeout without a leader", OutageScenarios::beginTimeout,
                            "a long election", OutageScenarios::longElection,
                            "all workers silent", OutageScenarios::massSilence));

    static {
        ALL.put("a client that returns late", OutageScenarios::lateClient);
        ALL.put("a warm version under another name", OutageScenarios::otherName);
        ALL.put("a client cut off alone", OutageScenarios::alone);
        ALL.put("a lasting booking out of reach", OutageScenarios::outOfReach);
    }

    private static final long POLICY_NS = 40 * SECOND;

    private final Scenario scenario;
    private final World world;
    private SimulatedWorker host;

    OutageScenarios(final Tampering tampering) {
        scenario =
                new Scenario(
                        Scenario.quiet(2, 3).withOutages(true).withoutCopies(),
                        any -> any.cluster.becomePunctual(),
                        10 * MS,
                        tampering);
        world = scenario.world();
    }

    Scenario scenario() {
        return scenario;
    }

    void run(final String name) {
        world.operator.setOutage(POLICY_NS);
        reserve(2);
        if (!name.contains("restore")) {
            warm();
        }
        ALL.get(name).accept(this);
        scenario.finish();
    }

    private void reserve(final int slots) {
        world.operator.createFunction(Scenario.settings(slots));
        scenario.pass(2 * SECOND);
    }

    private void warm() {
        scenario.warm().pass(3 * SECOND);
        host = world.workerAt(scenario.lastPlaced().argument("workerEndpoint"));
    }

    private SimulatedCall start(final int client) {
        return world.clients.get(client).call(FUNCTION, 60 * SECOND, 2 * SECOND, false, false);
    }

    private SimulatedCall call(final int client) {
        final SimulatedCall call = start(client);
        scenario.awaitEnd(call);
        return call;
    }

    private void servesFor(final int seconds) {
        for (int i = 0; i < seconds; i++) {
            expect(Scenario.ran(call(0)), "a warm function is not served");
            scenario.pass(SECOND);
        }
    }

    /** Returns how many of two long calls of the second client run at the same time. */
    private int concurrencyOfOther() {
        scenario.runsTake(4 * SECOND);
        final List<SimulatedCall> calls = List.of(start(1), start(1));
        calls.forEach(scenario::awaitEnd);
        scenario.runsTake(10 * MS);
        return (int) calls.stream().filter(Scenario::ran).count();
    }

    private long sinceStrandedNs() {
        return world.heart
                .directory()
                .sinceStrandedNs(FunctionCatalog.tenantOf(FUNCTION), FUNCTION);
    }

    private int strandedWorkers(final String tenant) {
        return world.heart.directory().strandedWorkers(tenant).size();
    }

    private void nodesAway() {
        servesFor(3);
        expect(scenario.logged("invoke") == 1, "a warm call needs a log entry");
        world.cluster.killLeader();
        world.cluster.closeAllSessionsSoon();
        servesFor(36);
        expect(
                start(1).reason == EndReason.UNAVAILABLE,
                "a call without a booking is not refused at once");
        scenario.pass(5 * SECOND);
        final SimulatedCall late =
                scenario.client().call(FUNCTION, 60 * SECOND, 25 * SECOND, false, false);
        scenario.pass(1_100 * MS);
        expect(late.end == ClientEnd.NOT_RUN, "a call runs or waits beyond the policy");
        world.cluster.elect(0);
        world.cluster.logAllCloses();
        scenario.pass(5 * SECOND);
        servesFor(1);
        expect(scenario.said("startSandbox") == 1, "the sandbox was lost");
    }

    private void cutOffWithClient() {
        host.cutOff(3 * POLICY_NS);
        scenario.client().cutOff(3 * POLICY_NS);
    }

    private void cutOff() {
        cutOffWithClient();
        servesFor(30);
        expect(concurrencyOfOther() == 1, "the other side does not get its half of the limit");
        expect(sinceStrandedNs() == 0, "a retry overlooks the dead worker");
        expect(
                strandedWorkers(FunctionCatalog.tenantOf(FUNCTION)) == 1
                        && strandedWorkers("other") == 0,
                "a change of a secret overlooks the dead worker");
        scenario.pass(25 * SECOND);
        expect(
                concurrencyOfOther() == 2 && sinceStrandedNs() > 0,
                "a stranded slot is never freed");
        expect(
                strandedWorkers(FunctionCatalog.tenantOf(FUNCTION)) == 0,
                "no change of a secret is ever confirmed");
    }

    private void lowered() {
        cutOffWithClient();
        world.operator.setOutage(0);
        servesFor(30);
    }

    private void hidden() {
        world.heart.copy();
        warm();
        cutOffWithClient();
        world.cluster.killLeader();
        world.cluster.restore(2, world.random("restore"));
        world.heart.restore(0);
        world.checker.restored(2);
        world.cluster.elect(0);
        servesFor(6);
        world.operator.raiseCellEpoch(2, 10 * SECOND);
        servesFor(18);
        expect(
                concurrencyOfOther() == 1 && sinceStrandedNs() == 0,
                "a hidden booking is not allowed for");
        expect(
                world.heart.directory().hasHiddenBookings(),
                "a change of a secret overlooks the hidden booking");
        scenario.pass(POLICY_NS);
        expect(concurrencyOfOther() == 2, "the limit stays halved");
        expect(
                !world.heart.directory().hasHiddenBookings(),
                "no change of a secret is ever confirmed");
    }

    private void recalled() {
        reserve(4);
        expect(
                Scenario.ran(call(1))
                        && !scenario.lastPlaced().argument("kind").toString().equals("COLD"),
                "an idle booking causes a cold call");
        scenario.pass(10 * SECOND);
        world.cluster.killLeader();
        scenario.pass(10 * SECOND);
        expect(
                Scenario.ran(call(0)) && Scenario.ran(call(1)),
                "a recalled booking is not replaced");
        world.cluster.elect(0);
    }

    private void atLimit() {
        expect(concurrencyOfOther() == 2, "an idle booking lowers the limit");
    }

    private void unused() {
        final long keepAliveNs = Scenario.settings(2).keepAliveNs();
        scenario.pass(keepAliveNs - 5 * SECOND);
        expect(world.checker.state().held().size() == 1, "a lasting booking ends early");
        scenario.pass(10 * SECOND);
        expect(world.checker.state().sandboxes().isEmpty(), "a sandbox outlasts its keep-alive");
    }

    private void beginTimeout() {
        world.operator.setOutage(0);
        scenario.pass(2 * SECOND);
        call(1);
        world.cluster.killLeader();
        final SimulatedCall call = start(1);
        scenario.pass(2_100 * MS);
        expect(call.reason == EndReason.UNAVAILABLE, "a call outlasts its begin timeout");
        world.cluster.elect(0);
        scenario.pass(5 * SECOND);
        expect(call.begins == 0, "a refused call runs later");
    }

    private void longElection() {
        final List<SimulatedSession> before =
                world.workers.stream().map(SimulatedWorker::session).toList();
        world.workers.forEach(worker -> worker.loginNs = SECOND);
        scenario.changeLeader(15 * SECOND, 0);
        scenario.pass(10 * SECOND);
        expect(
                before.equals(world.workers.stream().map(SimulatedWorker::session).toList()),
                "a worker gives up its session");
    }

    private void massSilence() {
        final Set<Long> before = Set.copyOf(world.checker.state().workers().keySet());
        for (int i = 0; i < world.workers.size(); i++) {
            world.workers.get(i).cutOff((i + 1) * 20 * SECOND);
        }
        scenario.pass(70 * SECOND);
        expect(
                before.equals(world.checker.state().workers().keySet()),
                "a silent fleet is declared dead");
    }

    private void alone() {
        scenario.client().cutOff(POLICY_NS);
        servesFor(10);
        expect(!scenario.client().protocol.isCutOff(), "a client that serves counts as useless");
        scenario.pass(20 * SECOND);
        expect(
                call(0).end == ClientEnd.NOT_RUN && scenario.client().protocol.isCutOff(),
                "a client does not notice that it alone is cut off");
    }

    private void outOfReach() {
        world.payloads.breakConnection(scenario.client().name(), host.name(), 30 * SECOND);
        final SimulatedCall call = start(0);
        scenario.pass(5 * SECOND);
        expect(Scenario.ran(call), "a call waits for a worker that it cannot reach");
        scenario.pass(30 * SECOND);
        expect(call.begins == 1, "a call also runs on the worker that it has left");
    }

    private void lateClient() {
        scenario.client().cutOff(30 * SECOND);
        scenario.changeLeader(3 * SECOND, 0);
        servesFor(35);
    }

    private void otherName() {
        reserve(4);
        change(FunctionAction.PUBLISH, "");
        change(FunctionAction.SET_ALIAS, "live");
        expect(runs(":live"), "the alias does not run");
        scenario.pass(3 * SECOND);
        world.cluster.killLeader();
        scenario.pass(10 * SECOND);
        expect(runs(":1") && runs(":$LATEST"), "a warm version is refused under another name");
        expect(!runs(":2") && !runs(":other"), "an unknown version runs");
        world.cluster.elect(0);
    }

    private void change(final FunctionAction action, final String alias) {
        world.operator.say(
                (session, id) ->
                        new ListVersions(
                                session, id, 0, FunctionCatalog.tenantOf(FUNCTION), FUNCTION));
        scenario.pass(SECOND);
        final Call page = scenario.last("versionPage");
        world.operator.say(
                (session, id) ->
                        new ChangeFunction(
                                action,
                                Route.to(alias.isEmpty() ? 0 : 1),
                                0,
                                FunctionCatalog.tenantOf(FUNCTION),
                                FUNCTION,
                                alias,
                                new Guard(
                                        session,
                                        id,
                                        page.number("functionId"),
                                        page.number("revision"),
                                        "")));
        scenario.pass(SECOND);
    }

    private boolean runs(final String qualifier) {
        final SimulatedCall call =
                scenario.client().call(FUNCTION + qualifier, 60 * SECOND, 5 * SECOND, false, false);
        scenario.awaitEnd(call);
        return Scenario.ran(call);
    }
}
