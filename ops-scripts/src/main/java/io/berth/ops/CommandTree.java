package io.berth.ops;

import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Output;
import io.berth.ops.cli.RunsCommands;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.command.CompletionCommand;
import io.berth.ops.command.Platform;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Builds picocli's command tree lazily, because reading each command's options takes milliseconds.
 * At each level it adds only the named subcommand, or all subcommands if none is named.
 */
final class CommandTree {
    private final CommandLine.IFactory factory;
    private final String[] words;

    CommandTree(final CommandLine.IFactory factory, final String... words) {
        this.factory = factory;
        this.words = words;
    }

    CommandLine of(final Class<?> root) {
        return of(root, 0);
    }

    private CommandLine of(final Class<?> type, final int level) {
        final CommandLine command = new CommandLine(type, factory);
        command.getCommandSpec().mixinStandardHelpOptions(type != HelpCommand.class);
        final Subcommands within = type.getAnnotation(Subcommands.class);
        if (within == null) {
            return command;
        }
        final List<Class<?>> commands = new ArrayList<>(List.of(within.value()));
        final String word = level < words.length ? words[level] : "";
        Class<?> named = find(commands, word);
        if (needsAll(named)) {
            // Service discovery is slow, so it runs only when these commands may be needed.
            commands.addAll(commands.size() - 1, Platform.INSTALLED.commandsOf(nameOf(type)));
            named = find(commands, word);
        }
        if (type == BerthCommand.class && needsAll(named)) {
            addProofCommands(commands);
            named = find(commands, word);
        }
        if (!needsAll(named)) {
            command.addSubcommand(of(named, level + 1));
            return command;
        }
        for (final Class<?> any : commands) {
            command.addSubcommand(of(any, words.length));
        }
        return command;
    }

    private static boolean needsAll(final Class<?> named) {
        return named == null || named == HelpCommand.class || named == CompletionCommand.class;
    }

    private static void addProofCommands(final List<Class<?>> commands) {
        ServiceLoader.load(ProofCommand.class).stream()
                .map(ServiceLoader.Provider::type)
                .forEach(commands::add);
        commands.sort(Comparator.comparingInt(type -> BerthCommand.ORDER.indexOf(nameOf(type))));
    }

    private static Class<?> find(final List<Class<?>> commands, final String name) {
        return commands.stream().filter(type -> nameOf(type).equals(name)).findFirst().orElse(null);
    }

    private static String nameOf(final Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    /** Creates command objects and gives each {@link WritingCommand} its output streams. */
    static final class CommandFactory implements CommandLine.IFactory {
        private final CommandLine.IFactory defaults;
        private final Output output;

        CommandFactory(final Output output, final CommandLine.IFactory defaults) {
            this.defaults = defaults;
            this.output = output;
        }

        @Override
        public <K> K create(final Class<K> type) throws Exception {
            final K made = defaults.create(type);
            if (made instanceof WritingCommand command) {
                command.writeTo(output);
            }
            if (made instanceof RunsCommands command) {
                command.runWith(BerthCommand::execute);
            }
            return made;
        }
    }
}
