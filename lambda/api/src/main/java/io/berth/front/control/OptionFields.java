package io.berth.front.control;

import static io.berth.functions.DeclaredOptions.APPLICATION_LEVEL;
import static io.berth.functions.DeclaredOptions.ARCHITECTURES;
import static io.berth.functions.DeclaredOptions.LOGGING;
import static io.berth.functions.DeclaredOptions.STORAGE;
import static io.berth.functions.DeclaredOptions.SYSTEM_LEVEL;

import io.berth.code.LogSettings;
import io.berth.code.SandboxOptions;
import io.berth.functions.DeclaredOptions;
import java.util.List;
import java.util.Objects;

/** Reads the architecture, the ephemeral storage and the logging settings from a request. */
final class OptionFields {
    private OptionFields() {}

    /** Sets the options that the request contains and leaves the others unchanged. */
    static void take(final Input input, final DeclaredOptions options, final Warnings warnings) {
        for (final String architecture : input.list(ARCHITECTURES, 1)) {
            if (!DeclaredOptions.ARCHITECTURE_NAMES.contains(architecture)) {
                throw Input.invalid(
                        List.of(architecture),
                        ARCHITECTURES,
                        "satisfy constraint: [Member must satisfy enum value set: [x86_64, arm64], Member must not be null]");
            }
            options.set(draft -> draft.architecture = architecture);
        }
        final Integer tmpMb =
                input.object(STORAGE).number("Size", SandboxOptions.DEFAULT_TMP_MB, 10_240);
        if (tmpMb != null) {
            options.set(draft -> draft.tmpMb = tmpMb);
        }
        if (input.has(LOGGING)) {
            final Input given = input.object(LOGGING);
            final boolean isJson = "JSON".equals(given.choice("LogFormat", "JSON", "Text"));
            final LogSettings logging =
                    new LogSettings(
                            isJson,
                            level(given, APPLICATION_LEVEL, isJson, warnings),
                            level(given, SYSTEM_LEVEL, isJson, warnings),
                            options.logGroup(Objects.toString(given.text("LogGroup", 512), "")));
            options.set(draft -> draft.logging = logging);
        }
    }

    /** Only warns of a level that Lambda would refuse. */
    private static String level(
            final Input logging,
            final String field,
            final boolean isJson,
            final Warnings warnings) {
        if (!logging.isSet(field)) {
            return "INFO";
        }
        if (!isJson) {
            warnings.add(field + " has no effect unless LogFormat is JSON");
            return "INFO";
        }
        final List<String> known =
                field.equals(SYSTEM_LEVEL)
                        ? DeclaredOptions.SYSTEM_LEVELS
                        : DeclaredOptions.APPLICATION_LEVELS;
        final String level = DeclaredOptions.level(logging.json().get(field), known);
        if (!level.equalsIgnoreCase(logging.text(field, 5))) {
            warnings.add(field + " is not one of " + known + ", so INFO is used");
        }
        return level;
    }
}
