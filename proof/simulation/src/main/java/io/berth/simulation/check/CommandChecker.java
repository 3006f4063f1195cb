package io.berth.simulation.check;

import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Checks the numbered commands to workers (rule 19): a number always denotes the same command, and
 * retransmission resumes after the last command that the worker applied.
 */
public final class CommandChecker {
    private static final Set<String> COMMANDS =
            Set.of(
                    "startSandbox",
                    "stopSandbox",
                    "revokeToken",
                    "cancelRun",
                    "recallBooking",
                    "keepBooking");

    /** The commands sent to one worker incarnation. */
    private static final class Stream {
        private final Map<Long, String> commands = new HashMap<>();
        private long newestCommand;
    }

    private final Map<Long, Stream> workers = new HashMap<>();

    public void onStep(final Step step) {
        for (final Call output : step.outputs()) {
            switch (output.name()) {
                case "workerWelcome" -> onWelcome(output);
                default -> {
                    if (COMMANDS.contains(output.name())) {
                        onCommand(output);
                    }
                }
            }
        }
        if (step.is("workerResync") && !step.said("workerAck").isEmpty()) {
            checkSentAgain(step.command(), step);
        }
    }

    private void onWelcome(final Call welcome) {
        if (!welcome.<Boolean>argument("resumed")) {
            workers.computeIfAbsent(welcome.number("workerId"), id -> new Stream());
        }
    }

    private void onCommand(final Call command) {
        final Stream stream = workers.get(command.number("workerId"));
        final long number = command.number("commandNumber");
        final String text = textOf(command);
        final String before = stream.commands.putIfAbsent(number, text);
        if (before != null && !before.equals(text) && !command.name().equals("stopSandbox")) {
            throw new CheckFailure(
                    "command " + number + " was " + before + " but is now " + command);
        }
        stream.newestCommand = Math.max(stream.newestCommand, number);
    }

    private static String textOf(final Call command) {
        final String token = command.has("token") ? " token " + command.number("token") : "";
        return command.name() + " sandbox " + command.number("sandboxId") + token;
    }

    /** Checks that a resync retransmits the first command that the worker has not applied. */
    private void checkSentAgain(final Call asked, final Step step) {
        final long next = asked.number("lastCommandApplied") + 1;
        final Long workerId = workerOf(step);
        final Stream stream = workerId == null ? null : workers.get(workerId);
        if (stream == null || stream.newestCommand < next) {
            return;
        }
        for (final Call output : step.outputs()) {
            if (COMMANDS.contains(output.name())
                    && output.number("workerId") == workerId
                    && output.number("commandNumber") == next) {
                return;
            }
        }
        throw new CheckFailure(
                "command " + next + " of " + stream.newestCommand + " is not sent again: " + asked);
    }

    private static Long workerOf(final Step step) {
        for (final Call output : step.outputs()) {
            if (output.name().equals("workerAck") || output.name().equals("workerWelcome")) {
                return output.number("workerId");
            }
        }
        return null;
    }
}
