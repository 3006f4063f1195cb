package io.berth.document;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How a kind of file reads the values that have no quotes. */
public enum Dialect {
    /** YAML 1.1 without dates: {@code off} is false, {@code 010} is 8 and {@code 1.10} is 1.1. */
    CLOUDFORMATION,
    /**
     * YAML 1.2 with dates, and the numbers of JavaScript: {@code off} is text and {@code 1.0} is 1.
     */
    SERVERLESS,

    /** Every value is the text that was written, so a model named {@code 1.10} keeps its name. */
    PLAIN;

    private static final int MAX_LENGTH = 64;
    private static final Pattern BOOLEAN = Pattern.compile("[Tt]rue|TRUE|[Ff]alse|FALSE");
    private static final Pattern SWITCH =
            Pattern.compile("([Yy]es|YES|[Oo]n|ON)|[Nn]o|NO|[Oo]ff|OFF");
    private static final Pattern INTEGER_1_1 =
            Pattern.compile(
                    "[-+]?(0b[01][01_]*|0x\\p{XDigit}[\\p{XDigit}_]*|0[0-7_]*|[1-9][\\d_]*(:[0-5]?\\d)*)");
    private static final Pattern DECIMAL_1_1 =
            Pattern.compile("([-+]?\\d[\\d_]*\\.|\\.\\d)[\\d_]*([eE][-+]\\d\\d?)?");
    private static final Pattern WITH_RADIX =
            Pattern.compile("[-+]?0(b[01]+|o[0-7]+|x\\p{XDigit}+)");
    private static final Pattern DECIMAL =
            Pattern.compile("([-+]?\\d+(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d+)?");
    private static final Pattern NOT_FINITE =
            Pattern.compile("[-+]?\\.(inf|Inf|INF)|\\.(nan|NaN|NAN)");
    private static final Pattern DAY = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4})-(\\d\\d?)-(\\d\\d?)(?:[Tt]|\\h+)(\\d\\d?):(\\d\\d):(\\d\\d)(?:\\.(\\d*))?(?:\\h*(?:Z|([-+])(\\d\\d?)(?::(\\d\\d))?))?");

    /** Returns the number, boolean or text that an unquoted scalar stands for. */
    public Node read(final Position position, final String text) {
        if (this == PLAIN || text.length() > MAX_LENGTH) {
            return Node.text(position, text);
        }
        if (BOOLEAN.matcher(text).matches()) {
            return Node.literal(position, text);
        }
        return this == CLOUDFORMATION
                ? ofCloudFormation(position, text)
                : ofServerless(position, text);
    }

    /**
     * Returns the key of a map that a value names. The value {@code on} has become true, but the
     * key has not.
     */
    public String keyOf(final Node map, final Node value) {
        if (map.isMap() && value.isLiteral() && !map.has(value.text())) {
            for (final String key : map.entries().keySet()) {
                if (read(value.position(), key).text("").equals(value.text())) {
                    return key;
                }
            }
        }
        return value.text();
    }

    private static Node ofCloudFormation(final Position position, final String text) {
        final Matcher word = SWITCH.matcher(text);
        if (word.matches()) {
            return Node.literal(position, String.valueOf(word.group(1) != null));
        }
        if (INTEGER_1_1.matcher(text).matches()) {
            return Node.literal(position, integerOf(text.replace("_", "")).toString());
        }
        if (DECIMAL_1_1.matcher(text).matches()) {
            final BigDecimal number = new BigDecimal(text.replace("_", "")).stripTrailingZeros();
            return Node.literal(
                    position, number.setScale(Math.max(number.scale(), 1)).toPlainString());
        }
        return Node.text(position, text);
    }

    private static Node ofServerless(final Position position, final String text) {
        if (WITH_RADIX.matcher(text).matches()) {
            return Node.literal(position, asInJavaScript(integerOf(text).doubleValue()));
        }
        if (DECIMAL.matcher(text).matches() && Double.isFinite(Double.parseDouble(text))) {
            return Node.literal(position, asInJavaScript(Double.parseDouble(text)));
        }
        // The framework passes its file through JSON, which has neither infinity nor dates.
        if (NOT_FINITE.matcher(text).matches()) {
            return Node.absent(position);
        }
        final Matcher time = TIME.matcher(DAY.matcher(text).matches() ? text + "T00:00:00" : text);
        return Node.text(position, time.matches() ? inUtc(time) : text);
    }

    private static BigInteger integerOf(final String text) {
        final String digits = text.replaceFirst("^[-+]", "");
        final int radix =
                digits.startsWith("0x")
                        ? 16
                        : digits.startsWith("0b") ? 2 : digits.startsWith("0") ? 8 : 10;
        BigInteger value = BigInteger.ZERO;
        for (final String part : digits.replaceFirst("^0[box]", "").split(":")) {
            value = value.multiply(BigInteger.valueOf(60)).add(new BigInteger(part, radix));
        }
        return text.startsWith("-") ? value.negate() : value;
    }

    /** Uses the fewest digits that identify the number, which Java 17 does not always do. */
    private static String asInJavaScript(final double value) {
        BigDecimal shortest = BigDecimal.ZERO;
        for (int digits = 1; shortest.doubleValue() != value; digits++) {
            shortest = new BigDecimal(value, new MathContext(digits)).stripTrailingZeros();
        }
        return Math.abs(value) >= 1e-6 && Math.abs(value) < 1e21
                ? shortest.toPlainString()
                : shortest.toString().replace('E', 'e');
    }

    /** A field that is too large carries over, so 31 February is a day in March. */
    private static String inUtc(final Matcher time) {
        final IntUnaryOperator field =
                group -> Integer.parseInt(Objects.toString(time.group(group), "0"));
        final int offset =
                (field.applyAsInt(9) * 60 + field.applyAsInt(10))
                        * ("-".equals(time.group(8)) ? -1 : 1);
        final String millis = (Objects.toString(time.group(7), "") + "000").substring(0, 3);
        final LocalDateTime utc =
                LocalDateTime.of(field.applyAsInt(1), 1, 1, 0, 0)
                        .plusMonths(field.applyAsInt(2) - 1)
                        .plusDays(field.applyAsInt(3) - 1)
                        .plusHours(field.applyAsInt(4))
                        .plusMinutes(field.applyAsInt(5) - offset)
                        .plusSeconds(field.applyAsInt(6));
        return utc.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME) + '.' + millis + 'Z';
    }
}
