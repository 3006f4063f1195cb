package io.berth.ops.command;

import io.berth.ops.cli.Checks;
import io.berth.wire.PayloadLimits;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The option of {@code berth policy set} for the maximum payload size. */
final class PayloadOptions extends SettingOptions {
    private static final Pattern SIZE =
            Pattern.compile("(\\d{1,10}(?:\\.\\d{1,6})?)\\s*(?:([km])i?)?b?");

    @Option(
            names = "--max-payload",
            paramLabel = "SIZE",
            description =
                    "Maximum payload size, in bytes or with a unit such as 64k. At most 6MB, which means AWS Lambda's limit of 6291556 bytes.")
    private String size;

    void check() {
        if (isGiven()) {
            bytes();
        }
    }

    int bytes() {
        return bytesOf(size);
    }

    /** Parses a size, and throws if it is invalid or above the limit. */
    static int bytesOf(final String text) {
        final Matcher parts = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        final String allowed =
                "--max-payload is 0 to 6MB, as in 65536, 256k or 6MB, not '" + text + "'";
        Checks.check(parts.matches(), allowed);
        final String unit = parts.group(2);
        final double number = Double.parseDouble(parts.group(1));
        final long bytes =
                (long) (number * (unit == null ? 1 : unit.equals("k") ? 1 << 10 : 1 << 20));
        Checks.check(bytes <= PayloadLimits.WHOLE && (unit != null || bytes == number), allowed);
        return PayloadLimits.meantBy((int) bytes);
    }
}
