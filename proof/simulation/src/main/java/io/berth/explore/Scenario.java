package io.berth.explore;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.placement.state.ClusterSettings;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The configuration of a small world and the faults that may occur in it. Built with {@link #named}
 * and the chained setters; {@link Scenarios} lists the predefined scenarios.
 */
public final class Scenario {
    /** The lease duration. Like the grace periods, it has the order of magnitude of the default. */
    private static final long LEASE_NS = 1_000 * MS;

    final String name;
    final String description;
    int clients = 1;
    int workers = 1;
    int sandboxesPerWorker = 1;
    int tenantLimit = 100;
    int warm = 1;
    int perSandbox = 1;
    int passes = 3;
    int cancels;
    long functionTimeoutNs = 3_000 * MS;
    long placementExpiryNs = 600 * MS;
    int depth = 10;
    final List<List<CallSpec>> calls = new ArrayList<>();
    final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
    boolean clientLinksFail;
    boolean bookings;
    List<Choice> prelude = List.of();

    private Scenario(final String name, final String description) {
        this.name = name;
        this.description = description;
    }

    static Scenario named(final String name, final String description) {
        return new Scenario(name, description);
    }

    /** Returns the name that selects this scenario on the command line. */
    public String name() {
        return name;
    }

    public String description() {
        return description;
    }

    /** Returns the default exploration depth. */
    public int depth() {
        return depth;
    }

    Scenario fleet(final int newWorkers, final int newSandboxes, final int newWarm) {
        workers = newWorkers;
        sandboxesPerWorker = newSandboxes;
        warm = newWarm;
        return this;
    }

    /** Adds a client that makes the given calls. */
    Scenario client(final CallSpec... its) {
        calls.add(List.of(its));
        clients = calls.size();
        return this;
    }

    Scenario perSandbox(final int slots) {
        perSandbox = slots;
        return this;
    }

    Scenario limit(final int limit) {
        tenantLimit = limit;
        return this;
    }

    Scenario fault(final Fault fault, final int times) {
        faults.put(fault, times);
        return this;
    }

    Scenario passes(final int times) {
        passes = times;
        return this;
    }

    Scenario cancels(final int times) {
        cancels = times;
        return this;
    }

    Scenario clientLinksFail() {
        clientLinksFail = true;
        return this;
    }

    /** Enables bookings in clients and workers. */
    Scenario bookings() {
        bookings = true;
        return this;
    }

    /** Starts from the state that {@code path} leads to; its choices do not count as depth. */
    Scenario after(final String path) {
        prelude = Explorer.parsePath(path);
        return this;
    }

    Scenario depth(final int newDepth) {
        depth = newDepth;
        return this;
    }

    /** Returns cluster settings with small tables and durations proportional to the defaults. */
    ClusterSettings cell() {
        return ClusterSettings.defaults(11, 22, 33)
                .with(
                        s -> {
                            s.clientGraceNs = 4_000 * MS;
                            s.workerShortGraceNs = 1_500 * MS;
                            s.workerLongGraceNs = 3_000 * MS;
                            s.workerSilenceNs = 1_500 * MS;
                            s.leaseNs = LEASE_NS;
                            s.placementExpiryNs = placementExpiryNs;
                            s.timeoutMarginNs = 1_000 * MS;
                            s.startTimeoutNs = 5_000 * MS;
                            s.tenantConcurrency = tenantLimit;
                            s.maxClients = 4;
                            calls.stream()
                                    .flatMap(List::stream)
                                    .forEach(
                                            call ->
                                                    s.maxPayloadLength =
                                                            Math.max(
                                                                    s.maxPayloadLength,
                                                                    call.transfer()
                                                                            .payloadLength()));
                            s.maxRequestSlots = 16;
                            s.maxTenants = 4;
                            s.maxFunctions = 4;
                            s.maxWorkers = 4;
                            s.maxSandboxes = 16;
                            s.maxInvocations = 16;
                            s.maxStartsPerWorker = 4;
                        });
    }
}
