package io.berth.ops.command;

import io.berth.wire.Qualifier;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which function a command is about. */
final class FunctionOptions {
    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Name of the function, 1 to 64 bytes, without its tenant.")
    private String name;

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            defaultValue = "default",
            description = "Account that owns it (default: ${DEFAULT-VALUE}).")
    private String tenant;

    String name() {
        return Qualifier.isPossibleFunction(name) ? name : Names.check("NAME", name);
    }

    String tenant() {
        return Names.check("--tenant", tenant);
    }
}
