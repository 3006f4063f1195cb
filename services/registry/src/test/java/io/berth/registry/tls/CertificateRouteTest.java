package io.berth.registry.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.CertificateRequest;
import io.berth.control.ControlException;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.ServerRole;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateRouteTest {
    @ParameterizedTest
    @CsvSource({
        "WORKER,, WORKER,,",
        "OWNER, /all, FRONT_END, *.shop.example,",
        "OPERATOR,, FRONT_END, ::1,",
        "OPERATOR,, NODE,, master key",
        "WORKER,, NODE,, master key",
        "WORKER,, WORKER, holder,",
        "WORKER,, WORKER, neighbour, only the worker whose key",
        "OPERATOR,, WORKER, neighbour,",
        "WORKER,, FRONT_END, shop.example, --all-tenants",
        "OWNER, shop, FRONT_END, shop.example, --all-tenants",
        "CALLER, /all, FRONT_END, shop.example, --all-tenants",
        "OWNER, /all, WORKER,, --role worker",
        "OWNER, /all, FRONT_END, two words, host names"
    })
    void shouldIssueOnlyWhatTheKeyAllows(
            final KeyRole key,
            final String tenant,
            final ServerRole role,
            final String name,
            final String refusal)
            throws ControlException {
        final Grant grant =
                Grant.of(
                        "holder",
                        Identity.generate().publicKey(),
                        key,
                        Stream.ofNullable(tenant).toArray(String[]::new));
        final CertificateRequest request =
                new CertificateRequest(role, new byte[0], Stream.ofNullable(name).toList(), "");
        if (refusal == null) {
            CertificateRoute.check(grant, request);
        } else {
            final String message =
                    assertThrows(
                                    ControlException.class,
                                    () -> CertificateRoute.check(grant, request))
                            .getMessage();
            assertTrue(message.contains(refusal), message);
        }
    }
}
