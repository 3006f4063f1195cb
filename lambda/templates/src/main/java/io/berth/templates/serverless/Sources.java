package io.berth.templates.serverless;

import io.berth.aws.Arn;
import io.berth.document.Dialect;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.manifest.SecretReference;
import io.berth.templates.AwsSecrets;
import io.berth.templates.Inputs;
import io.berth.templates.MissingValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The places that variables take their values from. None runs code or uses the network. */
final class Sources {
    static final int MAX_FILES = 200;
    static final String DEFAULT_STAGE = "dev";

    private static final Pattern PROGRAM = Pattern.compile("(?s).*\\.[cm]?[jt]s");
    private static final Pattern DOCUMENT = Pattern.compile("(?s).*\\.(?:ya?ml|json|tfstate)");

    private final Node root;
    private final Inputs inputs;
    private final Map<String, String> environment;
    private final Findings findings;
    private final Variables variables;
    private final Map<Path, Node> files = new LinkedHashMap<>();
    private final Map<String, Node> given = new HashMap<>();

    /** One alternative of a variable, in the value {@code user}. */
    record Lookup(Node user, String source, String argument, String address, boolean hasFallback) {
        /** Returns the name of the parameter that gives this value. */
        String name() {
            return source.equals("param")
                    ? address
                    : source
                            + (argument.isEmpty() ? "" : "(" + argument + ")")
                            + (address.isEmpty() ? "" : ":" + address);
        }

        Node text(final String value) {
            return Nodes.of(user.position(), value);
        }
    }

    Sources(
            final Node root,
            final Inputs inputs,
            final Map<String, String> environment,
            final Findings findings,
            final Variables variables) {
        this.root = root;
        this.inputs = inputs;
        this.environment = environment;
        this.findings = findings;
        this.variables = variables;
    }

    Set<Path> files() {
        return files.keySet();
    }

    /** Returns the names of the parameters that gave a variable its value. */
    Set<String> usedParameters() {
        return given.keySet();
    }

    Node stage() {
        return setting("stage", inputs.stage(), DEFAULT_STAGE);
    }

    Node region() {
        return setting("region", inputs.region(), Arn.DEFAULT_REGION);
    }

    private Node setting(final String key, final String ofInputs, final String byDefault) {
        final Node option = option(root.position(), key, ofInputs);
        return option.isAbsent() ? Nodes.or(below(root, "provider", key), byDefault) : option;
    }

    private Node option(final Position position, final String key, final String ofInputs) {
        return ofInputs == null ? given(position, "opt:" + key) : Node.text(position, ofInputs);
    }

    /** Returns a value, which is absent if the next alternative is to be tried. */
    Node valueOf(final Lookup lookup) {
        final Node ofUser = given(lookup.user().position(), lookup.name());
        if (!ofUser.isAbsent()) {
            return lookup.source().equals("param")
                    ? variables.outermost(ofUser.at(lookup.user().position()))
                    : ofUser;
        }
        return switch (lookup.source()) {
            case "self" -> self(lookup);
            case "opt" -> option(lookup);
            case "env" ->
                    required(
                            lookup,
                            variables.outermost(lookup.text(environment.get(lookup.address()))),
                            "an environment variable that is not set");
            case "param" ->
                    required(
                            lookup,
                            parameter(lookup),
                            "a parameter that has no value for this stage");
            case "file" -> file(lookup);
            case "strToBool" -> bool(lookup);
            case "sls", "aws" -> builtIn(lookup);
            case "ssm" -> ofSystemsManager(lookup);
            case "cf" -> ofAws(lookup, "an output of another stack");
            case "s3" -> ofAws(lookup, "the content of an object in S3");
            default -> unknown(lookup, "a variable whose source Berth does not know");
        };
    }

    /** Returns a parameter's value. That for a file or a secret may be a map or a list in JSON. */
    private Node given(final Position position, final String name) {
        final String text = inputs.parameters().get(name);
        if (text == null) {
            return Node.absent(position);
        }
        final boolean isJson =
                (name.startsWith("file(") || name.contains("/secretsmanager/"))
                        && (text.startsWith("{") || text.startsWith("["));
        return given.computeIfAbsent(
                name,
                any ->
                        isJson
                                ? Documents.parse(Path.of("the parameter"), text)
                                : Node.text(position, text));
    }

    private Node required(final Lookup lookup, final Node value, final String description) {
        return value.isAbsent() && !lookup.hasFallback() ? unknown(lookup, description) : value;
    }

    private Node unknown(final Lookup lookup, final String description) {
        return findings.unknown(lookup.user().position(), lookup.name(), description);
    }

    private Node self(final Lookup lookup) {
        final Node value = below(root, keysOf(lookup.address()));
        final Node filledIn =
                switch (lookup.address()) {
                    // Before version 3, a service could be a map with a name.
                    case "service", "service.name" ->
                            Nodes.or(below(root, "service", "name"), below(root, "service"));
                    case "provider.stage" ->
                            value.isAbsent() && !lookup.hasFallback() ? stage() : value;
                    case "provider.region" ->
                            value.isAbsent() && !lookup.hasFallback() ? region() : value;
                    default -> value;
                };
        return required(lookup, filledIn, "a key that this file does not have");
    }

    private static String[] keysOf(final String address) {
        return address.isEmpty() ? new String[0] : address.split("\\.");
    }

    /** Follows keys and list indexes, and resolves only the values on the way. */
    private Node below(final Node start, final String... keys) {
        Node node = variables.outermost(start);
        for (final String key : keys) {
            if (findings.isUnknown(node)) {
                node = partOfUnknown(node, key);
            } else if (node.isList() && key.equals("length")) {
                node = Nodes.of(node.position(), node.items().size());
            } else if (node.isList()
                    && key.matches("\\d{1,6}")
                    && Integer.parseInt(key) < node.items().size()) {
                node = variables.outermost(node.items().get(Integer.parseInt(key)));
            } else {
                node =
                        node.has(key)
                                ? variables.outermost(node.get(key))
                                : Node.absent(node.position());
            }
        }
        return node;
    }

    /** Asks for one key of an unknown map, such as a secret in a file that is not there. */
    private Node partOfUnknown(final Node whole, final String key) {
        final MissingValue cause = findings.causesOf(whole).get(0);
        if (!findings.isDirect(whole)) {
            return whole;
        }
        final String name = cause.name() + (cause.name().endsWith(")") ? ":" : ".") + key;
        final Node ofUser = given(whole.position(), name);
        if (!ofUser.isAbsent()) {
            return ofUser;
        }
        final Node part = findings.unknown(whole.position(), name, cause.description());
        return findings.formOf(whole)
                .map(form -> SecretReference.allIn(form.text()).get(0))
                .filter(secret -> secret.key().isEmpty() && !key.isEmpty())
                .flatMap(secret -> AwsSecrets.of(secret.name(), key))
                .map(secret -> asSecret(part, secret))
                .orElse(part);
    }

    private Node option(final Lookup lookup) {
        final Position position = lookup.user().position();
        return switch (lookup.address()) {
            case "stage" ->
                    required(lookup, lookup.text(inputs.stage()), "the stage, which --stage gives");
            case "region" ->
                    required(
                            lookup,
                            lookup.text(inputs.region()),
                            "the region, which --region gives");
            default ->
                    required(
                            lookup,
                            given(position, lookup.address()),
                            "an option of the framework's command line");
        };
    }

    /** Version 3 has {@code params.STAGE}, and version 4 has {@code stages.STAGE.params}. */
    private Node parameter(final Lookup lookup) {
        if (!root.has("params") && !root.has("stages")) {
            return lookup.text(null);
        }
        final Node stage = stage();
        if (findings.isUnknown(stage)) {
            return findings.dependingOn(stage.position(), findings.causesOf(stage));
        }
        for (final String name : List.of(stage.text(), "default")) {
            final Node value =
                    Nodes.or(
                            below(root, "stages", name, "params", lookup.address()),
                            below(root, "params", name, lookup.address()));
            if (!value.isAbsent()) {
                return value;
            }
        }
        return lookup.text(null);
    }

    private Node file(final Lookup lookup) {
        final Path path = Service.pathOf(root, lookup.text(lookup.argument()));
        final Node ofUser = given(lookup.user().position(), "file(" + lookup.argument() + ")");
        if (!ofUser.isAbsent()) {
            return required(
                    lookup,
                    below(ofUser, keysOf(lookup.address())),
                    "a key that the given value does not have");
        }
        if (!Files.exists(path)) {
            return required(lookup, lookup.text(null), "a value from a file that does not exist");
        }
        if (PROGRAM.matcher(lookup.argument()).matches()) {
            return unknown(lookup, "a value from a program, which Berth does not run");
        }
        if (!files.containsKey(path)) {
            if (files.size() == MAX_FILES) {
                throw lookup.user().error("variables read more than " + MAX_FILES + " files");
            }
            files.put(
                    path,
                    DOCUMENT.matcher(lookup.argument()).matches()
                            ? Documents.parse(path, Documents.text(path), Dialect.SERVERLESS)
                            : Node.text(new Position(path, 1), Documents.textWithReturns(path)));
        }
        return required(
                lookup,
                below(files.get(path), keysOf(lookup.address())),
                "a key that the file does not have");
    }

    private static Node bool(final Lookup lookup) {
        final String text = lookup.argument().strip().toLowerCase(Locale.ROOT);
        if (!text.matches("true|false|1|0")) {
            throw lookup.user().error("strToBool takes true, false, 1 or 0");
        }
        return Nodes.of(lookup.user().position(), text.matches("true|1"));
    }

    private Node builtIn(final Lookup lookup) {
        return switch (lookup.name()) {
            case "sls:stage" -> stage();
            case "aws:region" -> region();
            case "aws:accountId" -> lookup.text(Arn.ACCOUNT);
            case "aws:partition" -> lookup.text("aws");
            // The framework's is the current time, with which every run would change something.
            case "sls:instanceId" -> unknown(lookup, "an ID for this deployment");
            default -> unknown(lookup, "a variable that Berth does not know");
        };
    }

    private Node ofSystemsManager(final Lookup lookup) {
        final String description = "a value in AWS Systems Manager";
        // Before version 3, "~true" asked for decryption.
        final Optional<SecretReference> secret =
                AwsSecrets.ofParameter(lookup.address().replaceFirst("~true$", ""))
                        .filter(one -> !lookup.argument().contains("noDecrypt"))
                        .filter(
                                one ->
                                        !lookup.hasFallback()
                                                || inputs.secrets().contains(one.name()));
        return secret.isPresent()
                ? asSecret(unknown(lookup, description), secret.get())
                : ofAws(lookup, description);
    }

    private Node asSecret(final Node unknown, final SecretReference secret) {
        return findings.withSecrets(unknown, Node.text(unknown.position(), secret.toString()));
    }

    /** The framework takes the fallback for a value that the account lacks, as Berth does. */
    private Node ofAws(final Lookup lookup, final String description) {
        if (lookup.hasFallback()) {
            variables.assume(
                    new MissingValue(
                            lookup.user().position(),
                            lookup.name(),
                            description + ", which decides who may call a function"));
            findings.note(
                    lookup.user(),
                    "${" + lookup.name() + "}",
                    "Berth cannot read %s, so the fallback is used; a parameter named %s replaces it"
                            .formatted(description, lookup.name()));
        }
        return required(lookup, lookup.text(null), description);
    }
}
