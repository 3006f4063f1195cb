package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.OperatorRequests.Handover;
import io.berth.placement.message.OperatorRequests.SetIsolation;
import io.berth.placement.state.LabelNames;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.RecentCode;
import io.berth.placement.view.TenantOverview;
import io.berth.schemas.protocol.HandoverStep;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.MicroVms;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules 69 and 70. */
class TenantIsolationRulesTest {
    private static final int OVERHEAD_MB = 200;

    private final Cell cell = Cell.started();
    private final Cell.Client client = cell.client();
    private final Publisher operator = new Publisher(cell);
    private int slot;

    private void require(final boolean requiresMicroVms) {
        cell.out.clear();
        assertEquals(
                RejectReason.NONE,
                operator.say(new SetIsolation(Cell.ADMIN, 1, "acme", requiresMicroVms)));
    }

    private Cell.Worker microVmWorker(final int memoryMb) {
        final Cell.Worker worker = cell.new Worker("vm", 1);
        worker.guestOverheadMb = OVERHEAD_MB;
        worker.hello(cell.newSession(), 1, memoryMb);
        return worker;
    }

    private long function(final SandboxKind kind, final String code) {
        return cell.function(
                FunctionMaker.named("f").kind(kind).code(code).startUpMs(0).settings());
    }

    private void invoke(final long function, final int flags) {
        cell.out.clear();
        client.invoke(slot++, 1, function, flags);
    }

    private void finish(final Cell.Worker worker, final Said placed) {
        worker.event(WorkerEventKind.COMPLETED, placed.longArg(6), placed.longArg(5));
    }

    private long warm(final Cell.Worker worker, final long function) {
        invoke(function, Cell.MAY_WAIT);
        final long sandbox = worker.startLast();
        finish(worker, cell.out.last("placed"));
        return sandbox;
    }

    private void assertRefused(final long function, final int detail) {
        invoke(function, 0);
        final Said rejected = cell.out.only("rejected");
        assertEquals(RejectReason.NO_LABELLED_WORKER, rejected.args()[4]);
        assertEquals(detail, rejected.longArg(7));
        assertFalse(cell.out.has("startSandbox"));
    }

    private void assertStartsOn(final Cell.Worker worker) {
        assertEquals(worker.session, cell.out.only("startSandbox").longArg(0));
    }

    @Test
    void shouldStopWarmSandboxesOfFunctionsAndOldVersionsButNotOfOtherTenants() {
        final Cell.Worker plain = cell.worker("plain");
        final long version = operator.publish(FunctionMaker.named("f").code("old"));
        final long latest = cell.function("f");
        final long foreign = cell.function(FunctionMaker.of("other", "g").settings());
        final List<Long> own = List.of(warm(plain, version), warm(plain, latest));
        warm(plain, foreign);

        require(true);

        assertEquals(
                own, cell.out.all("stopSandbox").stream().map(stop -> stop.longArg(4)).toList());
        assertRefused(version, MicroVms.REQUIRED);
        assertRefused(latest, MicroVms.REQUIRED);
        invoke(foreign, 0);
        assertTrue(cell.out.has("placed"));
    }

    @Test
    void shouldLetARunningCallFinishAndThenStopItsSandbox() {
        final Cell.Worker plain = cell.worker("plain");
        invoke(cell.function("f"), 0);
        final long sandbox = plain.startLast();
        final Said placed = cell.out.last("placed");

        require(true);
        assertFalse(cell.out.has("stopSandbox"));
        finish(plain, placed);

        assertEquals(sandbox, cell.out.only("stopSandbox").longArg(4));
    }

    @Test
    void shouldRevokeABookingEvenDuringAnOwnersHandover() {
        final Cell.Worker plain = cell.worker("plain");
        plain.use();
        invoke(cell.function("f"), Cell.MAY_BOOK);
        plain.startLast();
        assertEquals(
                RejectReason.NONE,
                operator.say(new Handover(Cell.ADMIN, 2, "acme", "f", HandoverStep.BEGIN, 0)));

        require(true);

        assertEquals(plain.session, cell.out.only("revokeToken").longArg(0));
    }

    @Test
    void shouldMoveAStartAndNeverResendIt() {
        final Cell.Worker plain = cell.worker("plain");
        invoke(cell.function("f"), Cell.MAY_WAIT);
        final Cell.Worker vm = microVmWorker(1_024);

        require(true);
        assertStartsOn(vm);
        plain.hello(cell.newSession(), 2, 1_024);

        assertFalse(cell.out.has("startSandbox"));
        assertEquals(2, cell.out.all("stopSandbox").size());
    }

    @Test
    void shouldMoveProvisionedSandboxes() {
        final Cell.Worker plain = cell.worker("plain");
        cell.function(FunctionMaker.named("f").provisioned(1).settings());
        plain.startLast();
        final Cell.Worker vm = microVmWorker(1_024);

        require(true);

        assertEquals(plain.session, cell.out.only("stopSandbox").longArg(0));
        assertStartsOn(vm);
    }

    @Test
    void shouldRunNoHandlerInTheJvmOfAWorkerWithMicroVms() {
        final Cell.Worker vm = microVmWorker(1_024);
        require(true);
        invoke(function(SandboxKind.PROCESS, "a".repeat(64)), 0);
        client.cancel(0, 1);
        final long handler = function(SandboxKind.HANDLER, "shop.Handler");

        // A resent start names the function's present code.
        vm.hello(cell.newSession(), 2, 1_024);
        assertFalse(cell.out.has("startSandbox"));
        vm.event(WorkerEventKind.STOPPED, cell.out.last("stopSandbox").longArg(4), 0);

        assertRefused(handler, MicroVms.IN_PROCESS);
    }

    @Test
    void shouldBelieveNoTypedLabelAndNoChangeOfARunningWorker() {
        require(true);
        final Cell.Worker worker = cell.new Worker("plain", 1);
        worker.labels = MicroVms.LABEL;
        assertEquals("helloRejected", worker.hello(cell.newSession(), 1, 1_024).name());
        worker.labels = "isolation=microvm,microvm";
        assertEquals("workerWelcome", worker.hello(cell.newSession(), 2, 1_024).name());
        worker.guestOverheadMb = OVERHEAD_MB;
        assertEquals("helloRejected", worker.hello(cell.newSession(), 3, 1_024).name());

        assertRefused(cell.function("f"), MicroVms.REQUIRED);
    }

    @Test
    void shouldKeepTheRequirementThroughUpdatesAndSnapshotsUntilItIsLifted() {
        final Cell.Worker plain = cell.worker("plain");
        require(true);
        cell.tenantLimit("acme", 500);
        final long function =
                cell.function(FunctionMaker.named("f").labels("runtime/python3.12").settings());
        cell.machine = Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput());
        assertRefused(function, MicroVms.REQUIRED);
        invoke(function, Cell.MAY_WAIT);

        require(false);

        assertStartsOn(plain);
    }

    @Test
    void shouldHintAtCodeOnlyWhereItWouldBeCompiledInAMicroVm() {
        cell.worker("plain");
        final Cell.Worker vm = microVmWorker(1_024);
        require(true);
        function(SandboxKind.PROCESS, "a".repeat(64));
        final ClusterDirectory directory = cell.machine.keepJournal().directory();
        final RecentCode.Function code = directory.recentCode(0, Long.MIN_VALUE).functions().get(0);

        for (final long labels : new long[] {code.labels(), code.requiredLabels()}) {
            assertEquals(
                    List.of(vm.id),
                    directory.candidates().stream()
                            .filter(one -> (one.labels() & labels) == labels)
                            .map(ClusterDirectory.Candidate::id)
                            .toList());
        }
    }

    @Test
    void shouldShowDeploymentsOnlyTheWorkersThatTheTenantMayUse() {
        cell.worker("plain");
        microVmWorker(1_024);
        require(true);
        final CallJournal journal = cell.machine.keepJournal();

        assertEquals(
                List.of("vm"),
                journal.tenant("acme").overview("").workers().stream()
                        .map(TenantOverview.Worker::name)
                        .toList());
        assertEquals(2, journal.tenant("other").overview("").workers().size());
    }

    @Test
    void shouldChangeNothingBelowItsLevelOrWithoutRoomForTheLabel() {
        final SetIsolation command = new SetIsolation(Cell.ADMIN, 1, "new", true);
        for (int i = 0; i < LabelNames.MAX_LABELS; i++) {
            cell.function(FunctionMaker.named("f").labels("l" + i).settings());
        }

        assertEquals(
                RejectReason.UNSUPPORTED_VERSION,
                new Publisher(Cell.startedAtLevel(3)).say(command));
        assertEquals(RejectReason.TOO_MANY_LABELS, operator.say(command));
        assertEquals(1, cell.machine.state().tenants.size());
    }

    @ParameterizedTest
    @CsvSource({"327, 0", "328, 1", "655, 1", "656, 2"})
    void shouldCountTheOverheadForTheWorkerButNotForTheTenant(
            final int memoryMb, final int sandboxes) {
        microVmWorker(memoryMb);

        cell.function(FunctionMaker.named("f").provisioned(5).settings());

        final PlacementState state =
                Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput()).state();
        assertEquals(sandboxes, cell.out.all("startSandbox").size());
        assertEquals(
                memoryMb - OVERHEAD_MB - sandboxes * (128 + OVERHEAD_MB), state.workers.freeMb(0));
        assertEquals(sandboxes * 128, state.tenants.get(0, TenantTable.USED_MB));
    }

    @ParameterizedTest
    @CsvSource({"128, 1", "129, 2", "456, 2", "457, 3", "784, 3", "785, 0"})
    void shouldEvictJustEnoughGuests(final int memoryMb, final int evicted) {
        final Cell.Worker vm = microVmWorker(3 * (128 + OVERHEAD_MB));
        for (int i = 0; i < 3; i++) {
            warm(vm, cell.function("f" + i));
        }

        invoke(
                cell.function(FunctionMaker.named("large").memoryMb(memoryMb).settings()),
                Cell.MAY_WAIT);

        assertEquals(evicted, cell.out.all("stopSandbox").size());
    }
}
