package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.schemas.protocol.LongLeaseEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Rule 51 at the worker. */
class LongLeaseTest {
    private final WorkerFixture worker = WorkerFixture.registered().sandbox(1);

    private void grant(final long epoch, final long number) {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
        new LongLeaseEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .term(worker.term)
                .egressNumber(++worker.egress)
                .workerId(WorkerFixture.WORKER_ID)
                .registrationEpoch(epoch)
                .pulseNumber(number)
                .leaseNs(30_000 * WorkerFixture.MS);
        worker.protocol.onBalancerMessage(worker.nowNs, buffer, 0);
    }

    @Test
    void shouldBeginRunsWithoutALeaderUntilItIsOverCountedFromItsSending() {
        final long number = worker.lastNumbered().number();
        worker.after(1_000);
        grant(worker.epoch, number);
        worker.after(2_000).after(1_000);
        assertEquals(1, worker.reconnects, "it seeks a session as soon as ever");

        worker.after(25_999).run(1, 10, 1);
        worker.ended(1, 10);
        worker.after(1).run(1, 10, 2);
        assertEquals(List.of(new WorkerFixture.Begun(1, 10, 1)), worker.begun);
        assertEquals(1, worker.protocol.counts().leaseOver);
    }

    @Test
    void shouldTakeNoneOfAnotherRegistrationOrOfAMessageNeverSent() {
        grant(worker.epoch + 1, worker.lastNumbered().number());
        grant(worker.epoch, 999);
        worker.after(2_500);
        assertFalse(worker.protocol.holdsLease(worker.nowNs));
    }

    @Test
    void shouldNotPassItOnToTheNextIncarnation() {
        final Lease lease = new Lease();
        lease.granted(0, 10);
        lease.sent(0, 0);
        lease.grantedLong(1, 100);
        lease.end();
        lease.granted(20, 10);
        assertFalse(lease.isValid(30));
    }
}
