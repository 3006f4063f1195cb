package io.berth.ops;

import io.berth.ops.cli.Output;
import io.berth.ops.cli.RunsCommands;
import io.berth.ops.cli.WritingCommand;
import picocli.CommandLine;

/** Creates command objects and gives each {@link WritingCommand} its output streams. */
final class CommandFactory implements CommandLine.IFactory {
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
