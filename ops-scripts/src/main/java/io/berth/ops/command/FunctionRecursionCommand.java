package io.berth.ops.command;

import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.front.control.StoredRecursion;
import io.berth.front.invoke.RecursionPolicies.Policy;
import io.berth.ops.cell.AdminSession;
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
final class FunctionRecursionCommand extends CellCommand implements ChangesCell {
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
        cell.checkBookings("the recursion setting");
        Checks.check(
                cell.ownerOf(function.tenant(), function.name()) == null,
                "the setting applies to all versions: give the function's name without a version or alias");
        final FunctionVersions read = cell.versions(function.tenant(), function.name());
        final FunctionSettings latest =
                cell.describeFunction(read.tenant(), read.name()).settings();
        final StoredRecursion stored =
                FunctionUrls.onNodes(
                        "read the setting", () -> new StoredRecursion(connection.code(), read));
        if (setting != null) {
            final String what = "store the setting";
            final FunctionVersions edited =
                    FunctionUrls.onNodes(
                            what, () -> stored.store(setting.equalsIgnoreCase("allow")));
            cell.changeVersions(what, versions -> versions.setDocument(edited));
        }
        final Policy policy = FunctionUrls.onNodes("read the setting", () -> stored.policy(latest));
        out.println("recursive loops of " + function.title() + " are " + meaning(policy));
        return Map.of("recursiveLoop", policy == Policy.TERMINATE ? "Terminate" : "Allow");
    }

    private static String meaning(final Policy policy) {
        return switch (policy) {
            case TERMINATE -> "stopped after about " + TraceHeader.MAX_RUNS + " runs";
            case ALLOW -> "allowed";
            case LEGACY -> "allowed until its code, deployed with Berth 0.2 or older, is replaced";
        };
    }
}
