package io.berth.ops.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the Java version, and the JVM options and thread pinning of running nodes. */
final class JavaChecks {
    private static final String MAIN_CLASS = "io.berth.node.BerthNode";
    private static final int OLDEST = 17;
    private static final int NEWEST_KNOWN = 25;

    private JavaChecks() {}

    static List<Check> all(final JavaFacts java) {
        return List.of(
                Check.of("java", (host, wanted) -> java(java)),
                new Check("jvm options", JavaChecks::options),
                new Check("pinning", JavaChecks::pinning));
    }

    private static Finding java(final JavaFacts java) {
        final String found = java.version() + " of " + java.vendor();
        if (java.feature() < OLDEST) {
            return Finding.fail(found, "Java 17 or newer", "BERTH_JAVA_HOME");
        }
        return Finding.okOrWarning(
                java.feature() <= NEWEST_KNOWN,
                found,
                "17 to " + NEWEST_KNOWN + ", which Berth is tested with",
                "BERTH_JAVA_HOME");
    }

    private static List<Finding> options(final Host host, final Wanted wanted) {
        final List<String> nodes = host.javaProcesses(MAIN_CLASS);
        if (nodes.isEmpty()) {
            return List.of(
                    Finding.ok("no node is running here; options: docs/operate/low-latency.md"));
        }
        final List<Finding> findings = new ArrayList<>();
        for (final String pid : nodes) {
            findings.add(optionsOf(pid, host.arguments(pid), wanted));
        }
        return findings;
    }

    private static Finding optionsOf(
            final String pid, final List<String> arguments, final Wanted wanted) {
        final String found = "node with pid " + pid;
        if (arguments.stream().noneMatch(text -> text.contains("jdk.internal.misc"))) {
            return Finding.fail(
                    found + " without --add-opens java.base/jdk.internal.misc",
                    "the options of berth-service",
                    "--add-opens java.base/jdk.internal.misc=ALL-UNNAMED");
        }
        final List<String> missing = new ArrayList<>();
        if (wanted.lowLatency()) {
            requireFixedHeap(arguments, missing);
            require(arguments, "-XX:+AlwaysPreTouch", missing);
            require(arguments, "-XX:-UsePerfData", missing);
            if (arguments.contains("-XX:TieredStopAtLevel=1")) {
                missing.add("no -XX:TieredStopAtLevel=1");
            }
        }
        return Finding.okOrWarning(
                missing.isEmpty(),
                found,
                String.join(", ", missing),
                "options of its java command (docs/operate/low-latency.md)");
    }

    private static void require(
            final List<String> arguments, final String option, final List<String> missing) {
        if (!arguments.contains(option)) {
            missing.add(option);
        }
    }

    /** Requires -Xms to equal -Xmx, because growing the heap takes a garbage collection. */
    private static void requireFixedHeap(final List<String> arguments, final List<String> missing) {
        final String least = last(arguments, "-Xms");
        if (least == null || !least.equals(last(arguments, "-Xmx"))) {
            missing.add("-Xms as large as -Xmx");
        }
    }

    private static String last(final List<String> arguments, final String prefix) {
        String value = null;
        for (final String argument : arguments) {
            if (argument.startsWith(prefix)) {
                value = argument.substring(prefix.length());
            }
        }
        return value;
    }

    /** Checks that spinning threads are pinned. The kernel does not balance isolated CPUs. */
    private static List<Finding> pinning(final Host host, final Wanted wanted) {
        final List<String> nodes = host.javaProcesses(MAIN_CLASS);
        if (!wanted.lowLatency() || nodes.isEmpty()) {
            return List.of(
                    Finding.ok(
                            wanted.lowLatency()
                                    ? "no node is running here"
                                    : "not needed: the threads of this profile do not busy-spin"));
        }
        return nodes.stream().map(pid -> pinningOf(host, pid, wanted)).toList();
    }

    private static Finding pinningOf(final Host host, final String pid, final Wanted wanted) {
        final List<String> loose = new ArrayList<>();
        final List<String> shared = new ArrayList<>();
        final List<Integer> taken = new ArrayList<>();
        int seen = 0;
        for (final String task : host.names("/proc/" + pid + "/task")) {
            final String directory = "/proc/" + pid + "/task/" + task;
            final String thread = host.text(directory + "/comm").orElse("");
            if (!wanted.spinningThreads().contains(thread)) {
                continue;
            }
            seen++;
            final Optional<String> allowed = host.field(directory + "/status", "Cpus_allowed_list");
            final List<Integer> processors = Host.processors(allowed.orElse(""));
            if (processors.size() != 1) {
                loose.add(thread);
            } else if (taken.contains(processors.get(0))) {
                shared.add(thread);
            } else {
                taken.add(processors.get(0));
            }
        }
        final String found =
                String.format(
                        "node with pid %s: %s of %s spinning threads have a dedicated CPU%s%s",
                        pid,
                        taken.size(),
                        seen,
                        loose.isEmpty() ? "" : ", not pinned " + String.join(" ", loose),
                        shared.isEmpty() ? "" : ", sharing " + String.join(" ", shared));
        return Finding.okOrWarning(
                loose.isEmpty() && shared.isEmpty(),
                found,
                "each on a dedicated, isolated CPU",
                "bin/pin-node PID FIRST_CPU REST_CPUS (docs/operate/low-latency.md)");
    }
}
