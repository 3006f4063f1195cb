package io.berth.ops.command;

import io.berth.ops.cell.AdminSession;
import io.berth.ops.output.ReportText;
import java.util.Map;
import picocli.CommandLine.Mixin;

/** A command that asks something of a cell. */
abstract class CellCommand extends ReportingCommand {
    @Mixin ConnectOptions connection;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected final void execute() {
        check();
        try {
            if (this instanceof ChangesCell) {
                nameCell(connection.name());
            }
            try (AdminSession cell = connection.connect()) {
                writeJson(ask(cell));
            }
        } finally {
            release();
        }
    }

    /** Throws one line where an option is out of range. */
    void check() {}

    /** Frees what {@link #check} has prepared. */
    void release() {}

    /** Asks, and prints the answer. @return it as a report. */
    abstract Map<String, ?> ask(AdminSession cell);

    /** Prints a report of single values. @return it. */
    final Map<String, Object> show(final Map<String, Object> report) {
        ReportText.print(report, out);
        return report;
    }
}
