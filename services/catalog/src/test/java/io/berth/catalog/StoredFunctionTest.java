package io.berth.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.aws.FunctionName;
import io.berth.catalog.StoredFunction.Recursion;
import io.berth.client.FunctionVersions;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredFunctionTest {

    private static final List<Qualifier> QUALIFIERS =
            List.of(
                    new Qualifier(Qualifier.LATEST, Route.to(0), 0, 0, 0, false),
                    new Qualifier("1", Route.to(1), 0, 0, 0, false));

    @ParameterizedTest
    @CsvSource({",TERMINATE", "Terminate,TERMINATE", "Allow,ALLOW"})
    void shouldApplyTheFunctionsSettingToItsVersions(final String setting, final Recursion policy) {
        final StoredFunction version =
                new StoredFunction(
                        new FunctionName("t", "", "f", "1"),
                        new FunctionVersions("t", "f", 1, 1, 2, QUALIFIERS, "", ""),
                        any -> Json.object());
        if (setting != null) {
            version.as(null).allowRecursion(setting.equals("Allow"));
        }

        assertEquals(policy, version.recursion());
    }
}
