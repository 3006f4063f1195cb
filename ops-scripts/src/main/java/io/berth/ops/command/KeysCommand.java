package io.berth.ops.command;

import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.local.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code berth keys}. */
@Command(
        name = "keys",
        preprocessor = KeysCommand.CommandFirst.class,
        synopsisSubcommandLabel = "| COMMAND",
        description = {
            "Generates key pairs and controls who may do what in a cluster.",
            "Given worker names instead of a command, it generates shared keys for workers that have no key pair. Copy"
                    + " DIR/nodes.keys to every node, and DIR/WORKER.keys only to that worker. A worker that already has a key "
                    + "gets an additional, newer one."
        })
@Subcommands({
    KeyPairCommands.MakeCommand.class,
    KeyPairCommands.AddCommand.class,
    KeyPairCommands.ListCommand.class,
    KeyPairCommands.RotateCommand.class,
    KeyPairCommands.ExpireCommand.class,
    KeyPairCommands.WithdrawCommand.class,
    KeyPairCommands.RequireCommand.class
})
public final class KeysCommand extends WritingCommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "WORKER",
            description =
                    "A worker's berth.worker.name. Put -- before a name that is also the name of a command.")
    private List<String> workers;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "keys",
            description =
                    "Directory of the key files (default: ${DEFAULT-VALUE}); a local cluster uses .berth/keys.")
    private Path directory;

    @Override
    public void run() {
        Checks.check(workers != null, "name a command or workers: see 'berth keys --help'");

        for (final String worker : workers) {
            try {
                final long id = KeyFiles.add(directory, worker);
                out.printf(
                        "key %d of %s is in %s, for that worker only%n",
                        id, worker, KeyFiles.workerFile(directory, worker));
            } catch (final IllegalArgumentException ex) {
                throw new UserError(ex.getMessage(), ex);
            }
        }
        out.println("and in " + KeyFiles.nodesFile(directory) + ", for every node");
    }

    /** Rejects options before the subcommand: an ignored --dir would change the wrong cluster. */
    static final class CommandFirst implements IParameterPreprocessor {
        @Override
        public boolean preprocess(
                final Stack<String> words,
                final CommandSpec command,
                final ArgSpec none,
                final Map<String, Object> info) {
            for (int i = words.size() - 1; i >= 0 && !words.get(i).equals("--"); i--) {
                if (command.subcommands().containsKey(words.get(i))) {
                    if (i == words.size() - 1) {
                        break;
                    }
                    throw new ParameterException(
                            command.commandLine(),
                            "the command "
                                    + words.get(i)
                                    + " comes right after 'berth keys'; a worker of that name comes after --");
                }
            }
            return false;
        }
    }
}
