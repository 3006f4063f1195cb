package io.berth.ops.command;

import io.berth.ops.Subcommands;
import io.berth.ops.UserError;
import io.berth.ops.cluster.KeyFiles;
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
            "Makes key pairs, and says who may do what in a cell.",
            "With names of workers in place of a command it makes shared keys, for workers without a pair: in DIR/nodes.keys, which every node "
                    + "gets, and in DIR/WORKER.keys, which that worker alone gets. A worker that has a key gets a newer one beside it."
        })
@Subcommands({
    KeyPairCommands.MakeCommand.class,
    KeyPairCommands.AddCommand.class,
    KeyPairCommands.ListCommand.class,
    KeyPairCommands.RotateCommand.class,
    KeyPairCommands.WithdrawCommand.class,
    KeyPairCommands.RequireCommand.class
})
public final class KeysCommand extends WritingCommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "WORKER",
            description =
                    "Name of a worker, as its berth.worker.name has it; after -- where it is that of a command.")
    private List<String> workers;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "keys",
            description =
                    "Where the files are, or are made (default: ${DEFAULT-VALUE}); those of a local cluster are in .berth/keys.")
    private Path directory;

    @Override
    public void run() {
        Checks.check(workers != null, "name a command or workers: see 'berth keys --help'");

        for (final String worker : workers) {
            try {
                final long id = KeyFiles.add(directory, worker);
                out.printf(
                        "key %d of %s is in %s, for that worker alone%n",
                        id, worker, KeyFiles.workerFile(directory, worker));
            } catch (final IllegalArgumentException ex) {
                throw new UserError(ex.getMessage(), ex);
            }
        }
        out.println("and in " + KeyFiles.nodesFile(directory) + ", for every node");
    }

    /** A --dir before a command would go unheard, and another cell would be changed. */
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
