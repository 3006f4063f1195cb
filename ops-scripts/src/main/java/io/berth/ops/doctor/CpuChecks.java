package io.berth.ops.doctor;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the host's CPUs and this process's share of them. */
final class CpuChecks {
    private static final String CPUS = "/sys/devices/system/cpu/";
    private static final double MAX_STOLEN = 0.01;

    private CpuChecks() {}

    static List<Check> all() {
        return List.of(
                Check.of("cores", CpuChecks::cores),
                Check.of("smt", CpuChecks::smt),
                Check.of("isolated cores", CpuChecks::isolated),
                Check.of("tickless cores", CpuChecks::tickless),
                Check.of("cpu quota", CpuChecks::quota),
                Check.of("stolen time", CpuChecks::stolen));
    }

    static List<Integer> allowed(final Host host) {
        return Host.processors(host.field("/proc/self/status", "Cpus_allowed_list").orElse(""));
    }

    private static int physicalCores(final Host host, final List<Integer> processors) {
        final Set<String> cores = new HashSet<>();
        for (final int cpu : processors) {
            final String topology = CPUS + "cpu" + cpu + "/topology/";
            cores.add(
                    host.text(topology + "physical_package_id").orElse("0")
                            + "/"
                            + host.text(topology + "core_id").orElse("cpu" + cpu));
        }
        return cores.size();
    }

    /** Checks for a core per thread on the message path, plus a spare if those threads spin. */
    private static Finding cores(final Host host, final Wanted wanted) {
        final List<Integer> allowed = allowed(host);
        final int physical = physicalCores(host, allowed);
        final int threads = wanted.pathThreads();
        final int all = Host.processors(host.text(CPUS + "online").orElse("")).size();
        final String found =
                physical
                        + " cores with "
                        + allowed.size()
                        + " logical CPUs"
                        + (all > allowed.size() ? " of the host's " + all : "")
                        + host.field("/proc/cpuinfo", "model name")
                                .map(model -> " (" + model + ")")
                                .orElse("");
        final int spinning = wanted.spinningThreads().size();
        if (spinning > 0 && physical < spinning) {
            return Finding.fail(
                    found,
                    spinning + " cores for busy-spinning threads, and one for the other threads",
                    "a larger machine, or berth.profile=dev");
        }
        final int best = spinning > 0 ? spinning + 1 : threads;
        return Finding.okOrWarning(
                physical >= best,
                found,
                best + " cores for each node",
                "a larger machine" + (spinning > 0 ? ", or berth.profile=dev" : ""));
    }

    private static Finding smt(final Host host, final Wanted wanted) {
        final Optional<String> active = host.text(CPUS + "smt/active");
        final boolean on = active.isPresent() && active.get().equals("1");
        return Finding.okOrWarning(
                !on || !wanted.lowLatency(),
                on ? "on: two logical CPUs share a core" : "off",
                "off, or the second logical CPU of each of the node's cores left idle",
                "echo off > /sys/devices/system/cpu/smt/control, or nosmt on the kernel command"
                        + " line");
    }

    private static Finding isolated(final Host host, final Wanted wanted) {
        final List<Integer> isolated = Host.processors(host.text(CPUS + "isolated").orElse(""));
        final boolean partition =
                host.text("/sys/fs/cgroup" + OwnCgroup.of(host).path() + "/cpuset.cpus.partition")
                        .map(text -> text.startsWith("isolated"))
                        .orElse(false);
        final int wantedCores = wanted.spinningThreads().size();
        final String found =
                partition
                        ? "a cpuset partition that is isolated"
                        : isolated.isEmpty()
                                ? "none"
                                : isolated.size() + " (" + host.text(CPUS + "isolated").get() + ")";
        return Finding.okOrWarning(
                partition || isolated.size() >= wantedCores,
                found,
                wantedCores + " reserved for the node's threads",
                "isolcpus=domain,managed_irq,1-"
                        + wantedCores
                        + " on the kernel command line, or cpuset.cpus.partition=isolated");
    }

    private static Finding tickless(final Host host, final Wanted wanted) {
        final List<Integer> tickless =
                Host.processors(
                        host.text(CPUS + "nohz_full")
                                .filter(text -> !text.contains("null"))
                                .orElse(""));
        final int wantedCores = wanted.spinningThreads().size();
        return Finding.okOrWarning(
                tickless.size() >= wantedCores,
                tickless.isEmpty() ? "none" : String.valueOf(tickless.size()),
                wantedCores + " without a timer interrupt while one thread spins there",
                String.format(
                        "nohz_full=1-%s rcu_nocbs=1-%s on the kernel command line",
                        wantedCores, wantedCores));
    }

    private static Finding quota(final Host host, final Wanted wanted) {
        final OwnCgroup cgroup = OwnCgroup.of(host);
        final double processors = cgroup.cpuQuota();
        final long throttled = cgroup.throttledPeriods();
        final String found =
                (processors < 0 ? "none" : "a quota of " + processors + " CPUs")
                        + (throttled > 0 ? ", throttled in " + throttled + " periods so far" : "");
        final String how = "no CPU limit (cpu.max=max); for containers: a CPU set, no CPU quota";
        if (processors >= 0 && wanted.lowLatency()) {
            return Finding.fail(found, "none: busy-spinning threads use up a quota", how);
        }
        return Finding.okOrWarning(
                throttled <= 0 && (processors < 0 || processors >= wanted.pathThreads()),
                found,
                "none, or at least " + wanted.pathThreads() + " CPUs and never throttled",
                how);
    }

    /** Checks steal time, during which the hypervisor did not run this virtual machine. */
    private static Finding stolen(final Host host, final Wanted wanted) {
        final String[] fields = host.field("/proc/stat", "cpu").orElse("").split("\\s+");
        if (fields.length < 8) {
            return Finding.ok("not reported by this kernel");
        }
        double all = 0;
        for (int i = 0; i < 8; i++) {
            all += Double.parseDouble(fields[i]);
        }
        final double share = all > 0 ? Double.parseDouble(fields[7]) / all : 0;
        return Finding.okOrWarning(
                share <= MAX_STOLEN,
                String.format(java.util.Locale.ROOT, "%.2f %% since boot", share * 100),
                "below 1 %",
                "a machine with dedicated CPUs");
    }
}
