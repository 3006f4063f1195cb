package io.berth.proof.front;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Calls a second over 64 connections, by the program wrk. */
final class Wrk {
    static final int CONNECTIONS = 64;

    private static final Pattern RATE = Pattern.compile("answered (\\d+)");
    private static final String SCRIPT =
            """
            wrk.method = "POST"
            wrk.body = "%s"
            function done(run)
              print("answered " .. math.floor((run.requests - run.errors.status) * 1e6 / run.duration))
            end
            """
                    .formatted(HttpCaller.PAYLOAD);

    private final Path script;

    Wrk(final Path directory) throws IOException {
        script = Files.writeString(directory.resolve("invoke.lua"), SCRIPT);
    }

    /** Refusals do not count. */
    double callsPerSecond(final URI url, final int seconds) throws IOException {
        final Process wrk =
                new ProcessBuilder(
                                "wrk",
                                "-t1",
                                "-c" + CONNECTIONS,
                                "-d" + seconds,
                                "-s",
                                script.toString(),
                                url.toString())
                        .redirectErrorStream(true)
                        .start();
        final String said = new String(wrk.getInputStream().readAllBytes(), UTF_8);
        final Matcher rate = RATE.matcher(said);
        if (!rate.find()) {
            throw new IOException("wrk has failed: " + said.strip());
        }
        return Double.parseDouble(rate.group(1));
    }
}
