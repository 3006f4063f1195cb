package io.berth.ops.command;

import io.berth.client.FunctionVersions;
import io.berth.ops.cli.Checks;
import io.berth.wire.Drafts;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses and formats versions, weights and aliases. */
public final class VersionText {
    private static final Pattern PERCENT = Pattern.compile("([0-9]{1,3}(?:\\.[0-9]{1,4})?)(%?)");
    private static final Pattern TARGET =
            Pattern.compile("(?i)(?:v?([1-9][0-9]{0,8})|\\$?latest)(?:=" + PERCENT + ")?");

    /** The decimal places of a percentage. Weights are stored in millionths. */
    private static final int PLACES = 4;

    private static final int REST = -1;

    private record Target(int version, int weight) {}

    private VersionText() {}

    public static void checkAlias(final String alias) {
        Checks.check(
                Qualifier.isAlias(alias),
                "an alias name must have 1 to 128 letters, digits, '-' or '_', and must not be a number");
    }

    /** Parses a route such as {@code 3}, {@code latest}, {@code 1 2=10%} or {@code 1=90,2=10}. */
    public static Route route(final List<String> words) {
        final List<Target> targets =
                Stream.of(String.join(" ", words).strip().split("[\\s,]+", -1))
                        .map(VersionText::target)
                        .sorted(Comparator.comparing(one -> one.weight != REST))
                        .toList();
        final Target first = targets.get(0);
        final Target second = targets.size() == 1 ? new Target(0, 0) : targets.get(1);
        final Route route = new Route(first.version, second.version, second.weight);
        Checks.check(
                targets.size() <= 2
                        && route.isValid()
                        && (first.weight == REST || first.weight + second.weight == Route.ALL),
                "an alias must point at one version, or at two published versions whose weights add up to 100%, as in '1 2=10%'");
        return route;
    }

    private static Target target(final String word) {
        final Matcher form = TARGET.matcher(word);
        Checks.check(
                form.matches(),
                "give a version as its number or 'latest', optionally with a weight, as in '2=10%'");
        final int version = form.group(1) == null ? 0 : Integer.parseInt(form.group(1));
        if (form.group(2) == null) {
            return new Target(version, REST);
        }
        return new Target(version, weightOf(form.group(2), form.group(3)));
    }

    /** Parses a percentage above 0 and up to 100, and returns it in millionths. */
    public static int weight(final String option, final String text) {
        final Matcher form = PERCENT.matcher(text.strip());
        final int weight = form.matches() ? weightOf(form.group(1), form.group(2)) : 0;
        Checks.check(
                weight > 0 && weight <= Route.ALL,
                option + " takes percentages from 0.0001% to 100%");
        return weight;
    }

    private static int weightOf(final String number, final String sign) {
        // A fraction without % is ambiguous, because 0.1 means 10% in Lambda.
        Checks.check(
                !number.contains(".") || !sign.isEmpty(),
                "weights are percentages: write 10% for a tenth, 0.1% for a thousandth");
        return new BigDecimal(number).movePointRight(PLACES).intValue();
    }

    public static String of(final Route route) {
        return route.secondVersion() == 0
                ? Qualifier.nameOf(route.version())
                : "%s (%s%%) and %s (%s%%)"
                        .formatted(
                                route.version(),
                                percent(Route.ALL - route.secondWeight()),
                                route.secondVersion(),
                                percent(route.secondWeight()));
    }

    private static String percent(final int weight) {
        return BigDecimal.valueOf(weight, PLACES).stripTrailingZeros().toPlainString();
    }

    public static String line(final FunctionVersions read, final String name) {
        final Qualifier alias = read.find(name);
        final String title = read.tenant() + '/' + read.name() + ':' + name;
        if (alias == null) {
            return title + " was deleted meanwhile";
        }
        return title
                + " goes to version "
                + of(alias.route())
                + (alias.provisioned() == 0 ? "" : ", " + alias.provisioned() + " provisioned");
    }

    /** Returns when the version or alias last changed, or null if that is unknown. */
    static String since(final Qualifier one) {
        return one.changedAtNs() == 0
                ? null
                : Instant.ofEpochSecond(TimeUnit.NANOSECONDS.toSeconds(one.changedAtNs()))
                        .toString();
    }

    static Map<String, Object> report(final FunctionVersions read) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("tenant", read.tenant());
        report.put("name", read.name());
        report.put("versions", read.versions().stream().map(VersionText::report).toList());
        report.put("aliases", read.aliases().stream().map(VersionText::report).toList());
        return report;
    }

    private static Map<String, Object> report(final Qualifier one) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("name", one.name());
        if (one.isAlias()) {
            report.putAll(Drafts.values(one.route()));
        }
        report.put("provisioned", one.provisioned());
        report.put("since", since(one));
        report.put("canRollBack", one.hasFormer());
        return report;
    }
}
