package io.berth.ops.output;

import io.berth.text.PlainText;
import io.berth.wire.CpuLoad;

/** Formats CPU figures consistently for all commands. */
public final class LoadText {
    private LoadText() {}

    /** Formats millicores as cores, such as {@code 1.5}. */
    public static String cores(final long millicores) {
        return PlainText.number((double) millicores / CpuLoad.ONE);
    }

    /** Formats a load (demand divided by available CPU), such as {@code 0.50}. */
    public static String load(final double load) {
        return ReportText.decimal(2, load);
    }
}
