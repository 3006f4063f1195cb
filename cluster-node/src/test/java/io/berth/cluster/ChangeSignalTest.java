package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.Cell;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.RecentCode;
import io.berth.schemas.protocol.SandboxKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ChangeSignalTest {
    private final Cell cell = Cell.started();
    private final CallJournal journal = cell.machine.keepJournal();
    private final ChangeSignal signal = new ChangeSignal();

    private void deploy(final String digit, final SandboxKind kind) {
        cell.pass(1);
        cell.function(
                new FunctionSettings(
                        "acme", digit, kind, digit.repeat(64), Cell.MS, Cell.MS, 0, 128, 1, 1));
        signal.onChange();
        signal.poll(journal);
    }

    @Test
    void shouldCoverEveryProcessFunctionThatWasDeployedSinceTheNodeBeganToLead()
            throws InterruptedException {
        deploy("1", SandboxKind.PROCESS);
        journal.leads(true);
        signal.poll(journal);
        deploy("2", SandboxKind.PROCESS);
        deploy("3", SandboxKind.SYNTHETIC);
        deploy("4", SandboxKind.PROCESS);

        final List<RecentCode.Function> deployed =
                journal.directory().recentCode(0, signal.await().timestampNs()).functions();

        assertEquals(
                List.of("2 2", "4 0"),
                deployed.stream()
                        .map(one -> one.digest().charAt(0) + " " + one.ageNs() / Cell.MS)
                        .toList());
    }

    @Test
    void shouldTellANewWorkerFromOneThatWasThere() throws InterruptedException {
        cell.worker("old", 1, 128);
        signal.poll(journal);
        journal.leads(true);
        cell.worker("new", 2, 256);
        signal.poll(journal);

        final long epoch = signal.await().registrationEpoch();

        assertEquals(
                List.of(256),
                journal.directory().candidates().stream()
                        .filter(worker -> worker.firstEpoch() > epoch)
                        .map(worker -> worker.memoryMb())
                        .toList());
    }
}
