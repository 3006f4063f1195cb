package io.berth.front.tls;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.aws.FunctionName;
import io.berth.front.host.HostContent;
import io.berth.front.host.Hosts;
import io.berth.front.url.FunctionUrl;
import io.berth.front.url.UrlSettings;
import io.berth.routes.HostNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublishedHostsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPublishTheNameOfAUrlButNeverItsSecretHost(final boolean isPublic) {
        final FunctionUrl url =
                new FunctionUrl(new FunctionName("shop", "hook").withQualifier("live"), "1");
        final HostContent content =
                new HostContent.OfUrl(url, new UrlSettings(isPublic, false, null), false);
        final String secret = HostNames.labelOfUrl("hook", "live", url.id());
        final List<String> log = new ArrayList<>();
        final PublishedHosts published =
                new PublishedHosts(
                        new Hosts(List.of("apps.example"), List.of(), null),
                        host ->
                                CompletableFuture.completedFuture(
                                        host.tenant().equals("shop") ? content : null),
                        log::add);

        assertTrue(published.apply("hook--live.shop.apps.example").join());
        assertFalse(published.apply("hook--live.blog.apps.example").join());
        assertFalse(published.apply(secret + ".shop.apps.example").join());
        assertFalse(published.apply(secret + ".shop.apps.example").join());

        assertEquals(1, log.size(), log::toString);
        assertHas(log.get(0), "berth functions url shop/hook:live --add-host");
        assertFalse(log.get(0).contains(secret));
    }
}
