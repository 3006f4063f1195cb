package io.berth.ops.command;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.WorkerInfo;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.util.List;
import org.junit.jupiter.api.Test;

class WithdrawalTest {
    private static final Grant FRONT_END = grant("front-end-a", KeyRole.OWNER, "shop");
    private static final Grant WORKER = grant("a", KeyRole.WORKER);

    private static Grant grant(final String name, final KeyRole role, final String... tenants) {
        return new Grant(
                name, Identity.generate().publicKey(), role, List.of(tenants), KeyState.CURRENT);
    }

    private static WorkerInfo worker(final String name, final WorkerState state) {
        return new WorkerInfo(
                1, 1, 1, 0, 512, 128, 1, 0, 0, state, name, "", "", 0, 0, false, false, -1);
    }

    private static String failure(
            final Grant holder, final boolean hasCertificates, final WorkerInfo... workers) {
        return Withdrawal.failureOf(holder, hasCertificates, List.of(workers))
                .map(Failure::getMessage)
                .orElse("");
    }

    @Test
    void shouldFailWhileAWorkerThatIsCutOffMayServeTheHolder() {
        assertHas(
                failure(WORKER, false, worker("a", WorkerState.DISCONNECTED)),
                "may still run on a,");
        assertHas(failure(FRONT_END, false, worker("b", WorkerState.DEAD)), "may still run on b,");
        assertEquals(
                "",
                failure(
                        WORKER,
                        true,
                        worker("a", WorkerState.ACTIVE),
                        worker("b", WorkerState.DEAD)));
    }

    @Test
    void shouldNameTheCommandThatEndsTheCertificatesOfAFrontEnd() {
        assertHas(failure(FRONT_END, true), "berth cluster rotate-ca");
        assertEquals("", failure(FRONT_END, false, worker("a", WorkerState.ACTIVE)));
    }
}
