package io.berth.control.front;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedAccessTest {
    @Test
    void shouldShowATenantOnlyItsKeysAndTheHostsInItsDomains() {
        final SharedKey own = new SharedKey("A", "shop", "a", false, "", 1, false);
        final SharedAccess all =
                new SharedAccess(
                        List.of(own, new SharedKey("B", "blog", "b", false, "", 1, false)),
                        Map.of("C", "shop", "D", "blog"),
                        Map.of(
                                "*.example.com",
                                "shop",
                                "a.blog.example.com",
                                "blog",
                                "myexample.com",
                                "blog"));

        assertEquals(
                new SharedAccess(
                        List.of(own),
                        Map.of("C", "shop"),
                        Map.of(
                                "*.example.com",
                                "shop",
                                "a.blog.example.com",
                                SharedAccess.OTHER_TENANT)),
                all.of("shop"::equals));
    }
}
