package io.berth.simulation;

import io.berth.placement.message.OperatorRequests;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.view.StateView;
import io.berth.wire.BookingMark;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts bookings, load-based decisions and operator commands, to show what a run covered. */
public final class Coverage implements EntryObserver {
    private record Command(long workerId, long number) {}

    private final Map<String, Long> commands = new HashMap<>();
    private final Set<Long> granted = new HashSet<>();
    private final Set<Command> recalls = new HashSet<>();
    private final Set<Command> withdrawn = new HashSet<>();
    private final Set<Long> recalledTokens = new HashSet<>();
    private final Map<LoadEvent, Long> load = new EnumMap<>(LoadEvent.class);
    private long runs;

    Coverage() {
        // Register every operator command, so that a command that is never sent shows as 0.
        for (final Class<?> request : OperatorRequests.class.getClasses()) {
            final String name = request.getSimpleName();
            commands.put(Character.toLowerCase(name.charAt(0)) + name.substring(1), 0L);
        }
        commands.put("changeFunction", 0L);
        commands.put("listVersions", 0L);
        commands.put("setTenantDocument", 0L);
        commands.put("describeTenantDocument", 0L);
    }

    @Override
    public void onEntry(final List<Call> entry, final List<Call> outputs, final StateView view) {
        commands.computeIfPresent(entry.get(0).name(), (name, count) -> count + 1);
        for (final Call output : outputs) {
            switch (output.name()) {
                case "placed" -> {
                    if (BookingMark.isBooking(output.number("payloadLength"))) {
                        granted.add(output.number("token"));
                    }
                }
                case "recallBooking" -> {
                    if (recalls.add(commandOf(output))) {
                        recalledTokens.add(output.number("token"));
                    }
                }
                case "keepBooking" -> {
                    // Without a recall, this command is a renewal.
                    if (recalledTokens.remove(output.number("token"))) {
                        withdrawn.add(commandOf(output));
                    }
                }
                default -> {}
            }
        }
    }

    private static Command commandOf(final Call output) {
        return new Command(output.number("workerId"), output.number("commandNumber"));
    }

    public void onBegin(final SandboxRun run) {
        runs += run.number > 0 ? 1 : 0;
    }

    public void add(final LoadEvent event) {
        load.merge(event, 1L, Long::sum);
    }

    /** Returns the count of each load event that occurred at least once. */
    Map<LoadEvent, Long> load() {
        return new EnumMap<>(load);
    }

    BookingCounts bookings() {
        return new BookingCounts(granted.size(), runs, recalls.size(), withdrawn.size());
    }

    /** Returns how often each operator command is in the Raft log, sorted by name. */
    Map<String, Long> commands() {
        return new TreeMap<>(commands);
    }
}
