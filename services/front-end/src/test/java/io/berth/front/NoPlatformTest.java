package io.berth.front;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.front.http.Peer;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NoPlatformTest {
    @AutoClose private static Served served;

    @BeforeAll
    static void serve() throws IOException {
        final FrontExtension.Platform platform = FrontExtension.installed().start(null);
        final Routes routes = new Routes();
        Served.invokeRoutes(null).addTo(routes, platform.events());
        platform.addTo(routes);
        for (final String path : new String[] {"/", "/page/{file}"}) {
            routes.add(
                    "GET", path, request -> CompletableFuture.completedFuture(Response.empty(204)));
        }
        served = new Served(routes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /2015-03-31/functions",
                "PUT /2015-03-31/functions/f/code",
                "GET /schedules",
                "POST /",
                "GET /?Action=GetCallerIdentity",
                "POST /page/logs",
                "GET /page/usage"
            })
    void shouldNameThePackageThatServesARequest(final String line) throws IOException {
        final Peer.Answer answer = served.ask(line, "");
        assertHas(
                answer.status() + " " + answer.body(),
                "400",
                Errors.needsPlatform(line.split("\\?")[0]));
    }

    @ParameterizedTest
    @CsvSource({"GET /, 204", "GET /page/events.js, 204", "GET /items/42, 404"})
    void shouldLeaveOtherRequestsAlone(final String line, final int status) throws IOException {
        assertEquals(status, served.ask(line, "").status());
    }

    @Test
    void shouldRefuseAnEvent() throws IOException {
        final Peer.Answer answer =
                served.ask(
                        "POST /2015-03-31/functions/f/invocations",
                        "{}",
                        "X-Amz-Invocation-Type: Event");
        assertHas(
                answer.status() + " " + answer.body(),
                "400",
                Errors.needsPlatform("The invocation type Event"));
    }

    @Test
    void shouldRefuseASettingOfThePlatform(@TempDir final Path directory) throws IOException {
        final String key = "berth.front.image.registries";
        final ProcessProperties properties =
                ProcessProperties.load(
                        Files.writeString(
                                directory.resolve("front"), key + "=registry.example.com"));
        assertEquals(
                Errors.needsPlatform(key),
                assertThrows(
                                ConfigurationException.class,
                                () -> FrontExtension.installed().configured(properties))
                        .getMessage());
    }
}
