package io.berth.ops.command;

import io.berth.client.WorkerInfo;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what a worker or front end can still do after its key is revoked. */
final class Withdrawal {
    private Withdrawal() {}

    /**
     * @param hasCertificates whether a front end may have certificates of the cluster's CA.
     * @param workers the workers before the revocation, which disconnects the holder.
     */
    static Optional<Failure> failureOf(
            final Grant holder, final boolean hasCertificates, final List<WorkerInfo> workers) {
        final boolean isWorker = holder.role() == KeyRole.WORKER;
        // Only a worker that is cut off can run calls that the leader no longer allows.
        final List<String> cutOff =
                workers.stream()
                        .filter(one -> !isWorker || one.name().equals(holder.name()))
                        .filter(
                                one ->
                                        one.state() == WorkerState.DISCONNECTED
                                                || one.state() == WorkerState.DEAD)
                        .filter(one -> one.sandboxes() > 0)
                        .map(WorkerInfo::name)
                        .toList();
        final List<String> rest = new ArrayList<>();
        if (!cutOff.isEmpty()) {
            rest.add(
                    "calls may still run on %s, which the cluster cannot reach: stop that, or wait until 'berth workers list' no longer shows it"
                            .formatted(String.join(", ", cutOff)));
        }
        if (!isWorker && hasCertificates) {
            rest.add(
                    "its certificates stay valid: run 'berth cluster rotate-ca', and 'berth certificates replace' if it had public ones, unless its disk is erased (--keep-certificates)");
        }
        return rest.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Failure(
                                "the keys of %s are revoked, but %s"
                                        .formatted(holder.name(), String.join("; and ", rest))));
    }
}
