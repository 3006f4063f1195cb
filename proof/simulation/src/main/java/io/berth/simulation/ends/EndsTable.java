package io.berth.simulation.ends;

import io.berth.contract.ContractTable;
import io.berth.contract.ContractTables;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The table in {@code docs/internals/protocol/tables.md} that defines which outcomes of a call are
 * compatible with which outcomes of its last request in the Raft log (rule 15). Immutable.
 */
public final class EndsTable {
    private final Map<ClientEndKind, Map<LoggedEnd, String>> cells =
            new EnumMap<>(ClientEndKind.class);

    private EndsTable(final ContractTable table) {
        final List<String> rows =
                Arrays.stream(ClientEndKind.values()).map(ClientEndKind::heading).toList();
        final List<String> columns = Arrays.stream(LoggedEnd.values()).map(Enum::name).toList();
        if (!table.rows().equals(rows) || !table.columns().equals(columns)) {
            throw new IllegalArgumentException(
                    "unexpected outcome table: rows "
                            + table.rows()
                            + ", columns "
                            + table.columns());
        }
        for (final ClientEndKind client : ClientEndKind.values()) {
            final Map<LoggedEnd, String> row = new EnumMap<>(LoggedEnd.class);
            for (final LoggedEnd logged : LoggedEnd.values()) {
                row.put(logged, checked(table.text(client.heading(), logged.name())));
            }
            cells.put(client, row);
        }
    }

    /** Loads the table from the protocol documents packaged with this build. */
    public static EndsTable load() {
        return of(ContractTables.load());
    }

    static EndsTable of(final ContractTables tables) {
        return new EndsTable(tables.table("ends"));
    }

    /** Returns whether the caller's outcome is compatible with the outcome in the Raft log. */
    public boolean allowed(final ClientEndKind client, final LoggedEnd logged) {
        return cells.get(client).get(logged).startsWith("yes");
    }

    /** Returns the table cell's text: {@code yes} or {@code no}, and the reason. */
    public String why(final ClientEndKind client, final LoggedEnd logged) {
        return client + " × " + logged + ": " + cells.get(client).get(logged);
    }

    private static String checked(final String cell) {
        if (!cell.matches("(yes|no): .+")) {
            throw new IllegalArgumentException(
                    "an outcome table entry must be yes or no with a reason: " + cell);
        }
        return cell;
    }
}
