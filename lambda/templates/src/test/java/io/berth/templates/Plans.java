package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.templates.cloudformation.StackReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads templates from text, and shortens plans to lines that tests can compare. */
public final class Plans {
    /** The start of a template, up to the further properties of the function {@code Fn}. */
    public static final String FUNCTION =
            """
            Resources:
              Fn:
                Type: AWS::Serverless::Function
                Properties:
                  Runtime: python3.12
                  Handler: app.handler
            """;

    private Plans() {}

    public static Inputs inputs(final String name, final String... parameters) {
        final Map<String, String> given = new HashMap<>();
        for (final String one : parameters) {
            given.put(one.split("=", 2)[0], one.split("=", 2)[1]);
        }
        return new Inputs(
                "acme", name, null, null, given, Map.of(), label -> "http://" + label + ".test/");
    }

    static Application read(final String template, final String... parameters) {
        return StackReader.read(
                Documents.parse(Path.of("t.yaml"), template), inputs("shop", parameters), Map.of());
    }

    static String error(final String template, final String... parameters) {
        return assertThrows(DocumentException.class, () -> read(template, parameters)).getMessage();
    }

    static List<String> routes(final Application plan) {
        return plan.sites().stream()
                .flatMap(site -> site.routes().stream())
                .map(route -> route.key() + " " + route.function() + " " + route.authorizer())
                .toList();
    }

    static List<String> missing(final Application plan) {
        return plan.missing().stream().map(MissingValue::name).toList();
    }

    public static List<String> omitted(final Application plan, final boolean matters) {
        return plan.omissions().stream()
                .filter(one -> one.matters() == matters)
                .map(Omission::subject)
                .toList();
    }

    /** Returns the subjects of the omissions that stop a deployment. */
    public static String stopping(final Application plan) {
        return plan.omissions().stream()
                .filter(Omission::stops)
                .map(Omission::subject)
                .collect(Collectors.joining(", "));
    }

    static Path resource(final String name) {
        return Path.of("src", "test", "resources", "cloudformation", name);
    }
}
