package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofHeart;
import static io.berth.simulation.mutants.Mutant.ofWorker;

import java.util.List;
import java.util.stream.Stream;

/** Each mutant of Bookings.tla and Shares.tla, under its name there, as a mistake of the code. */
final class BookingMutants {
    private BookingMutants() {}

    private static final List<Mutant> OF_WORKERS =
            List.of(
                    ofWorker(
                            "BeginAfterEnd: begins a run though the booking is over",
                            "45",
                            "RunAdmission",
                            "if (slot.booking.state == Booking.State.OVER) { "
                                    + "return RefuseReason.REVOKED; }",
                            "",
                            "after it reported|after it refused|does not hold its slot",
                            scenario("a late copy of a refused run")),
                    ofWorker(
                            "RepeatBegins: begins a run number again",
                            "45",
                            "RunAdmission",
                            "if (number > booking.lastRun) {",
                            "if (number >= booking.lastRun) {",
                            "begins twice",
                            scenario("a late copy of a run that has ended")),
                    ofWorker(
                            "FreeUnderRun: says the last word while a run goes on",
                            "48",
                            "BookingEnds",
                            "booking.state = Booking.State.OVER; if (!booking.slot.isRunning()) {",
                            "booking.state = Booking.State.OVER; if (booking.lastRun > 0) {",
                            "reports the end of a booking that is still running|still runs token",
                            scenario("a late copy of a refused run")),
                    ofWorker(
                            "IdleStays: keeps an idle booking for ever",
                            "48",
                            "BookingEnds",
                            "return booking.state != Booking.State.OVER && !booking.isLasting",
                            "return booking.state == Booking.State.OVER && !booking.isLasting",
                            "an idle booking stays",
                            scenario("an idle booking of a client that stands still")));

    private static final List<Mutant> OF_ENDS =
            List.of(
                    ofHeart(
                            "RequeueBegun: queues a call again though it began under its booking",
                            "48",
                            "Bookings",
                            "core.invocations.finishBooking( invocation, isTimedOut ? "
                                    + "InvocationState.TIMED_OUT : end, lastRun);",
                            "core.invocations.returned(invocation);",
                            "begins twice",
                            scenario("an idle booking of a client that stands still")),
                    ofHeart(
                            "UnheardStays: keeps a booking of which its worker never heard",
                            "48",
                            "Invocations",
                            "countPlacement(kind);",
                            "countPlacement(kind); if (isBooking) { state.deadlines.cancel(DeadlineQueue.INVOCATION, invocation); }",
                            "its worker never heard",
                            scenario("a booking whose payload never comes")));

    private static final List<Mutant> OF_SHARES =
            List.of(
                    ofHeart(
                            "NoTurns: leaves a client its only booking",
                            "47",
                            "Recalls",
                            "return share == 0 || open.share(booking)",
                            "return open.share(booking)",
                            "no booking is recalled|has waited for long|skips the older booking",
                            scenario("a call behind those of the client that holds the slot")
                                    .withTwin()),
                    ofHeart(
                            "TakeNewest: recalls the newest booking",
                            "47",
                            "Recalls",
                            "looked++; booking = all.next(booking); } "
                                    + "core.steps.takeNodes(looked); return looked < MAX_LOOKED_AT "
                                    + "? booking : NONE;",
                            "looked++; booking = all.next(booking); } int newest = booking; while "
                                    + "(booking != NONE) { if (isOfUse(booking, limit)) { newest = "
                                    + "booking; } booking = all.next(booking); } return newest;",
                            "skips the older booking",
                            scenario("a long run under the oldest booking").withTwin()),
                    ofHeart(
                            "RecallForGood: leaves recalls in force when the call is served",
                            "47",
                            "Recalls",
                            "core.invocations.command(booking, WorkerCommands.KEEP);",
                            "",
                            "is already ending|a recall is not withdrawn",
                            scenario("a refusal between a recall and its withdrawal").withTwin()),
                    ofHeart(
                            "FirstCome: gives the recalled slot to whoever is first",
                            "47",
                            "WorkerEventHandler",
                            "unusedSinceNs); } serveLater(waiting, sandbox); return true; } "
                                    + "/** Only",
                            "unusedSinceNs); } return true; } /** Only",
                            "recalled for another",
                            scenario("a call behind those of the client that holds the slot")
                                    .withTwin()));

    private static final List<Mutant> OF_REFUSALS =
            List.of(
                    ofWorker(
                            "RefuseForNow: leaves a booking open when it refuses a run",
                            "49",
                            "RunAdmission",
                            "bookings.end(booking);",
                            "",
                            "after it refused",
                            scenario("a late copy of a refused run")),
                    ofWorker(
                            "Reopen: reopens a booking that has refused a run",
                            "47, 49",
                            "BookingEnds",
                            "if (booking.state == Booking.State.RECALLED) {",
                            "if (booking.token == token) {",
                            "after it refused",
                            scenario("a refusal between a recall and its withdrawal")),
                    ofClient(
                            "RefusalIsProof: takes every refusal of a booked run for a proof",
                            "49",
                            "ResponseHandler",
                            "if (message.reason() == RefuseReason.MALFORMED) {",
                            "if (slot.booked && message.sequence() > 1) { sendAgain(nowNs, slot, false); return; } if (message.reason() == RefuseReason.MALFORMED) {",
                            "begins .* times|AT_MOST_ONCE",
                            scenario("a worker that begins anew amid a booked run")));

    private static final List<Mutant> OF_RECALLS =
            List.of(
                    ofHeart(
                            "RecallOnce: recalls only in the entry that makes a call wait",
                            "47",
                            "Recalls",
                            "if (seekers != inVain && isSearching(waiting)) {",
                            "if (seekers != inVain && isSearching(waiting) && invocations.get(waiting, InvocationTable.QUEUED_AT_NS) == state.nowNs()) {",
                            "not served beside",
                            scenario("a call that waited before the slot was booked")),
                    ofHeart(
                            "HeadOnly: recalls only for the first that waits",
                            "47",
                            "Recalls",
                            "if (seekers != inVain && isSearching(waiting)) {",
                            "if (looked == 0 && isSearching(waiting)) {",
                            "not served beside",
                            scenario("a call behind those of the client that holds the slot")),
                    ofHeart(
                            "RecallOne: recalls no other booking when a run goes on",
                            "47",
                            "Recalls",
                            "return recalled < MAX_RECALLED;",
                            "return false;",
                            "not served beside",
                            scenario("a long run under the oldest booking")),
                    ofHeart(
                            "TakeBack: leaves a client less than the other gets",
                            "47",
                            "Recalls",
                            "+ going > share + 1",
                            "+ going > share",
                            "do not come to rest",
                            scenario("two clients that want all of three slots")));

    static List<Mutant> all() {
        return Stream.of(OF_WORKERS, OF_ENDS, OF_SHARES, OF_REFUSALS, OF_RECALLS)
                .flatMap(List::stream)
                .toList();
    }
}
