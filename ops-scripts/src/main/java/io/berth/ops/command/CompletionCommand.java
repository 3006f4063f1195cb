package io.berth.ops.command;

import io.berth.ops.cli.WritingCommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code berth completion}. */
@Command(
        name = "completion",
        description = {
            "Prints a script that completes commands and options in bash and zsh.",
            "To use it, add this line to ~/.bashrc or ~/.zshrc:",
            "  source <(berth completion)"
        })
public final class CompletionCommand extends WritingCommand {
    @Spec private CommandSpec spec;

    @Override
    public void run() {
        out.print(AutoComplete.bash("berth", spec.root().commandLine()));
    }
}
