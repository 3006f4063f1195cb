package io.berth.proof.watch;

import io.berth.ops.output.ReportText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Watches the processes of sandboxes, which come and go. Each is tested on its own, and only its
 * verdict is kept once it has ended. Not thread safe.
 */
final class SandboxWatch {
    private static final int MAX_KEPT_GROWTHS = 100;
    private static final double MB = 1 << 20;

    private final Supplier<List<ProcessHandle>> processes;
    private final Duration settle;
    private final Map<ProcessHandle, ResourceWatch> running = new HashMap<>();
    private final List<Growth> grewUntilEnd = new ArrayList<>();
    private long seen;
    private long judgedAtEnd;

    SandboxWatch(final Supplier<List<ProcessHandle>> processes, final Duration settle) {
        this.processes = processes;
        this.settle = settle;
    }

    void look(final long nowNs) {
        final Set<ProcessHandle> now = new HashSet<>(processes.get());
        for (final ProcessHandle process : List.copyOf(running.keySet())) {
            if (!now.contains(process)) {
                final ResourceWatch ended = running.remove(process);
                judgedAtEnd += isJudged(ended) ? 1 : 0;
                if (grewUntilEnd.size() < MAX_KEPT_GROWTHS) {
                    grewUntilEnd.addAll(ended.growing());
                }
            }
        }
        now.forEach(process -> running.computeIfAbsent(process, this::watch).look(nowNs));
    }

    private ResourceWatch watch(final ProcessHandle process) {
        seen++;
        return new ResourceWatch(List.of(WatchedProcess.ofSandbox(process)), settle, null);
    }

    private static boolean isJudged(final ResourceWatch watch) {
        return watch.notJudged().isEmpty();
    }

    private long judged() {
        return judgedAtEnd + running.values().stream().filter(SandboxWatch::isJudged).count();
    }

    List<Growth> growing() {
        final List<Growth> growing = new ArrayList<>(grewUntilEnd);
        running.values().forEach(watch -> growing.addAll(watch.growing()));
        return growing;
    }

    long rss() {
        return running.values().stream().mapToLong(ResourceWatch::rss).sum();
    }

    void print(final PrintStream out) {
        out.printf(
                "processes of sandboxes: %s seen, %s ran long enough to assess their growth, %s"
                        + " are running and use %s MB%n",
                seen, judged(), running.size(), ReportText.tenths(rss() / MB));
    }

    Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("seen", seen);
        map.put("judged", judged());
        map.put("running", running.size());
        map.put("rssBytes", rss());
        return map;
    }
}
