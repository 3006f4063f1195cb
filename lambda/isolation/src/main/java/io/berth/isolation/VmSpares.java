package io.berth.isolation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Machines that boot in advance. A machine's memory is fixed at its boot, so there is one for the
 * size of each of the latest launches. Each boots by itself and serves one function. Thread safe.
 */
final class VmSpares {
    private final int limit;
    private final Starter starter;
    private final Executor threads;

    /** Oldest first. Guarded by this. */
    private final List<Waiting> spares = new ArrayList<>();

    /** Starts the boot of a machine. */
    interface Starter {
        VmMachine start(int memoryMb) throws IOException;
    }

    private record Waiting(int memoryMb, CompletableFuture<Optional<VmMachine>> machine) {}

    VmSpares(final int limit, final Starter starter, final Executor threads) {
        this.limit = limit;
        this.starter = starter;
        this.threads = threads;
    }

    /** Returns a spare or else a new machine. Either may still be booting. */
    VmMachine take(final int memoryMb) throws IOException {
        for (Waiting spare = remove(memoryMb); spare != null; spare = remove(memoryMb)) {
            final Optional<VmMachine> machine = spare.machine.join();
            if (machine.isPresent() && machine.get().sandbox().isWaiting()) {
                return machine.get();
            }
            machine.ifPresent(VmMachine::discard);
        }
        return starter.start(memoryMb);
    }

    private synchronized Waiting remove(final int memoryMb) {
        final Waiting found =
                spares.stream()
                        .filter(spare -> spare.memoryMb == memoryMb)
                        .findFirst()
                        .orElse(null);
        spares.remove(found);
        return found;
    }

    /** Fills the free places with machines of this size, or else replaces the oldest spare. */
    synchronized void refill(final int memoryMb) {
        if (limit > 0 && spares.size() == limit && spares.get(0).memoryMb != memoryMb) {
            spares.remove(0)
                    .machine
                    .thenAccept(machine -> machine.ifPresent(old -> old.sandbox().kill()));
        }
        while (spares.size() < limit) {
            spares.add(
                    new Waiting(
                            memoryMb,
                            CompletableFuture.supplyAsync(() -> start(memoryMb), threads)));
        }
    }

    private Optional<VmMachine> start(final int memoryMb) {
        try {
            return Optional.of(starter.start(memoryMb));
        } catch (final IOException failed) {
            // The next launch retries and reports any failure.
            return Optional.empty();
        }
    }

    /** Returns the spares that have booted. */
    synchronized List<VmMachine> ready() {
        return spares.stream()
                .flatMap(spare -> spare.machine.getNow(Optional.empty()).stream())
                .filter(VmMachine::hasBooted)
                .toList();
    }
}
