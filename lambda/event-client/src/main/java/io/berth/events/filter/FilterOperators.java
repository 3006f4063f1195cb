package io.berth.events.filter;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Compiles the items of a pattern's lists, each of which tests one scalar of {@link FilterFields}.
 */
final class FilterOperators {
    private static final String IGNORE_CASE = "equals-ignore-case";
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("\\p{XDigit}{0,4}:[\\p{XDigit}:]{1,38}");

    interface Operator extends BiPredicate<Object, FilterBudget> {}

    private FilterOperators() {}

    static void require(final boolean isValid, final String rule) {
        if (!isValid) {
            throw new IllegalArgumentException(rule);
        }
    }

    static Operator of(final JsonNode item) {
        require(!item.isArray(), "a list must not contain another list");
        if (item.isTextual()) {
            return ofText("exactly", item);
        }
        if (item.isNumber()) {
            return comparison("=", item);
        }
        if (!item.isObject()) {
            return (value, budget) -> value == item.asToken();
        }
        final String name = only(item).getKey();
        final JsonNode operand = item.get(name);
        return switch (name) {
            case "exists" -> {
                require(operand.isBoolean(), "exists takes true or false");
                yield (value, budget) -> operand.asBoolean();
            }
            case "numeric" -> numeric(operand);
            case "anything-but" -> anythingBut(operand);
            case "cidr" -> cidr(operand.asText());
            case "exactly", "prefix", "suffix", "wildcard", IGNORE_CASE -> ofText(name, operand);
            default ->
                    throw new IllegalArgumentException(
                            "an operator must be prefix, suffix, equals-ignore-case, wildcard, anything-but, numeric, cidr or exists");
        };
    }

    static Operator anyOf(final List<Operator> operators) {
        return (value, budget) -> {
            budget.spend(operators.size());
            for (final Operator operator : operators) {
                if (operator.test(value, budget)) {
                    return true;
                }
            }
            return false;
        };
    }

    private static Map.Entry<String, JsonNode> only(final JsonNode object) {
        require(object.size() == 1, "an operator must be an object with one key");
        return object.properties().iterator().next();
    }

    private static Operator ofText(final String name, final JsonNode operand) {
        final boolean isSuffix = name.equals("suffix");
        final boolean isPart = isSuffix || name.equals("prefix");
        final boolean isNested = isPart && operand.size() == 1 && operand.has(IGNORE_CASE);
        final String wanted = (isNested ? operand.get(IGNORE_CASE) : operand).textValue();
        require(wanted != null, name + " takes a string");
        if (name.equals("wildcard")) {
            return wildcard(wanted);
        }
        final boolean ignoresCase = isNested || name.equals(IGNORE_CASE);
        final int length = wanted.length();
        return (value, budget) -> {
            budget.spend(length / 4);
            return value instanceof String text
                    && (isPart || text.length() == length)
                    && text.regionMatches(
                            ignoresCase, isSuffix ? text.length() - length : 0, wanted, 0, length);
        };
    }

    private static Operator wildcard(final String pattern) {
        final List<String> parts = literalParts(pattern);
        final String first = parts.get(0);
        final String last = parts.get(parts.size() - 1);
        return (value, budget) -> {
            budget.spend(pattern.length());
            if (!(value instanceof String text)
                    || !text.startsWith(first)
                    || !text.endsWith(last)) {
                return false;
            }
            if (parts.size() == 1) {
                return text.length() == first.length();
            }
            int end = first.length();
            for (final String part : parts.subList(1, parts.size() - 1)) {
                budget.spend((long) text.length() * part.length() / 16);
                final int start = text.indexOf(part, end);
                if (start < 0) {
                    return false;
                }
                end = start + part.length();
            }
            return end <= text.length() - last.length();
        };
    }

    private static List<String> literalParts(final String wildcard) {
        final List<String> parts = new ArrayList<>();
        final StringBuilder part = new StringBuilder();
        for (int i = 0; i < wildcard.length(); i++) {
            if (wildcard.charAt(i) == '*') {
                require(i == 0 || !part.isEmpty(), "a wildcard must not contain **");
                parts.add(part.toString());
                part.setLength(0);
            } else if (wildcard.charAt(i) == '\\') {
                i++;
                require(
                        wildcard.startsWith("*", i) || wildcard.startsWith("\\", i),
                        "a wildcard can escape only * and a backslash");
                part.append(wildcard.charAt(i));
            } else {
                part.append(wildcard.charAt(i));
            }
        }
        parts.add(part.toString());
        return parts;
    }

    private static Operator anythingBut(final JsonNode operand) {
        final String name = operand.isObject() ? only(operand).getKey() : null;
        final JsonNode given = name == null ? operand : operand.get(name);
        final List<JsonNode> items =
                given.isArray() ? given.valueStream().toList() : List.of(given);
        require(
                name == null || List.of("prefix", "suffix", "wildcard", IGNORE_CASE).contains(name),
                "anything-but can negate only prefix, suffix, wildcard and equals-ignore-case");
        require(
                !items.isEmpty()
                        && (items.stream().allMatch(JsonNode::isTextual)
                                || items.stream().allMatch(JsonNode::isNumber)),
                "anything-but takes either strings or numbers");
        require(
                !"prefix".equals(name) && !"suffix".equals(name)
                        || items.stream().noneMatch(item -> item.asText().isEmpty()),
                "anything-but takes no empty prefix or suffix");
        return anyOf(
                                items.stream()
                                        .map(item -> name == null ? of(item) : ofText(name, item))
                                        .toList())
                        .negate()
                ::test;
    }

    private static Operator numeric(final JsonNode terms) {
        final Operator first = comparison(terms.path(0).asText(), terms.path(1));
        if (terms.size() == 2) {
            return first;
        }
        final Operator second = comparison(terms.path(2).asText(), terms.path(3));
        require(
                terms.size() == 4
                        && terms.get(0).asText().startsWith(">")
                        && terms.get(2).asText().startsWith("<")
                        && terms.get(1).decimalValue().compareTo(terms.get(3).decimalValue()) < 0,
                "a numeric range must have a lower limit and then a higher one");
        return first.and(second)::test;
    }

    private static Operator comparison(final String sign, final JsonNode operand) {
        final IntPredicate holds =
                switch (operand.isNumber() ? sign : "") {
                    case "=" -> order -> order == 0;
                    case "<" -> order -> order < 0;
                    case "<=" -> order -> order <= 0;
                    case ">" -> order -> order > 0;
                    case ">=" -> order -> order >= 0;
                    default ->
                            throw new IllegalArgumentException(
                                    "numeric takes a list such as [\">\", 0, \"<=\", 5]");
                };
        final BigDecimal limit = operand.decimalValue();
        return (value, budget) -> {
            if (!(value instanceof BigDecimal number)) {
                return false;
            }
            budget.spend(number.precision() + limit.precision());
            return holds.test(number.compareTo(limit));
        };
    }

    private static Operator cidr(final String block) {
        final String[] parts = block.split("/", -1);
        final byte[] base = addressOf(parts[0]);
        final int hostBits =
                parts.length == 2 && parts[1].matches("\\d{1,3}")
                        ? base.length * Byte.SIZE - Integer.parseInt(parts[1])
                        : -1;
        require(base.length > 0 && hostBits >= 0, "cidr takes a block such as 10.0.0.0/24");
        final BigInteger network = new BigInteger(1, base).shiftRight(hostBits);
        return (value, budget) -> {
            budget.spend(500);
            final byte[] address = addressOf(value instanceof String text ? text : "");
            return address.length == base.length
                    && new BigInteger(1, address).shiftRight(hostBits).equals(network);
        };
    }

    /**
     * Returns no bytes unless the text is an address. Only literals reach the JDK, so no name is
     * looked up.
     */
    private static byte[] addressOf(final String text) {
        try {
            if (IPV4.matcher(text).matches()) {
                return InetAddress.getByName(text).getAddress();
            }
            return IPV6.matcher(text).matches()
                    ? InetAddress.getByName('[' + text + ']').getAddress()
                    : new byte[0];
        } catch (final UnknownHostException malformed) {
            return new byte[0];
        }
    }
}
