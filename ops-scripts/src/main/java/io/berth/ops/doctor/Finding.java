package io.berth.ops.doctor;

import io.berth.ops.admin.Reports;
import io.berth.ops.output.Choices;
import java.util.Map;

/** The result of one check: the value found, the value wanted, and how to set it (or empty). */
public record Finding(String check, Level level, String found, String wanted, String how) {
    public static Finding ok(final String found) {
        return new Finding("", Level.OK, found, "", "");
    }

    public static Finding warning(final String found, final String wanted, final String how) {
        return new Finding("", Level.WARNING, found, wanted, how);
    }

    public static Finding fail(final String found, final String wanted, final String how) {
        return new Finding("", Level.FAIL, found, wanted, how);
    }

    public static Finding okOrWarning(
            final boolean fine, final String found, final String wanted, final String how) {
        return fine ? ok(found) : warning(found, wanted, how);
    }

    /** Returns a copy that carries the check's name. */
    public Finding of(final String name) {
        return new Finding(name, level, found, wanted, how);
    }

    public Finding atMostWarning() {
        return level == Level.FAIL ? warning(found, wanted, how).of(check) : this;
    }

    public String toLine() {
        final StringBuilder line = new StringBuilder();
        line.append(String.format("%-8s%-16s%s", Choices.nameOf(level), check, found));
        if (!wanted.isEmpty()) {
            line.append("; wanted: ").append(wanted);
        }
        if (!how.isEmpty()) {
            line.append("; set: ").append(how);
        }
        return line.toString();
    }

    Map<String, Object> toMap() {
        return Reports.fields(this);
    }
}
