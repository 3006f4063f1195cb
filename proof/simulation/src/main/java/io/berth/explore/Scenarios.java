package io.berth.explore;

import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.Transfer;
import io.berth.wire.PayloadLimits;
import java.util.List;

/** The scenarios that are explored. */
public final class Scenarios {
    private static final CallSpec PLAIN = new CallSpec(8 * SECOND, true, false);
    private static final CallSpec SHORT = new CallSpec(2 * SECOND, true, false);
    private static final CallSpec NO_WAIT = new CallSpec(8 * SECOND, false, false);
    private static final CallSpec SAFE = new CallSpec(8 * SECOND, true, true);

    private static final List<Scenario> ALL =
            List.of(
                    Scenario.named("one-slot", "two clients compete for one warm sandbox")
                            .client(PLAIN, NO_WAIT)
                            .client(PLAIN)
                            .passes(2)
                            .depth(11),
                    Scenario.named("cancel", "callers cancel at any time; a response is lost")
                            .client(PLAIN)
                            .client(PLAIN)
                            .cancels(2)
                            .passes(2)
                            .fault(Fault.DROP, 1)
                            .depth(10),
                    Scenario.named(
                                    "expiry",
                                    "placements and deadlines expire, payloads are late or lost")
                            .client(SHORT)
                            .client(PLAIN)
                            .passes(5)
                            .fault(Fault.UNPLUG, 1)
                            .fault(Fault.DROP, 1)
                            .depth(10),
                    Scenario.named(
                                    "return",
                                    "a worker disconnects or crashes with a payload in flight")
                            .client(PLAIN)
                            .passes(6)
                            .fault(Fault.CUT, 1)
                            .fault(Fault.HOLD, 1)
                            .fault(Fault.CRASH, 1)
                            .after("call.0.0,in.0.0,out.0.0")
                            .depth(9),
                    Scenario.named(
                                    "two-workers",
                                    "one of two workers is lost; the other takes the retries")
                            .client(SAFE)
                            .client(PLAIN)
                            .fleet(2, 1, 2)
                            .passes(5)
                            .fault(Fault.HOLD, 1)
                            .fault(Fault.CRASH, 1)
                            .after("call.0.0,in.0.0,out.0.0,call.1.0")
                            .depth(8),
                    Scenario.named(
                                    "leader",
                                    "leaders change; messages are lost, late or unanswered")
                            .client(PLAIN)
                            .client(PLAIN)
                            .passes(2)
                            .cancels(1)
                            .fault(Fault.LEADER, 1)
                            .fault(Fault.SILENT, 1)
                            .fault(Fault.LATE, 1)
                            .depth(8),
                    Scenario.named("outage", "no leader for longer than a lease; all nodes restart")
                            .client(PLAIN)
                            .client(PLAIN)
                            .passes(3)
                            .fault(Fault.OUTAGE, 1)
                            .fault(Fault.RESTART, 1)
                            .depth(8),
                    Scenario.named(
                                    "clocks",
                                    "a worker is cut off while leaders' clocks jump by minutes")
                            .client(PLAIN)
                            .passes(7)
                            .fault(Fault.HOLD, 1)
                            .fault(Fault.LEADER, 2)
                            .fault(Fault.OUTAGE, 1)
                            .after("call.0.0,in.0.0,out.0.0")
                            .depth(9),
                    Scenario.named(
                                    "clients",
                                    "clients disconnect and may exceed their grace period")
                            .client(PLAIN)
                            .client(PLAIN)
                            .passes(5)
                            .cancels(1)
                            .fault(Fault.CUT, 2)
                            .clientLinksFail()
                            .depth(9),
                    Scenario.named("cold", "cold starts succeed or fail under a tenant limit of 1")
                            .client(PLAIN, PLAIN)
                            .client(PLAIN)
                            .fleet(1, 2, 0)
                            .limit(1)
                            .passes(2)
                            .fault(Fault.START_FAILS, 1)
                            .fault(Fault.DROP, 1)
                            .depth(10),
                    Scenario.named("booking", "one client books the only sandbox; another needs it")
                            .client(PLAIN, PLAIN, PLAIN)
                            .client(PLAIN)
                            .bookings()
                            .passes(4)
                            .fault(Fault.UNPLUG, 1)
                            .after(
                                    "call.0.0,in.0.0,out.0.0,run.0.0,end.2.0,reply.0.0,call.0.0,"
                                            + "in.2.0,in.0.0,out.0.0,run.0.0,run.0.0")
                            .depth(8),
                    Scenario.named(
                                    "shared",
                                    "three calls share two slots; one is cancelled or times out")
                            .client(PLAIN, PLAIN)
                            .client(PLAIN)
                            .perSandbox(2)
                            .cancels(1)
                            .passes(4)
                            .fault(Fault.CUT, 1)
                            .after("call.0.0,in.0.0,out.0.0,run.0.0,call.1.0,in.1.0,out.1.0")
                            .depth(8),
                    Scenario.named(
                                    "upload",
                                    "a chunked upload is interrupted, cancelled or expires")
                            .client(PLAIN.carrying(Transfer.small(PayloadLimits.INLINE + 1)))
                            .client(PLAIN)
                            .cancels(1)
                            .passes(6)
                            .fault(Fault.UNPLUG, 1)
                            .fault(Fault.CRASH, 1)
                            .after(
                                    "call.0.0,in.0.0,out.0.0,run.0.0,reply.0.0,run.0.0,run.0.0,run.0.0")
                            .depth(7),
                    Scenario.named(
                                    "stream",
                                    "a result stream is cut, cancelled or loses its worker")
                            .client(SAFE.carrying(new Transfer(16, 33, true)))
                            .cancels(1)
                            .passes(6)
                            .fault(Fault.UNPLUG, 1)
                            .fault(Fault.CRASH, 1)
                            .after("call.0.0,in.0.0,out.0.0,run.0.0,reply.0.0,run.0.0")
                            .depth(8),
                    Scenario.named("soup", "every fault, once each, during a run")
                            .client(SAFE, PLAIN)
                            .client(PLAIN)
                            .fleet(2, 2, 1)
                            .passes(6)
                            .cancels(1)
                            .fault(Fault.CUT, 1)
                            .fault(Fault.HOLD, 1)
                            .fault(Fault.CRASH, 1)
                            .fault(Fault.LEADER, 1)
                            .fault(Fault.SILENT, 1)
                            .fault(Fault.LATE, 1)
                            .fault(Fault.OUTAGE, 1)
                            .fault(Fault.RESTART, 1)
                            .fault(Fault.DROP, 1)
                            .fault(Fault.UNPLUG, 1)
                            .fault(Fault.START_FAILS, 1)
                            .after("call.0.0,in.0.0,out.0.0,run.0.0")
                            .depth(6));

    private Scenarios() {}

    public static List<Scenario> all() {
        return ALL;
    }

    /** Returns the named scenario, or throws IllegalArgumentException if there is none. */
    public static Scenario named(final String name) {
        return ALL.stream()
                .filter(scenario -> scenario.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "no scenario '"
                                                + name
                                                + "'; there are "
                                                + String.join(
                                                        ", ",
                                                        ALL.stream()
                                                                .map(Scenario::name)
                                                                .toList())));
    }
}
