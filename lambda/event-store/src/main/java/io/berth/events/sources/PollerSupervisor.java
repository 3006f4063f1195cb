package io.berth.events.sources;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs a leader's mappings outside its JVM, because the clients of brokers allocate whatever a
 * response or a compressed record asks for. Mappings share one process. Those that exceed their
 * memory move to a second one, the quarantine, where their retries cannot disturb the others. No
 * method blocks. Thread-safe.
 */
public final class PollerSupervisor implements AutoCloseable {
    private final Supplier<PollerProcess> newProcess;

    /** When each mapping was moved to the quarantine. */
    private final Map<MappingKey, Long> quarantinedMs = new HashMap<>();

    private PollerMessage.Assign all = new PollerMessage.Assign(0, List.of(), List.of(), false, 0);
    private PollerProcess shared;
    private PollerProcess quarantine;

    public PollerSupervisor(
            final PollerJvm jvm, final BatchTarget target, final Consumer<String> log) {
        final PollerRequests requests = new PollerRequests(target);
        newProcess = () -> new PollerProcess(jvm, requests, this::onExceededMemory, log);
    }

    /**
     * Returns the message for a queue or Kafka cluster that no operator has named for the tenant.
     */
    public static String noBroker(final String tenant, final String address) {
        return "Tenant %s has no broker for %s. An operator can name one with 'berth brokers add'."
                .formatted(tenant, address);
    }

    static String sealedLogin(final Broker broker) {
        return "The login of %s cannot be decrypted. An operator can give the nodes' hosts its master key, or repeat 'berth brokers add'."
                .formatted(broker);
    }

    /** Starts, replaces and stops pollers to match the state. */
    public synchronized void update(
            final List<Mapping> mappings,
            final List<Broker> brokers,
            final boolean isPaused,
            final int sharePercent) {
        all =
                new PollerMessage.Assign(
                        all.revision() + 1, mappings, brokers, isPaused, sharePercent);
        quarantinedMs
                .keySet()
                .retainAll(mappings.stream().map(MappingKey::of).collect(Collectors.toSet()));
        shared = assign(shared, false);
        quarantine = assign(quarantine, true);
    }

    /** Returns the process that now has the mappings of this kind, or null if they need none. */
    private PollerProcess assign(final PollerProcess running, final boolean isQuarantine) {
        final List<Mapping> own =
                all.mappings().stream()
                        .filter(
                                mapping ->
                                        quarantinedMs.containsKey(MappingKey.of(mapping))
                                                == isQuarantine)
                        .map(mapping -> mapping.withDocument(""))
                        .toList();
        if (running == null && own.stream().allMatch(mapping -> all.brokerOf(mapping).isEmpty())) {
            return null;
        }
        final PollerProcess process = running == null ? newProcess.get() : running;
        process.assign(
                new PollerMessage.Assign(
                        all.revision(), own, all.brokers(), all.paused(), all.sharePercent()));
        return own.isEmpty() ? null : process;
    }

    private synchronized void onExceededMemory(final MappingKey key) {
        if (quarantinedMs.putIfAbsent(key, Poller.nowMs()) == null) {
            update(all.mappings(), all.brokers(), all.paused(), all.sharePercent());
        }
    }

    public synchronized MappingInfo describe(final Mapping mapping) {
        final PollerProcess process =
                quarantinedMs.containsKey(MappingKey.of(mapping)) ? quarantine : shared;
        final MappingInfo info =
                process == null
                        ? new MappingInfo(mapping, false, "", 0, 0)
                        : process.describe(mapping);
        return new MappingInfo(
                mapping,
                info.polling(),
                mapping.enabled() ? problemOf(info) : "",
                info.processed(),
                info.failed());
    }

    private String problemOf(final MappingInfo info) {
        final Mapping mapping = info.mapping();
        final Optional<Broker> broker = Broker.ofMapping(all.brokers(), mapping);
        if (broker.isEmpty()) {
            return noBroker(mapping.target().tenant(), mapping.source().address());
        }
        if (broker.get().hasSealedLogin()) {
            return sealedLogin(broker.get());
        }
        if (all.paused()) {
            return "The event store is paused until 'berth events resume --all'.";
        }
        // The poller in the quarantine knows nothing of the failure until it recurs.
        final Long movedMs = quarantinedMs.get(MappingKey.of(mapping));
        final boolean isUnproven =
                movedMs != null
                        && Poller.nowMs() - movedMs < ReadMemory.SHOWN_MS
                        && info.processed() == 0;
        return isUnproven && info.problem().isEmpty() ? ReadMemory.PROBLEM : info.problem();
    }

    /** Starts no further batch. The processes exit when their running batches have ended. */
    @Override
    public void close() {
        update(List.of(), List.of(), false, 0);
    }
}
