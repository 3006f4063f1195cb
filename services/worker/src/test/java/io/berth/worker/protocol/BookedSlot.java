package io.berth.worker.protocol;

import io.berth.schemas.protocol.WorkerEventKind;
import java.util.List;

/** A worker with one slot, and a client with a booking of it. */
abstract class BookedSlot {
    static final long SANDBOX = 1;
    static final long TOKEN = 10;
    static final long NEWER = 20;
    static final long TURN_MS = 5;

    final WorkerFixture worker = WorkerFixture.registered().sandbox(SANDBOX);

    void run(final long number) {
        worker.run(SANDBOX, TOKEN, number);
    }

    void ended() {
        worker.ended(SANDBOX, TOKEN);
    }

    void runs(final long first, final long last) {
        for (long number = first; number <= last; number++) {
            run(number);
            ended();
        }
    }

    /** Lets time pass with a leader that answers. */
    void pass(final long ms) {
        for (long passed = 0; passed < ms; passed += 50) {
            worker.after(Math.min(50, ms - passed));
            worker.ackAll();
        }
    }

    /** What was told of the booking so far, with the last run in its last word. */
    List<String> words() {
        worker.after(1);
        return worker.events.stream()
                .filter(event -> event.kind() != WorkerEventKind.STARTED)
                .map(event -> event.kind() + " " + event.token() + " " + event.durationNs())
                .toList();
    }

    static String endedAfter(final long lastRun) {
        return WorkerEventKind.BOOKING_ENDED + " " + TOKEN + " " + lastRun;
    }

    static String timedOutAfter(final long lastRun) {
        return WorkerEventKind.BOOKING_TIMED_OUT + " " + TOKEN + " " + lastRun;
    }

    static final String STILL_RUNS = WorkerEventKind.BOOKING_RUNS + " " + TOKEN + " 0";
    static final String REVOKED = WorkerEventKind.REVOKED + " " + TOKEN + " 0";

    long begun() {
        return worker.protocol.counts().begun;
    }
}
