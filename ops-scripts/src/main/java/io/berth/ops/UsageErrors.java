package io.berth.ops;

import io.berth.errors.Errors;
import io.berth.ops.routes.RoutesCommand;
import io.berth.text.PlainText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Handles a command line that does not parse: finds its other meaning, or explains the error. */
final class UsageErrors {
    /** Each line has a command, and the subcommands or options that the platform adds to it. */
    private static final String OF_PLATFORM =
            """
            berth: run deploy apps layers runtimes secrets events schedules mappings brokers logs usage
            berth cluster start: --registry --registry-origin
            berth functions: rollout
            berth functions create: CODE
            berth functions set: CODE
            berth functions update: CODE
            berth invoke: --async --delay --idempotency-key
            berth worker: build-guest
            """
                    .replace(
                            "CODE",
                            "--code --image --entrypoint --command --workdir --runtime --env --env-file --secret --unset-env --isolated --dead-letter-queue --tenant-isolation --layer --architecture --ephemeral-storage --log-format --log-level --system-log-level --log-group");

    private UsageErrors() {}

    /**
     * Returns the other reading of an ambiguous command line, if it has one. In {@code describe
     * --json hello} the last word is the missing name, not a file. In {@code --memory 256 MB} it is
     * the unit. A command line that parses never gets here, so it keeps its meaning.
     */
    static Optional<String[]> otherReading(final ParameterException failure, final String[] args) {
        final List<String> words = new ArrayList<>(List.of(args));
        if (omitsList(failure.getCommandLine(), words)) {
            words.add(1, "list");
            return Optional.of(words.toArray(String[]::new));
        }
        for (int i = 0; i + 1 < args.length; i++) {
            if (args[i].equals("--json")
                    && !args[i + 1].matches("-.*|.*\\.json")
                    && failure instanceof MissingParameterException missing
                    && missing.getMissing().stream().anyMatch(ArgSpec::isPositional)) {
                words.add(i + 1, "-");
                return Optional.of(words.toArray(String[]::new));
            }
            final OptionSpec option =
                    failure.getCommandLine().getCommandSpec().optionsMap().get(args[i]);
            if (option != null
                    && option.paramLabel().equals("MB")
                    && i + 2 < args.length
                    && args[i + 2].matches("(?i)[MG]i?B")
                    && failure instanceof UnmatchedArgumentException) {
                words.set(i + 1, args[i + 1] + words.remove(i + 2));
                return Optional.of(words.toArray(String[]::new));
            }
        }
        return Optional.empty();
    }

    /** {@code berth routes}, followed by nothing or by options, means {@code berth routes list}. */
    private static boolean omitsList(final CommandLine command, final List<String> words) {
        return command.getCommand() instanceof RoutesCommand
                && (words.size() == 1 || words.get(1).startsWith("-"))
                && words.stream().noneMatch(command.getSubcommands()::containsKey);
    }

    /** Describes an unknown command that the parser has let pass because of {@code --help}. */
    static Optional<String> unknownCommand(final ParseResult parsed) {
        if (parsed.hasSubcommand()) {
            return unknownCommand(parsed.subcommand());
        }
        final CommandLine command = parsed.commandSpec().commandLine();
        return parsed.unmatched().isEmpty() || command.getSubcommands().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        describe(new UnmatchedArgumentException(command, parsed.unmatched())));
    }

    /** Returns the refusal of a command or option that only the platform has. */
    static Optional<String> missingPlatform(final ParameterException failure) {
        if (!(failure instanceof UnmatchedArgumentException unmatched)) {
            return Optional.empty();
        }
        final CommandSpec command = failure.getCommandLine().getCommandSpec();

        return unmatched.getUnmatched().stream()
                .limit(1)
                .map(word -> word.split("=", 2)[0])
                .filter(
                        word ->
                                !command.subcommands().containsKey(word)
                                        && !command.optionsMap().containsKey(word))
                .map(word -> command.qualifiedName() + " " + word)
                .filter(words -> ofPlatform().anyMatch(words::equals))
                .map(words -> Errors.needsPlatform("'" + words + "'"))
                .findFirst();
    }

    /** Returns each command and option of the platform, such as {@code berth invoke --async}. */
    static Stream<String> ofPlatform() {
        return OF_PLATFORM
                .lines()
                .map(line -> line.split(": "))
                .flatMap(
                        parts -> Stream.of(parts[1].split(" ")).map(word -> parts[0] + " " + word));
    }

    /** Returns whether a command line has an option that only the platform adds to its command. */
    static boolean hasOptionOfPlatform(final String line) {
        final String words = line.strip() + " ";
        return ofPlatform()
                .map(entry -> entry.split(" (?=--)"))
                .anyMatch(
                        parts ->
                                parts.length == 2
                                        && words.startsWith(parts[0] + " ")
                                        && words.contains(" " + parts[1] + " "));
    }

    /** Returns one line that names the mistake and, where possible, what was probably meant. */
    static String describe(final ParameterException failure) {
        return missingPlatform(failure).orElseGet(() -> mistake(failure));
    }

    private static String mistake(final ParameterException failure) {
        final CommandLine command = failure.getCommandLine();
        if (!(failure instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return Errors.reason(failure);
        }
        final String word = unmatched.getUnmatched().get(0);
        if (word.startsWith("-") || command.getSubcommands().isEmpty()) {
            return Errors.reason(failure);
        }
        if (command.getParent() == null
                && BerthCommand.ORDER.contains(word)
                && !command.getSubcommands().containsKey(word)) {
            return "'"
                    + word
                    + "' needs lib/proof, which this installation lacks; install the packages berth and berth-tools, or the whole archive of berth";
        }
        return "unknown command '"
                + PlainText.printable(word)
                + "'"
                + advice(command, word, unmatched.getSuggestions());
    }

    private static String advice(
            final CommandLine command, final String word, final List<String> similar) {
        if (word.equals("deploy")) {
            return "; to deploy code, use 'berth run', 'berth functions create' or 'berth deploy'";
        }
        final List<String> meant = new ArrayList<>();
        for (final CommandLine group : command.getSubcommands().values()) {
            if (group.getSubcommands().containsKey(word)) {
                meant.add(group.getCommandSpec().qualifiedName() + " " + word);
            }
        }
        if (meant.isEmpty() && !similar.isEmpty()) {
            meant.add(command.getCommandSpec().qualifiedName() + " " + similar.get(0));
        }
        return meant.isEmpty() ? "" : "; did you mean '" + String.join("' or '", meant) + "'?";
    }
}
