package io.berth.ops.pools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.json.Json;
import io.berth.ops.routes.RouteSettings;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.Pool;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes a pool as its file, or as the lines that two versions are compared by. Both omit defaults.
 */
public final class PoolText {
    /** What YAML reads as the same text wherever it stands. */
    private static final Pattern PLAIN =
            Pattern.compile("(?!(?i:null)$)[\\w/$][\\w/$.@+=-]*(?:[ :][\\w/$.@+=-]+)*");

    private final PoolSpec pool;

    public PoolText(final PoolSpec pool) {
        this.pool = pool;
    }

    /** Returns the file from which {@link PoolFile} reads the same pool. */
    public String file() {
        final List<String> lines = new ArrayList<>();
        lines.add("pool: " + flow(pool.tenant().equals("default") ? pool.name() : pool.title()));
        final Map<String, Object> top = settings();
        if (!pool.site().equals(HostNames.labelOf(pool.name()))) {
            top.put("site", pool.site());
        }
        putIf(top, !pool.hosts().isEmpty(), "hosts", pool.hosts());
        final List<Map<String, Object>> servers =
                pool.balanced().servers().stream().map(this::serverOf).toList();
        for (final String key : List.of("health", "cancel", "http2", "host-header")) {
            if (servers.stream().map(one -> one.get(key)).distinct().count() == 1
                    && servers.get(0).containsKey(key)) {
                servers.forEach(one -> top.put(key, one.remove(key)));
            }
        }
        top.forEach((key, value) -> lines.add(key + ": " + flow(value)));
        addList(lines, "servers", servers);
        final List<Object> routes = new ArrayList<>();
        pool.routes()
                .forEach(
                        (site, ofSite) ->
                                ofSite.forEach(route -> routes.add(routeOf(site, route))));
        addList(lines, "routes", routes);
        if (!pool.balanced().teams().isEmpty()) {
            lines.add("teams:");
        }
        pool.balanced()
                .teams()
                .forEach(
                        team ->
                                lines.add(
                                        "  "
                                                + flow(team.name())
                                                + ": "
                                                + flow(teamOf(team, Integer.MAX_VALUE))));
        return String.join("\n", lines) + '\n';
    }

    private static void addList(final List<String> lines, final String key, final List<?> items) {
        lines.add(key + (items.isEmpty() ? ": []" : ":"));
        items.forEach(item -> lines.add("  - " + flow(item)));
    }

    /** Returns the settings of each part of the pool, by a name such as {@code server URL}. */
    Map<String, Map<String, Object>> parts() {
        final Map<String, Map<String, Object>> parts = new LinkedHashMap<>();
        parts.put("pool " + pool.title(), settings());
        for (final PoolSettings.Server server : pool.balanced().servers()) {
            final Map<String, Object> settings = serverOf(server);
            parts.put("server " + settings.remove("url"), settings);
        }
        pool.balanced().teams().forEach(team -> parts.put("team " + team.name(), teamOf(team, 12)));
        pool.routes()
                .forEach(
                        (site, routes) ->
                                routes.forEach(
                                        route ->
                                                parts.put(
                                                        "route " + route.key() + " of site " + site,
                                                        settingsOf(route))));
        pool.hosts()
                .forEach(host -> parts.put("host " + host + " of site " + pool.site(), Map.of()));
        return parts;
    }

    private Map<String, Object> settings() {
        final Pool front = pool.front();
        final PoolSettings balanced = pool.balanced();
        final Map<String, Object> settings = new LinkedHashMap<>();
        putIf(settings, front.isOpenAi(), "protocol", front.protocol());
        putIf(
                settings,
                balanced.reservedConcurrency() != PoolFile.DEFAULTS.reservedConcurrency(),
                "limit",
                balanced.reservedConcurrency());
        putIf(
                settings,
                balanced.timeoutNs() != PoolFile.DEFAULTS.timeoutNs(),
                "timeouts",
                Map.of("first-byte", textOf(Duration.ofNanos(balanced.timeoutNs()))));
        putIf(
                settings,
                balanced.maxQueued() != PoolFile.DEFAULTS.maxQueued(),
                "queue",
                Map.of("length", balanced.maxQueued()));
        final Map<String, Object> sticky = new LinkedHashMap<>();
        putIf(sticky, front.isOpenAi() && !front.isStickyByPrefix(), "by", "none");
        putIf(
                sticky,
                front.homeWaitMs()
                        != (front.isOpenAi() ? PoolFile.HOME_WAIT.toMillis() : Pool.NO_WAIT),
                "wait",
                textOf(Duration.ofMillis(front.homeWaitMs())));
        putIf(settings, !sticky.isEmpty(), "sticky", sticky);
        putIf(
                settings,
                !front.teamClaim().equals(Pool.TEAM_CLAIM),
                "team-claim",
                front.teamClaim());
        return settings;
    }

    private Map<String, Object> serverOf(final PoolSettings.Server server) {
        final ServerAddress address = PoolSpec.addressOf(server);
        final ServerOptions options = address.options();
        final Map<String, Object> settings = new LinkedHashMap<>(Map.of("url", server.address()));
        settings.put("slots", server.slots());
        putIf(settings, !server.models().isEmpty(), "models", PoolSpec.modelsOf(server));
        putIf(settings, server.weight() != 1, "weight", server.weight());
        putIf(settings, address.hasName() && !server.isName(), "dns", false);
        final Map<String, Object> health = new LinkedHashMap<>();
        putIf(health, !address.check().isEmpty(), "path", address.check());
        putTime(health, "timeout", options.checkTimeout());
        putIf(health, !options.checkHost().isEmpty(), "host", options.checkHost());
        putIf(settings, !health.isEmpty(), "health", health);
        final Map<String, Object> timeouts = new LinkedHashMap<>();
        putTime(timeouts, "queue", options.queueTimeout());
        putTime(timeouts, "idle", options.idleTimeout());
        putTime(timeouts, "keep-alive", options.keepAlive());
        putIf(settings, !timeouts.isEmpty(), "timeouts", timeouts);
        putIf(settings, options.cancels() != pool.front().isOpenAi(), "cancel", options.cancels());
        putIf(settings, options.usesHttp2(), "http2", true);
        putIf(settings, options.sendsName(), "host-header", "server");
        return settings;
    }

    private Map<String, Object> teamOf(final PoolSettings.Team team, final int digits) {
        final Map<String, Object> settings = new LinkedHashMap<>();
        putIf(
                settings,
                team.priority() != 1,
                "priority",
                PoolSettings.PRIORITIES.get(team.priority()));
        putIf(settings, team.weight() != 1, "weight", team.weight());
        putIf(settings, team.slots() != 0, "limit", team.slots());
        settings.put(
                "keys",
                pool.front().keys().getOrDefault(team.name(), List.of()).stream()
                        .map(
                                digest ->
                                        PoolFile.DIGEST
                                                + digest.substring(
                                                        0, Math.min(digits, digest.length())))
                        .toList());
        return settings;
    }

    private Object routeOf(final String site, final HttpRoute route) {
        final Map<String, Object> entry = new LinkedHashMap<>(Map.of("route", route.key()));
        putIf(entry, !site.equals(pool.site()), "site", site);
        entry.putAll(settingsOf(route));
        return entry.size() == 1 ? route.key() : entry;
    }

    private static Map<String, Object> settingsOf(final HttpRoute route) {
        final Map<String, Object> settings = new LinkedHashMap<>();
        RouteSettings.of(route)
                .forEach(
                        (name, values) ->
                                settings.put(name, values.size() == 1 ? values.get(0) : values));
        return settings;
    }

    private static void putTime(
            final Map<String, Object> settings, final String key, final Duration time) {
        putIf(settings, !time.isZero(), key, textOf(time));
    }

    private static void putIf(
            final Map<String, Object> settings,
            final boolean isSet,
            final String key,
            final Object value) {
        if (isSet) {
            settings.put(key, value);
        }
    }

    /** Returns the duration in the largest unit that is exact. */
    static String textOf(final Duration time) {
        if (time.toNanos() % 1_000_000 != 0) {
            return time.toNanos() / 1_000 + "us";
        }
        if (time.toMillisPart() != 0 || time.isZero()) {
            return time.toMillis() + "ms";
        }
        if (time.toSecondsPart() != 0) {
            return time.toSeconds() + "s";
        }
        return time.toMinutesPart() != 0 ? time.toMinutes() + "m" : time.toHours() + "h";
    }

    /** Returns a value in YAML's style for one line. */
    static String flow(final Object value) {
        if (value instanceof final Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(one -> one.getKey() + ": " + flow(one.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (value instanceof final List<?> list) {
            return list.stream().map(PoolText::flow).collect(Collectors.joining(", ", "[", "]"));
        }
        final String text = value.toString();
        return PLAIN.matcher(text).matches() ? text : new String(Json.bytes(text), UTF_8);
    }
}
