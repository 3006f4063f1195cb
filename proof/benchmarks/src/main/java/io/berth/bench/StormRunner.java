package io.berth.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Repeats every {@link Storm} on copies of one fleet, and keeps each entry's minimum time. */
final class StormRunner {
    private static final int WARM_UP_SANDBOXES = 10_000;
    private static final int WARM_UPS = 5;
    private static final int ENTRIES_PER_SANDBOX = 5;
    private static final int NOISE_ENTRIES = 500_000;

    private final int repetitions;
    private final Consumer<String> progress;
    private final Consumer<StormResult> results;

    StormRunner(
            final int repetitions,
            final Consumer<String> progress,
            final Consumer<StormResult> results) {
        this.repetitions = repetitions;
        this.progress = progress;
        this.results = results;
    }

    /** Returns the storms by name, in the order in which they run. */
    private static Map<String, Supplier<Storm>> storms() {
        final Map<String, Supplier<Storm>> storms = new LinkedHashMap<>();
        storms.put("calm", FunctionStorms.Calm::new);
        storms.put("worker-death", FleetStorms.WorkerDeath::new);
        storms.put("worker-drain", FleetStorms.WorkerDrain::new);
        storms.put("worker-return", FleetStorms.WorkerReturn::new);
        storms.put("all-workers-return", FleetStorms.AllReturn::new);
        storms.put("zone-evacuation", FleetStorms.ZoneEvacuation::new);
        storms.put("zone-loss", FleetStorms.ZoneLoss::new);
        storms.put("expiry", FunctionStorms.Expiry::new);
        storms.put("deadlines", FunctionStorms.Deadlines::new);
        storms.put("client-loss", FunctionStorms.ClientLoss::new);
        storms.put("room-appears", FunctionStorms.RoomAppears::new);
        storms.put("new-version-and-delete", FunctionStorms.NewVersion::new);
        storms.put("delete-with-queue", FunctionStorms.DeleteQueued::new);
        storms.put("set-tenant", FunctionStorms.TenantLimit::new);
        storms.put("set-policy", FunctionStorms.Policy::new);
        storms.put("mark-digest", FunctionStorms.MarkDigest::new);
        return storms;
    }

    /** Returns all storm names, including the empty loop ("noise") and fleet setup ("growth"). */
    static List<String> names() {
        final List<String> names = new ArrayList<>(List.of("noise", "growth"));
        names.addAll(storms().keySet());
        return names;
    }

    void run(final int sandboxes, final List<String> names) {
        // Warm up the JIT compiler before anything is measured.
        new StormRunner(WARM_UPS, line -> {}, result -> {})
                .runAll(Math.min(sandboxes, WARM_UP_SANDBOXES), names);
        runAll(sandboxes, names);
    }

    void runAll(final int sandboxes, final List<String> names) {
        final FleetPlan plan = FleetPlan.of(sandboxes);
        if (names.contains("noise")) {
            noise(plan);
        }
        if (names.contains("growth")) {
            growth(plan);
        }
        progress.accept("building a fleet of " + sandboxes);
        final Fleet base = FleetBuilder.warm(plan);
        final HeartImage image = new HeartImage();
        image.write(base.heart);
        storms().forEach(
                        (name, storm) -> {
                            if (names.contains(name)) {
                                repeat(base, image, name, storm);
                            }
                        });
    }

    private void repeat(
            final Fleet base,
            final HeartImage image,
            final String name,
            final Supplier<Storm> made) {
        final EntryTimes times = new EntryTimes();
        for (int i = 0; i < repetitions; i++) {
            progress.accept(describe(base.plan, name, i));
            final Fleet fleet = new Fleet(base, image);
            final Storm storm = made.get();
            storm.prepare(fleet);
            times.restart();
            System.gc();
            fleet.time(times);
            storm.run(fleet);
        }
        results.accept(StormResult.of(name, base.plan.sandboxes(), times));
    }

    /** Times empty entries, to show the measurement's noise. */
    private void noise(final FleetPlan plan) {
        final EntryTimes times = new EntryTimes();
        times.reserve(NOISE_ENTRIES);
        for (int i = 0; i < repetitions; i++) {
            progress.accept(describe(plan, "noise", i));
            times.restart();
            for (int entry = 0; entry < NOISE_ENTRIES; entry++) {
                times.begin();
                times.end("nothing");
            }
        }
        results.accept(StormResult.of("noise", plan.sandboxes(), times));
    }

    /** Times the entries that grow a cluster from empty to the full fleet. */
    private void growth(final FleetPlan plan) {
        final EntryTimes times = new EntryTimes();
        times.reserve(ENTRIES_PER_SANDBOX * (plan.sandboxes() + plan.functions()));
        for (int i = 0; i < repetitions; i++) {
            progress.accept(describe(plan, "growth", i));
            times.restart();
            System.gc();
            FleetBuilder.grow(plan, times);
        }
        results.accept(StormResult.of("growth", plan.sandboxes(), times));
    }

    private String describe(final FleetPlan plan, final String name, final int repetition) {
        return String.format(
                "%s over %s sandboxes: %s of %s",
                name, plan.sandboxes(), repetition + 1, repetitions);
    }
}
