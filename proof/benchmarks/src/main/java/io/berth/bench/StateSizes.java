package io.berth.bench;

import io.berth.placement.PlacementStateMachine;
import io.berth.placement.message.OperatorRequests.SetPolicy;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.KeepAlivePolicy;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The state machine's memory use in bytes, measured by its growth as functions, sandboxes and
 * histograms are added. Each figure includes the related indexes, lists and deadlines.
 *
 * @param sandboxes the size of the measured fleet.
 * @param perSandbox the size of an idle sandbox.
 * @param perFunction the size of a function, with its names but without a histogram.
 * @param perHistogram the extra size of a function's idle time histogram.
 * @param total the size of the whole state.
 * @param heapInUse the used heap, with a few MB of overhead; an upper bound for {@code total}.
 * @param parts the size per sandbox, broken down by field of the state.
 */
public record StateSizes(
        int sandboxes,
        double perSandbox,
        double perFunction,
        double perHistogram,
        long total,
        long heapInUse,
        Map<String, Double> parts) {
    private static final int RUNS_FOR_HISTOGRAM = 3;
    private static final long IDLE_NS = Fleet.MS;

    /** Builds the planned fleet and measures the state after each stage. */
    public static StateSizes measure(final FleetPlan plan) {
        final Fleet fleet = new Fleet(plan);
        final FleetBuilder builder = new FleetBuilder(plan, fleet);
        builder.begin();
        builder.registerPeers();
        final long empty = sum(partsOf(fleet.heart));
        builder.createFunctions();
        final Map<String, Long> withFunctions = partsOf(fleet.heart);
        builder.fillAll();
        final Map<String, Long> withSandboxes = partsOf(fleet.heart);
        final long heapInUse = bytesOfHeap();
        keepHistograms(fleet);
        final long withHistograms = sum(partsOf(fleet.heart));
        final long total = sum(withSandboxes);
        final Map<String, Double> parts = new LinkedHashMap<>();
        withSandboxes.forEach(
                (name, bytes) -> {
                    final long grown = bytes - withFunctions.getOrDefault(name, 0L);
                    if (grown >= plan.sandboxes() / 2) {
                        parts.put(name, (double) grown / plan.sandboxes());
                    }
                });
        return new StateSizes(
                plan.sandboxes(),
                (double) (total - sum(withFunctions)) / plan.sandboxes(),
                (double) (sum(withFunctions) - empty) / plan.functions(),
                (double) (withHistograms - total) / plan.functions(),
                total,
                heapInUse,
                parts);
    }

    /** Returns the fields for the JSON report. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("sandboxes", sandboxes);
        map.put("bytesPerSandbox", tenths(perSandbox));
        map.put("bytesPerFunction", tenths(perFunction));
        map.put("bytesPerHistogram", tenths(perHistogram));
        map.put("totalBytes", total);
        map.put("heapInUseBytes", heapInUse);
        final Map<String, Object> ofSandbox = new LinkedHashMap<>();
        parts.forEach((name, bytes) -> ofSandbox.put(name, tenths(bytes)));
        map.put("bytesPerSandboxByPart", ofSandbox);
        return map;
    }

    private static double tenths(final double value) {
        return Math.round(value * 10) / 10.0;
    }

    /** Enables idle time histograms, and calls every function a few times to fill them. */
    private static void keepHistograms(final Fleet fleet) {
        fleet.log()
                .receive(
                        fleet.nowNs(),
                        new SetPolicy(
                                Fleet.ADMIN,
                                1,
                                PolicySettings.defaults(4)
                                        .with(
                                                draft ->
                                                        draft.keepAlive =
                                                                KeepAlivePolicy.HISTOGRAM)));
        fleet.checkDone("setPolicy");
        for (int run = 0; run < RUNS_FOR_HISTOGRAM; run++) {
            for (int function = 0; function < fleet.plan.functions(); function++) {
                fleet.advance(Fleet.STEP_NS);
                fleet.invoke(function);
                fleet.completeNext();
            }
            Storm.pass(fleet, IDLE_NS);
        }
    }

    private static long bytesOfHeap() {
        // Collect twice: objects freed by the first GC may have kept others alive.
        System.gc();
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    private static long sum(final Map<String, Long> parts) {
        return parts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the bytes per field of the state. Shared objects count towards the first field. */
    private static Map<String, Long> partsOf(final PlacementStateMachine heart) {
        final Map<String, Long> parts = new LinkedHashMap<>();
        final ObjectSizes sizes = new ObjectSizes();
        final Object state = stateOf(heart);
        sizes.leaveOut(state);
        for (final Field field : state.getClass().getDeclaredFields()) {
            if (!field.getType().isPrimitive()
                    && !java.lang.reflect.Modifier.isStatic(field.getModifiers())) {
                parts.put(field.getName(), sizes.add(ObjectSizes.get(field, state)));
            }
        }
        parts.put("others", sizes.add(heart));
        return parts;
    }

    private static Object stateOf(final PlacementStateMachine heart) {
        try {
            return ObjectSizes.get(PlacementStateMachine.class.getDeclaredField("state"), heart);
        } catch (final NoSuchFieldException ex) {
            throw new IllegalStateException("the state machine has no field 'state'", ex);
        }
    }
}
