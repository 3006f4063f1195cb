package io.berth.functions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.FunctionSettings;
import io.berth.code.BadCode;
import io.berth.json.Json;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.manifest.SecretReference;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SecretVariablesTest {
    private static final SecretReference SECRET = new SecretReference("db", "");
    private static final Manifest OLD =
            new Manifest(
                    "shop",
                    FunctionRuntime.PYTHON,
                    "0".repeat(64),
                    1,
                    "a.b",
                    Map.of("OLD", SECRET.toString()),
                    Map.of());

    private static FunctionDefinition changing(final Manifest stored) throws IOException {
        return new FunctionDefinition(
                FunctionSettings.defaults("shop", "f"), Manifest.parse(stored.toBytes()));
    }

    @Test
    void shouldKeepAStoredVariableLiteralUntilItIsSetToASecret() throws IOException {
        final FunctionDefinition first = changing(OLD);
        assertEquals(OLD.digest(), first.manifest().digest());
        first.setSecret("NEW", SECRET);
        final FunctionDefinition second = changing(first.manifest());
        assertEquals(Set.of("NEW"), second.manifest().secretVariables().keySet());
        second.setSecret("OLD", SECRET);
        assertEquals(Set.of("NEW", "OLD"), second.manifest().secretVariables().keySet());
    }

    @Test
    void shouldBeUnreadableToOlderReleasesOnlyWhileItHasASecret() throws IOException {
        final FunctionDefinition with = changing(OLD);
        with.setSecret("NEW", SECRET);
        final String runtime = Json.objectOf(with.manifest().toBytes()).get("runtime").asText();
        assertThrows(BadCode.class, () -> FunctionRuntime.parse(runtime));
        final FunctionDefinition without = changing(with.manifest());
        without.environment = OLD.environment();
        assertEquals(OLD.digest(), without.manifest().digest());
    }

    @Test
    void shouldRefuseAVariableThatTheRuntimePrints() throws IOException {
        final FunctionDefinition definition = changing(OLD);
        definition.setSecret("JAVA_TOOL_OPTIONS", SECRET);
        assertThrows(BadCode.class, definition::manifest);
    }
}
