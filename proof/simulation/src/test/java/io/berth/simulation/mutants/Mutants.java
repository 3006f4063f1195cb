package io.berth.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** All mistakes that are planted. */
final class Mutants {
    private Mutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        SlotMutants.all(),
                        StreamMutants.all(),
                        RequestMutants.all(),
                        OrderMutants.all(),
                        WorkerMutants.all(),
                        ClientMutants.all(),
                        BookingMutants.all(),
                        TransferMutants.all(),
                        SharingMutants.all(),
                        VersionMutants.all(),
                        SnapshotMutants.all(),
                        LoadMutants.all(),
                        CpuWaitMutants.all(),
                        DemandMutants.all(),
                        PipelineMutants.all(),
                        OutageMutants.all(),
                        TenantMutants.all(),
                        RoutingMutants.all())
                .flatMap(List::stream)
                .toList();
    }
}
