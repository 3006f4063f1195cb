package io.berth.functions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeclaredOptionsTest {
    private static final Manifest PLAIN =
            new Manifest("t", FunctionRuntime.PYTHON, "0".repeat(64), 1, "a.b", Map.of(), Map.of());

    @Test
    void shouldLeaveAManifestAsItIsWhileNoOptionChanges() {
        final Manifest changed = withTmp(PLAIN, 1024);

        assertEquals(PLAIN, new DeclaredOptions("f", PLAIN).applyTo(PLAIN));
        assertEquals(changed, new DeclaredOptions("f:3", changed).applyTo(changed));
    }

    @Test
    void shouldRepeatAChangedOptionInTheAttribute() {
        final Manifest changed = withTmp(PLAIN, 1024);
        final Manifest reset = withTmp(changed, SandboxOptions.DEFAULT_TMP_MB);

        assertEquals(1024, changed.options().tmpMb());
        assertEquals(
                Map.of("lambda", "{\"EphemeralStorage\":{\"Size\":1024}}"), changed.attributes());
        assertEquals(SandboxOptions.DEFAULTS, reset.options());
        assertEquals(Map.of("lambda", "{\"EphemeralStorage\":{\"Size\":512}}"), reset.attributes());
    }

    private static Manifest withTmp(final Manifest manifest, final int megabytes) {
        final DeclaredOptions options = new DeclaredOptions("f", manifest);
        options.set(draft -> draft.tmpMb = megabytes);
        return options.applyTo(manifest);
    }
}
