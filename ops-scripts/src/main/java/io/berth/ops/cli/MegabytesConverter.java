package io.berth.ops.cli;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a size in MB: 256, 256MB, 256M, 256MiB or 1.5GB. As in Lambda, 1 GB is 1024 MB. */
public final class MegabytesConverter implements ITypeConverter<Integer> {
    private static final Pattern FORM =
            Pattern.compile("(?i)([+-]?\\d+(?:\\.\\d+)?) ?(?:([MG])(?:i?B|i)?)?");

    @Override
    public Integer convert(final String text) {
        final long megabytes = new OfLong().convert(text);
        if (megabytes != (int) megabytes) {
            throw new TypeConversionException("'" + text + "' is too large");
        }
        return (int) megabytes;
    }

    /** Reads a size for an option of type {@code long}. */
    public static final class OfLong implements ITypeConverter<Long> {
        @Override
        public Long convert(final String text) {
            final Matcher size = FORM.matcher(text);
            if (!size.matches()) {
                throw new TypeConversionException(
                        "'" + text + "' is not a size such as 256, 256MB or 1GB");
            }
            final int unit = "G".equalsIgnoreCase(size.group(2)) ? 1024 : 1;
            try {
                return new BigDecimal(size.group(1))
                        .multiply(new BigDecimal(unit))
                        .longValueExact();
            } catch (final ArithmeticException ex) {
                throw new TypeConversionException(
                        "'" + text + "' is too large, or is not a whole number of MB");
            }
        }
    }
}
