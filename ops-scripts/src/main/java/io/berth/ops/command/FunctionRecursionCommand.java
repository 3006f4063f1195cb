package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction.Recursion;
import io.berth.client.FunctionSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.wire.TraceHeader;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "recursion",
        description = {
            "Shows or sets whether a function may call itself without limit, directly or through other functions.",
            "By default, front ends stop such a loop after about 16 runs. The setting applies to all versions."
        },
        footerHeading = "%nExamples:%n",
        footer = "  berth functions recursion crawler allow")
final class FunctionRecursionCommand extends AdminCommand implements ChangesCluster {
    @Mixin private FunctionOptions function;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SETTING",
            description = "allow or terminate. Without it, the current setting is shown.")
    private String setting;

    @Override
    void check() {
        Checks.check(
                setting == null || setting.toLowerCase(Locale.ROOT).matches("allow|terminate"),
                "SETTING must be allow or terminate");
    }

    @Override
    Map<String, ?> ask(final AdminSession cell) {
        function.resolve(cell);
        Checks.check(
                cell.ownerOf(function.tenant(), function.name()) == null,
                "the setting applies to all versions: give the function's name without a version or alias");
        final FunctionName name = new FunctionName(function.tenant(), function.name());
        final FunctionSettings latest =
                cell.describeFunction(name.tenant(), name.name()).settings();
        final Catalog catalog = catalog(cell);
        if (setting != null) {
            catalog.edit(name, stored -> stored.allowRecursion(setting.equalsIgnoreCase("allow")));
        }
        final Recursion policy = catalog.read(name).recursion();
        out.println("recursive loops of " + function.title() + " are " + meaning(policy));
        return Map.of("recursiveLoop", policy == Recursion.TERMINATE ? "Terminate" : "Allow");
    }

    private static String meaning(final Recursion policy) {
        return switch (policy) {
            case TERMINATE -> "stopped after about " + TraceHeader.MAX_RUNS + " runs";
            case ALLOW -> "allowed";
        };
    }
}
