package io.berth.simulation.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.simulation.view.StateView;
import java.util.List;
import org.junit.jupiter.api.Test;

class NaiveClusterTest {
    @Test
    void shouldGiveUpStartsThatAreDueTogetherByTheirIndex() {
        final NaiveCluster cell = new NaiveCluster();
        cell.settings = ClusterSettings.defaults(1, 2, 3);
        cell.policy = PolicySettings.defaults(1);
        cell.after = StateView.EMPTY;
        final Function function =
                cell.function(
                        1,
                        new FunctionSettings(
                                "t", "f", SandboxKind.SYNTHETIC, "", 1, 1, 1, 64, 2, 1));
        for (final long id : List.of(4L, 3L)) {
            final Worker worker = new Worker(id, "worker-" + id, id);
            cell.connected(worker);
            cell.start(new Box(id, function, worker, 1, 1 - cell.settings.startTimeoutNs()));
        }

        cell.advance(1);

        assertEquals("worker-4", function.failures.last.name);
    }
}
