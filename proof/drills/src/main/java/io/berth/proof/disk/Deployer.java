package io.berth.proof.disk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Deploys small functions through a front end, each with code of its own. */
final class Deployer {
    static final String TENANT = "default";

    private static final int LIMIT_MS = 60_000;

    private Deployer() {}

    /** Returns once the front end has acknowledged the function. */
    static void deploy(final String frontEnd, final String name) throws IOException {
        final ByteArrayOutputStream code = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(code)) {
            zip.putNextEntry(new ZipEntry("app.py"));
            zip.write(
                    ("def handler(event, context):\n    return '" + name + "'\n")
                            .getBytes(StandardCharsets.UTF_8));
        }
        final String function =
                """
                {"FunctionName": "%s", "Runtime": "python", "Handler": "app.handler",
                 "Role": "arn:aws:iam::000000000000:role/drill", "Code": {"ZipFile": "%s"}}
                """
                        .formatted(name, Base64.getEncoder().encodeToString(code.toByteArray()));
        final HttpURLConnection http =
                (HttpURLConnection)
                        URI.create(frontEnd + "/2015-03-31/functions")
                                .toURL()
                                .openConnection(Proxy.NO_PROXY);
        http.setConnectTimeout(LIMIT_MS);
        http.setReadTimeout(LIMIT_MS);
        http.setDoOutput(true);
        try (OutputStream out = http.getOutputStream()) {
            out.write(function.getBytes(StandardCharsets.UTF_8));
        }
        try {
            if (http.getResponseCode() != HttpURLConnection.HTTP_CREATED) {
                throw new IOException(
                        "the deployment of " + name + " got status " + http.getResponseCode());
            }
        } finally {
            http.disconnect();
        }
    }
}
