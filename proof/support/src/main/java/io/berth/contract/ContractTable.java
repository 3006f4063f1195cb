package io.berth.contract;

import java.util.List;
import java.util.Map;

/**
 * One table of the protocol specification, as text.
 *
 * @param name the name in the table's marker comment.
 * @param rows the row headings, in the order written.
 * @param columns the column headings, in the order written.
 * @param cells the text by row and then by column; no cell is missing or blank.
 */
public record ContractTable(
        String name,
        List<String> rows,
        List<String> columns,
        Map<String, Map<String, String>> cells) {
    public String text(final String row, final String column) {
        final Map<String, String> cellsOfRow = cells.get(row);
        final String text = cellsOfRow == null ? null : cellsOfRow.get(column);
        if (text == null) {
            throw new IllegalArgumentException(
                    "table " + name + " has no cell '" + row + "' × '" + column + "'");
        }
        return text;
    }

    /** Returns the parsed cell of a state × event table. */
    public ContractCell cell(final String row, final String column) {
        try {
            return ContractCell.parse(text(row, column));
        } catch (final IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "table " + name + ", '" + row + "' × '" + column + "': " + e.getMessage(), e);
        }
    }
}
