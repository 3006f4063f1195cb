package io.berth.ops.command;

import io.berth.catalog.Catalog;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.ReportText;
import java.util.Map;
import picocli.CommandLine.Mixin;

/** A command that sends requests to a cluster through an {@link AdminSession}. */
abstract class AdminCommand extends ReportingCommand {
    @Mixin ConnectOptions connection;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected final void execute() {
        check();
        try {
            if (this instanceof ChangesCluster) {
                nameCell(connection.name());
            }
            try (AdminSession cell = connection.connect()) {
                writeJson(ask(cell));
            }
        } finally {
            release();
        }
    }

    /** Validates the options before connecting, and throws {@link UserError} if one is invalid. */
    void check() {}

    /** Frees what {@link #check} has prepared. */
    void release() {}

    /** Sends the requests, prints the result and returns it as a JSON report. */
    abstract Map<String, ?> ask(AdminSession cell);

    /** Prints a flat report and returns it. */
    final Map<String, Object> show(final Map<String, Object> report) {
        ReportText.print(report, out);
        return report;
    }

    Catalog catalog(final AdminSession cell) {
        return cell.catalog(output::warn);
    }
}
