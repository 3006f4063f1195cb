package io.berth.front.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.aws.FunctionName;
import io.berth.client.FunctionVersions;
import io.berth.code.FunctionRuntime;
import io.berth.code.Manifest;
import io.berth.code.SandboxOptions;
import io.berth.front.invoke.RecursionPolicies.Policy;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecursionRoutesTest {
    private static final Manifest CODE =
            new Manifest("t", FunctionRuntime.NODE, "0".repeat(64), 1, "a.b", Map.of(), Map.of());
    private static final List<Qualifier> QUALIFIERS =
            List.of(
                    new Qualifier(Qualifier.LATEST, Route.to(0), 0, 0, 0, false),
                    new Qualifier("1", Route.to(1), 0, 0, 0, false));

    @ParameterizedTest
    @CsvSource({
        ",false,TERMINATE",
        ",true,LEGACY",
        "Terminate,true,TERMINATE",
        "Allow,false,ALLOW"
    })
    void shouldApplyTheFunctionsSettingToItsVersionsAndOtherwiseSpareLegacyCode(
            final String setting, final boolean isLegacy, final Policy policy) {
        final StoredFunction version =
                StoredFunction.of(
                        new FunctionName("t", "", "f", "1"),
                        new FunctionVersions("t", "f", 1, 1, 2, QUALIFIERS, "", ""),
                        Json.object());
        if (setting != null) {
            version.as(null).edit().put(RecursionRoutes.FIELD, setting);
        }
        final Manifest code = CODE.with(isLegacy ? SandboxOptions.LEGACY : SandboxOptions.DEFAULTS);
        assertEquals(policy, RecursionRoutes.policyOf(version, () -> code));
    }
}
