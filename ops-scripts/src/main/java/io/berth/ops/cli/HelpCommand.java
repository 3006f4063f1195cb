package io.berth.ops.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code berth help}. */
@Command(
        name = "help",
        helpCommand = true,
        description = "Shows the help of a command, as in 'berth help cluster start'.")
public final class HelpCommand implements Runnable {
    @Parameters(
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "The command and its subcommands.")
    private List<String> names = new ArrayList<>();

    @Spec private CommandSpec spec;

    @Override
    public void run() {
        CommandLine command = spec.parent().commandLine();
        for (final String name : names) {
            final CommandLine next = command.getSubcommands().get(name);
            if (next == null) {
                throw new ParameterException(
                        command,
                        "no command '" + name + "' in " + command.getCommandSpec().qualifiedName());
            }
            command = next;
        }
        command.usage(spec.commandLine().getOut());
    }
}
