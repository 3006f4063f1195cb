package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.json.Json;
import io.berth.manifest.FunctionRuntime;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;

class FunctionTrustTest extends RealProcesses {
    @Override
    String moreSettings() {
        return "berth.tls=required\nberth.worker.endpoint.url=https://127.0.0.1:9\n";
    }

    private Box startReader() throws IOException {
        return start(
                        FunctionRuntime.PYTHON,
                        "app.handler",
                        "app.py",
                        """
                        import os
                        trusted = open(os.environ["NODE_EXTRA_CA_CERTS"]).read()
                        def handler(event, context): return trusted
                        """)
                .started();
    }

    private String trust(final X509Certificate authority) throws IOException {
        Files.writeString(directory.resolve(TlsSettings.CA_FILE), PemFile.format(authority));
        return Json.MAPPER.writeValueAsString(PemFile.format(authority));
    }

    @Test
    void shouldRetireTheSandboxesThatTrustAReplacedCa()
            throws IOException, GeneralSecurityException {
        final TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init((KeyStore) null);
        final X509Certificate[] some =
                ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers();
        final String first = trust(some[0]);
        try (Box before = startReader()) {
            assertEquals(first, before.call("").text());
            assertFalse(before.isEnding);

            final String second = trust(some[1]);

            driver.await(() -> before.isEnding);
            try (Box after = startReader()) {
                assertEquals(second, after.call("").text());
                assertFalse(after.isEnding);
            }
        }
    }
}
