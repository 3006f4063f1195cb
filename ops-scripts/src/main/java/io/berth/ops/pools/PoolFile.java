package io.berth.ops.pools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.catalog.ServerFunctions;
import io.berth.client.AdminServers;
import io.berth.client.FunctionSettings;
import io.berth.document.Dialect;
import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.ops.routes.RouteSettings;
import io.berth.routes.Authorizer;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.KeySource;
import io.berth.routes.Pool;
import io.berth.routes.Site;
import io.berth.storage.Sha256;
import io.berth.wire.NameText;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerLimits;
import io.berth.wire.ServerOptions;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the file of a pool. Every fault is a {@link DocumentException} with its line. */
public final class PoolFile {
    static final Duration HOME_WAIT = Duration.ofMillis(500);
    static final String DIGEST = "sha256:";
    static final FunctionSettings DEFAULTS = ServerFunctions.defaults("", "", true);

    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofHours(24);
    private static final Duration LONGEST_CHECK = Duration.ofSeconds(9);
    private static final int MOST = 1_000_000;
    private static final int MAX_KEYS = 1_024;
    private static final String PREFIX = "prefix";
    private static final String NONE = "none";
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

    /** What comes with a text from a page or an input method: fences, odd spaces, wide letters. */
    private static final Pattern PASTED =
            Pattern.compile("(?m)^```\\w*$|[\\u00A0\\u3000\\uFF01-\\uFF5E]");

    private final Path path;
    private final FileSection top;
    private final boolean isOpenAi;

    /** Where the file has each server's URL, and each route's site and shape. */
    private final Map<String, Node> places = new HashMap<>();

    private final PoolSpec spec;

    /** Reads and checks the whole file. */
    public PoolFile(final Path file) {
        path = file;
        final String text = PASTED.matcher(Documents.text(file)).replaceAll(PoolFile::plainOf);
        final Node root = Documents.parse(file, text, Dialect.PLAIN);
        if (!root.isMap()) {
            throw root.error("the file must have settings such as 'pool: llm' and 'servers:'");
        }
        top =
                new FileSection(
                        root,
                        "pool",
                        "protocol",
                        "site",
                        "hosts",
                        "routes",
                        "servers",
                        "health",
                        "timeouts",
                        "queue",
                        "limit",
                        "sticky",
                        "teams",
                        "team-claim",
                        "cancel",
                        "http2",
                        "host-header",
                        "allow-duplicate");
        isOpenAi = top.choice("protocol", "http", List.of("http", "openai")).equals("openai");
        spec = read();
    }

    private static String plainOf(final MatchResult pasted) {
        final String text = pasted.group().length() > 1 ? "" : pasted.group();
        return Matcher.quoteReplacement(Normalizer.normalize(text, Normalizer.Form.NFKC));
    }

    /** Throws if the file opens a pool by omission, as one that is cut off or out of date would. */
    public void checkAgainst(final PoolSpec before) {
        if (!top.names("teams") && !before.front().keys().isEmpty()) {
            throw errorAt(
                    "teams", "the pool has teams: list them, or write 'teams: {}' to open it");
        }
        final Stream<HttpRoute> routes = before.routes().values().stream().flatMap(List::stream);
        if (!top.names("routes")
                && routes.anyMatch(one -> !Authorizer.PUBLIC.equals(one.authorizer()))) {
            throw errorAt("routes", "a route has a login: list it, or write 'routes: [$default]'");
        }
    }

    public Path path() {
        return path;
    }

    public PoolSpec spec() {
        return spec;
    }

    public boolean allowsDuplicates() {
        return top.get("allow-duplicate").bool(false);
    }

    /**
     * Returns an error with the line of a server's URL, of a route's site and shape, or of a
     * setting.
     */
    public DocumentException errorAt(final String place, final String cause) {
        return places.getOrDefault(place, top.get(place)).error(cause);
    }

    private PoolSpec read() {
        final String title = top.text("pool", "");
        final int slash = title.indexOf('/');
        final String tenant = slash < 0 ? "default" : title.substring(0, slash);
        final String name = title.substring(slash + 1);
        if (!NAME.matcher(name).matches() || !NameText.isPossible(tenant)) {
            throw top.get("pool")
                    .mustBe("NAME or TENANT/NAME, of letters, digits, '.', '-' and '_'");
        }
        final FileSection queue = new FileSection(top.get("queue"), "timeout", "length");
        final FileSection sticky = new FileSection(top.get("sticky"), "by", "wait");
        final List<PoolSettings.Server> servers =
                readServers(queue.duration("timeout", Duration.ZERO, SHORTEST, LONGEST));
        final Map<String, List<String>> keys = new HashMap<>();
        final PoolSettings balanced =
                new PoolSettings(
                        timeoutsOf(top, true)
                                .duration(
                                        "first-byte",
                                        Duration.ofNanos(DEFAULTS.timeoutNs()),
                                        SHORTEST,
                                        LONGEST)
                                .toNanos(),
                        top.has("limit")
                                ? top.number("limit", 0, 0, MOST)
                                : DEFAULTS.reservedConcurrency(),
                        queue.number("length", DEFAULTS.maxQueued(), 0, MOST),
                        servers,
                        readTeams(keys));
        if (!AdminServers.fit(balanced)) {
            throw top.get("servers")
                    .error(
                            "the servers and teams exceed 15 KiB: give more of them the same models and settings, or split the pool");
        }
        final String by = stickyOf(sticky);
        final boolean isByPrefix = by.equals(PREFIX);
        final Duration wait =
                sticky.duration("wait", HOME_WAIT, Duration.ZERO, Duration.ofMinutes(1));
        final Pool front =
                new Pool(
                        isOpenAi,
                        servers.stream().flatMap(one -> PoolSpec.modelsOf(one).stream()).toList(),
                        keys,
                        top.text("team-claim", Pool.TEAM_CLAIM),
                        isByPrefix,
                        sticky.has("wait") || isOpenAi ? wait.toMillis() : Pool.NO_WAIT);
        final String site = siteOf(top, HostNames.labelOf(name));
        final List<String> hosts =
                FileSection.at(
                        top.get("hosts"),
                        () -> Site.empty(site).withHosts(top.texts("hosts")).hosts());
        final Map<String, List<HttpRoute>> routes =
                readRoutes(
                        tenant,
                        name,
                        site,
                        isByPrefix || by.equals(NONE) ? List.of() : List.of(by));
        if (!hosts.isEmpty() && !routes.containsKey(site)) {
            throw top.get("hosts")
                    .error("the hosts belong to the site " + site + ", which has no route here");
        }
        allowsDuplicates();
        return new PoolSpec(tenant, name, front, balanced, site, hosts, routes);
    }

    private String stickyOf(final FileSection sticky) {
        final String by = sticky.text("by", isOpenAi ? PREFIX : NONE);
        if (by.equalsIgnoreCase(PREFIX) && !isOpenAi) {
            throw sticky.get("by").error("a conversation's prefix needs 'protocol: openai'");
        }
        if (by.equalsIgnoreCase(PREFIX) || by.equalsIgnoreCase(NONE)) {
            return by.toLowerCase(Locale.ROOT);
        }
        try {
            return KeySource.parse(by).toString();
        } catch (final IllegalArgumentException invalid) {
            throw sticky.get("by").mustBe("prefix, none, header.NAME, cookie.NAME or claim.NAME");
        }
    }

    // ---- servers

    private List<PoolSettings.Server> readServers(final Duration queueTimeout) {
        // An empty value is a file that was cut off, more often than a wish to detach every server.
        if (!top.has("servers")) {
            throw top.get("servers").mustBe("a list of URLs, or [] for none");
        }
        final ServerOptions initial =
                new ServerOptions(
                        false,
                        isOpenAi,
                        false,
                        "",
                        Duration.ZERO,
                        Duration.ZERO,
                        queueTimeout,
                        Duration.ZERO,
                        "");
        final ServerAddress common =
                laidOn(top, new ServerAddress("localhost", "", initial), "localhost");
        final List<PoolSettings.Server> servers = new ArrayList<>();
        for (final Node item : top.items("servers")) {
            final FileSection server =
                    new FileSection(
                            item.isMap() ? item : Node.map(item.position(), Map.of("url", item)),
                            "url",
                            "slots",
                            "models",
                            "weight",
                            "dns",
                            "health",
                            "timeouts",
                            "cancel",
                            "http2",
                            "host-header");
            if (!server.has("url")) {
                throw server.get("url").mustBe("such as http://10.0.0.5:8000");
            }
            for (final String url :
                    FileSection.at(
                            server.get("url"),
                            () -> ServerAddress.urlsIn(server.text("url", "")))) {
                if (isOpenAi && url.endsWith("/v1")) {
                    throw item.error(
                            "leave /v1 out of the URL, because the paths of OpenAI's API begin with it");
                }
                final Node first = places.putIfAbsent(url, item);
                if (first != null) {
                    throw item.error(
                            "%s is in line %d already: list all its models there, so that they share its slots"
                                    .formatted(url, first.position().line()));
                }
                if (servers.size() == ServerLimits.PER_FUNCTION) {
                    throw item.error(
                            "a pool has at most " + ServerLimits.PER_FUNCTION + " servers");
                }
                final ServerAddress address = laidOn(server, common, url);
                servers.add(
                        PoolSpec.serverOf(
                                address,
                                server.number("slots", 1, 1, ServerLimits.SLOTS),
                                server.number("weight", 1, 1, ServerLimits.WEIGHT),
                                modelsOf(server),
                                server.get("dns").bool(true) && address.hasName()));
            }
        }
        requireModelsOfAll(servers);
        return servers;
    }

    private void requireModelsOfAll(final List<PoolSettings.Server> servers) {
        final boolean areListed = servers.stream().anyMatch(one -> !one.models().isEmpty());
        for (final PoolSettings.Server server : servers) {
            if (areListed && server.models().isEmpty()) {
                throw errorAt(
                        server.address(), "this server must list its models, as the others do");
            }
        }
    }

    private String modelsOf(final FileSection server) {
        final List<String> models = server.texts("models").stream().distinct().sorted().toList();
        if (!models.isEmpty() && !isOpenAi) {
            throw server.get("models").error("models need 'protocol: openai'");
        }
        if (models.contains(ServerLimits.ANY_MODEL)
                || !models.stream().allMatch(one -> one.matches("[^\\s\\p{Z}\\p{C}]+"))) {
            throw server.get("models")
                    .error(
                            "a model's name has no spaces, and is not *: write several as [alpha, beta]");
        }
        final String text = String.join(" ", models);
        if (text.getBytes(UTF_8).length > ServerLimits.MODELS_BYTES) {
            throw server.get("models")
                    .error(
                            "the names of a server's models have at most "
                                    + ServerLimits.MODELS_BYTES
                                    + " bytes together");
        }
        return text;
    }

    private static FileSection timeoutsOf(final FileSection owner, final boolean isTop) {
        return new FileSection(
                owner.get("timeouts"), isTop ? "first-byte" : "queue", "idle", "keep-alive");
    }

    /**
     * Returns the server at this URL with the settings of the map, and otherwise those of {@code
     * base}.
     */
    private ServerAddress laidOn(
            final FileSection map, final ServerAddress base, final String url) {
        final Node written = map.get("health");
        final FileSection health =
                new FileSection(
                        written.isScalar()
                                ? Node.map(written.position(), Map.of("path", written))
                                : written,
                        "path",
                        "timeout",
                        "host");
        final FileSection timeouts = timeoutsOf(map, map == top);
        final ServerOptions before = base.options();
        return FileSection.at(
                written,
                () ->
                        new ServerAddress(
                                url,
                                health.text("path", base.check()),
                                new ServerOptions(
                                        map.choice(
                                                        "host-header",
                                                        before.sendsName() ? "server" : "caller",
                                                        List.of("caller", "server"))
                                                .equals("server"),
                                        map.get("cancel").bool(before.cancels()),
                                        map.get("http2").bool(before.usesHttp2()),
                                        health.text("host", before.checkHost()),
                                        health.duration(
                                                "timeout",
                                                before.checkTimeout(),
                                                SHORTEST,
                                                LONGEST_CHECK),
                                        timeouts.duration(
                                                "idle", before.idleTimeout(), SHORTEST, LONGEST),
                                        timeouts.duration(
                                                "queue", before.queueTimeout(), SHORTEST, LONGEST),
                                        timeouts.duration(
                                                "keep-alive",
                                                before.keepAlive(),
                                                SHORTEST,
                                                LONGEST),
                                        "")));
    }

    // ---- teams

    private List<PoolSettings.Team> readTeams(final Map<String, List<String>> keys) {
        final Node all = top.get("teams");
        if (all.isScalar() || top.names("teams") && all.isAbsent()) {
            throw all.error("teams must be a map with each team's name, or {} for none");
        }
        final List<PoolSettings.Team> teams = new ArrayList<>();
        final Map<String, String> owners = new HashMap<>();
        for (final String name : all.entries().keySet()) {
            final Node value = all.get(name);
            if (!NAME.matcher(name).matches() || teams.size() == ServerLimits.TEAMS_PER_POOL) {
                throw value.error(
                        "a pool has up to %d teams, whose names have 1 to 64 letters, digits, '.', '-' or '_'"
                                .formatted(ServerLimits.TEAMS_PER_POOL));
            }
            if (value.isScalar()) {
                throw value.error("a team must be a map with settings such as keys and limit");
            }
            final FileSection team = new FileSection(value, "keys", "limit", "weight", "priority");
            keys.put(
                    name,
                    team.items("keys").stream().map(key -> digestOf(key, name, owners)).toList());
            final String priority = team.choice("priority", "normal", PoolSettings.PRIORITIES);
            teams.add(
                    new PoolSettings.Team(
                            name,
                            team.number("limit", 0, 1, MOST),
                            team.number("weight", 1, 1, ServerLimits.WEIGHT),
                            PoolSettings.PRIORITIES.indexOf(priority)));
        }
        return teams;
    }

    /** No error repeats the value, because it may be a key in clear text. */
    private static String digestOf(
            final Node key, final String team, final Map<String, String> owners) {
        final String text = key.isScalar() ? FileSection.textOf(key).toLowerCase(Locale.ROOT) : "";
        if (!text.startsWith(DIGEST) || !Sha256.isDigest(text.substring(DIGEST.length()))) {
            throw key.error(
                    "the file holds only a key's digest, as sha256: and 64 digits: 'berth teams create-key' prints a key and its digest");
        }
        final String owner = owners.put(text, team);
        if (owner != null || owners.size() > MAX_KEYS) {
            throw key.error(
                    owner == null
                            ? "a pool has at most " + MAX_KEYS + " keys"
                            : "the team " + owner + " has this key already");
        }
        return text.substring(DIGEST.length());
    }

    // ---- routes

    private static String siteOf(final FileSection map, final String ifAbsent) {
        final String site = map.text("site", ifAbsent).toLowerCase(Locale.ROOT);
        if (site.contains(".")) {
            throw map.get("site")
                    .error(
                            "a site is the first label of SITE.TENANT.DOMAIN: put a whole host name under 'hosts'");
        }
        return FileSection.at(map.get("site"), () -> Site.empty(site).name());
    }

    private Map<String, List<HttpRoute>> readRoutes(
            final String tenant,
            final String function,
            final String usual,
            final List<String> sticky) {
        if (top.names("routes") && !top.has("routes")) {
            throw top.get("routes").mustBe("a list of routes, or [] for none");
        }
        final Map<String, List<HttpRoute>> routes = new TreeMap<>();
        final List<String> names =
                Stream.concat(Stream.of("route", "site"), RouteSettings.NAMES.stream()).toList();
        for (final Node item :
                top.has("routes")
                        ? top.items("routes")
                        : List.of(Node.text(top.get("pool").position(), HttpRoute.DEFAULT))) {
            final FileSection entry =
                    new FileSection(
                            item.isMap() ? item : Node.map(item.position(), Map.of("route", item)),
                            names);
            final Map<String, List<String>> settings =
                    new LinkedHashMap<>(Map.of("sticky", sticky));
            RouteSettings.NAMES.stream()
                    .filter(entry::names)
                    .forEach(name -> settings.put(name, valuesOf(entry, name)));
            final HttpRoute route =
                    FileSection.at(
                            item,
                            () ->
                                    RouteSettings.read(
                                            tenant,
                                            function,
                                            entry.text("route", HttpRoute.DEFAULT),
                                            settings));
            final String site = siteOf(entry, usual);
            final Node first = places.putIfAbsent(site + ' ' + route.shape(), item);
            if (first != null) {
                throw item.error(
                        "the route in line "
                                + first.position().line()
                                + " takes the same requests: remove one");
            }
            routes.computeIfAbsent(site, any -> new ArrayList<>()).add(route);
        }
        return routes;
    }

    /** An empty authorizer must not leave its route public. */
    private static List<String> valuesOf(final FileSection route, final String name) {
        if (route.items(name).isEmpty()) {
            throw route.get(name).error(name + " has no value: give it one, or remove it");
        }
        return route.items(name).stream().map(FileSection::textOf).toList();
    }
}
