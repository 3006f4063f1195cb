package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.OperatorRequests.SetMaxPayload;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.PayloadLimits;
import org.junit.jupiter.api.Test;

/** The limit of payloads that an operator sets. */
class MaxPayloadTest {
    private final Cell cell = Cell.started();

    @Test
    void shouldAdmitUpToTheNewLimitAlsoAfterASnapshot() {
        cell.worker("w1");
        final long function = cell.function("f");
        assertEquals(RejectReason.INVALID_ARGUMENT, set(PayloadLimits.WHOLE + 1));
        assertEquals(RejectReason.NONE, set(PayloadLimits.WHOLE));
        cell.machine = Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput());

        invoke(function, PayloadLimits.WHOLE);
        assertFalse(cell.out.has("rejected"));
        assertTrue(cell.out.has("startSandbox"));
        invoke(function, PayloadLimits.WHOLE + 1);
        assertEquals(PayloadLimits.WHOLE, cell.out.only("rejected").longArg(8));
    }

    private Object set(final long length) {
        cell.machine.receive(cell.nowNs, new SetMaxPayload(Cell.ADMIN, 1, length));
        return cell.out.last("adminResult").args()[4];
    }

    private void invoke(final long function, final int length) {
        final Cell.Client client = cell.client();
        final Invoke invoke = client.request(0, 1, function, 0, 1_000);
        invoke.payloadLength = length;
        cell.machine.receive(cell.nowNs, invoke);
    }
}
