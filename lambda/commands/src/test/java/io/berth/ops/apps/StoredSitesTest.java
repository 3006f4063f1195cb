package io.berth.ops.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.deploy.Release;
import io.berth.deploy.ReleaseFile;
import io.berth.routes.ApiKind;
import io.berth.routes.RequestPath;
import io.berth.routes.RouteTree;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import io.berth.routes.migration.StoredSites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Reads files from the code store of a cluster of release 0.3. Its application had an HTTP API in
 * each payload format and a REST API, and {@code berth routes add} created the fourth site.
 */
class StoredSitesTest {
    private static final Path FILES = Path.of("src/test/resources/released/b1662224");
    private static final List<String> OUTCOMES =
            List.of(
                    "app unknown [public, public, protected, protected, protected]",
                    "app-format1 unknown [public, public, protected, protected, protected]",
                    "app-rest rest [none, public, public, protected, public]",
                    "manual unknown [public, public, protected, protected, public]");

    @Test
    void shouldProtectStoredSitesWithoutADeployment() throws IOException {
        final List<String> outcomes = new ArrayList<>();
        for (final String stored : Files.readAllLines(FILES.resolve("sites.jsonl"))) {
            outcomes.add(outcomesOf(StoredSites.read(ReleaseFile.JSON.readTree(stored))));
        }
        assertEquals(OUTCOMES, outcomes);
    }

    @Test
    void shouldProtectTheSitesThatARollbackRestores() throws IOException {
        final Release release =
                ReleaseFile.parse(Files.readAllBytes(FILES.resolve("release.json.gz")))
                        .orElseThrow();
        assertEquals(
                OUTCOMES.subList(0, 3),
                release.sites().stream()
                        .map(site -> outcomesOf(SiteJson.parse(SiteJson.of(site))))
                        .toList());
    }

    @Test
    void shouldStoreTheSameBytesExceptForOneAddedField() throws IOException {
        for (final String stored : Files.readAllLines(FILES.resolve("sites.jsonl"))) {
            final Site site = StoredSites.read(ReleaseFile.JSON.readTree(stored));
            assertEquals(ApiKind.UNKNOWN, site.contract());
            assertEquals(stored, SiteJson.of(site.withApi(ApiKind.HTTP)).without("api").toString());
        }
    }

    private static String outcomesOf(final Site site) {
        final RouteTree tree = new RouteTree(site);
        final List<String> access =
                Stream.of("/", "/shop/x", "/admin/", "/admin/x", "/shop/admin")
                        .map(path -> accessOf(tree.find("GET", new RequestPath(path))))
                        .toList();
        return site.name() + ' ' + site.api() + ' ' + access;
    }

    private static String accessOf(final RouteTree.Match match) {
        if (match == null) {
            return "none";
        }
        return match.route().isPublic() ? "public" : "protected";
    }
}
