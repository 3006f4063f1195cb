package io.berth.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The UDP ports on which a service receives responses, from the first to the last inclusive. */
public record ResponsePorts(int first, int last) {
    public static final String KEY = "berth.response.ports";

    /** The kernel chooses each port. */
    public static final ResponsePorts EPHEMERAL = new ResponsePorts(0, 0);

    /** The ports between the default ones of a node and those of its event store member. */
    public static final ResponsePorts FIXED = new ResponsePorts(20_116, 20_149);

    private static final int FEWEST = 16;
    private static final Pattern RANGE = Pattern.compile("(\\d{1,5}) *- *(\\d{1,5})");

    public static ResponsePorts read(final ProcessProperties properties) {
        return parse(properties.text(KEY));
    }

    /** Parses the setting, which is null if it is unset. Throws {@link ConfigurationException}. */
    public static ResponsePorts parse(final String text) {
        if (text == null || text.equalsIgnoreCase("ephemeral")) {
            return EPHEMERAL;
        }
        if (text.equalsIgnoreCase("fixed")) {
            return FIXED;
        }
        final Matcher range = RANGE.matcher(text);
        if (range.matches()) {
            final int first = Integer.parseInt(range.group(1));
            final int last = Integer.parseInt(range.group(2));
            if (first >= 1_024 && last <= 65_535 && last - first + 1 >= FEWEST) {
                return new ResponsePorts(first, last);
            }
        }
        throw ProcessProperties.bad(
                KEY,
                text,
                "ephemeral, fixed, or at least "
                        + FEWEST
                        + " ports between 1024 and 65535, such as "
                        + FIXED);
    }

    public boolean isEphemeral() {
        return first == 0;
    }

    @Override
    public String toString() {
        return isEphemeral() ? "ephemeral" : first + "-" + last;
    }
}
