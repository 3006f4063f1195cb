package io.berth.proof.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.client.ServerPayload;
import io.berth.code.FileTrees;
import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.InputFile;
import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code berth soak} that name a deployed function and its payloads. */
final class SoakFunctionOptions {
    private static final int MAX_BYTES = 64 << 20;

    @Option(
            names = "--function",
            paramLabel = "NAME",
            description =
                    "Call this deployed function, as NAME or TENANT/NAME, instead of synthetic ones. It is not changed.")
    private String function;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = {
                "Call over HTTP: with --function, the Lambda API of the front end at URL; otherwise the route or function URL itself.",
                "The variables AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_CA_BUNDLE apply."
            })
    private String url;

    @Option(
            names = "--header",
            paramLabel = "'NAME: VALUE'",
            description = "With --url: add this header to each request; repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--payload",
            paramLabel = "TEXT",
            description =
                    "A payload; repeatable. Payloads are sent in turn (default: {}, or a GET for a route).")
    private List<String> texts = new ArrayList<>();

    @Option(
            names = "--payloads",
            paramLabel = "PATH",
            description =
                    "A text file with a payload on each line, or a directory with a payload in each file; at most 64 MiB.")
    private Path path;

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description =
                    "With --function: the path at which its HTTP servers get the payloads, such as /v1/chat/completions (default: /).")
    private String serverPath;

    /** Returns the function to call, or null if the options name none. */
    OwnFunction own() {
        Checks.check(
                serverPath == null || function != null && url == null,
                "--path needs --function, and no --url: a route's URL has its own path");
        Checks.check(url != null || headers.isEmpty(), "--header needs --url");
        if (function == null && url == null) {
            Checks.check(
                    texts.isEmpty() && path == null,
                    "--payload and --payloads need --function or --url");
            return null;
        }
        final URI address = url == null ? null : address();
        if (function == null) {
            return new OwnFunction(null, null, address, headers(), payloads(""));
        }
        final FunctionOptions named = new FunctionOptions(null, function.strip());
        Checks.check(
                address == null || !named.hasTenantPrefix(),
                "with --url, the access key chooses the tenant: give --function only the name");
        Checks.check(
                address == null || address.getRawPath().matches("/?"),
                "with --function, --url is the front end's address, without a path");
        return new OwnFunction(
                named.tenant(),
                named.name(),
                address,
                headers(),
                payloads("{}").stream()
                        .map(
                                body ->
                                        serverPath == null
                                                ? body
                                                : Checks.valid(
                                                        () -> ServerPayload.of(serverPath, body)))
                        .toList());
    }

    private URI address() {
        final String text = url.strip();
        try {
            final URI address =
                    new URI(
                            new URI(text.contains("://") ? text : "http://" + text)
                                    .toASCIIString());
            Checks.check(
                    address.getScheme().matches("(?i)https?")
                            && address.getHost() != null
                            && address.getPort() < 65_536
                            && address.getUserInfo() == null,
                    "--url must look like http://host:9000 or https://host/path, not " + url);
            return address;
        } catch (final URISyntaxException ex) {
            throw new UserError("--url: " + ex.getMessage(), ex);
        }
    }

    private Map<String, String> headers() {
        final Map<String, String> byName = new LinkedHashMap<>();
        for (final String header : headers) {
            Checks.check(
                    header.strip().matches("[\\w!#$%&'*+.^`|~-]+\\s*:[^\\r\\n]*"),
                    "--header must have the form 'NAME: VALUE', on one line");
            final String[] parts = header.split(":", 2);
            byName.put(parts[0].strip(), parts[1].strip());
        }
        return byName;
    }

    private List<byte[]> payloads(final String otherwise) {
        final List<byte[]> payloads = new ArrayList<>();
        texts.forEach(text -> payloads.add(text.getBytes(UTF_8)));
        if (path != null) {
            final List<byte[]> read = Files.isDirectory(path) ? files() : lines();
            Checks.check(!read.isEmpty(), "--payloads: " + path + " has no payloads");
            payloads.addAll(read);
        }
        Checks.check(
                payloads.stream().allMatch(payload -> payload.length <= PayloadLimits.WHOLE),
                "a payload has at most " + PayloadLimits.WHOLE + " bytes");
        return payloads.isEmpty() ? List.of(otherwise.getBytes(UTF_8)) : payloads;
    }

    private List<byte[]> lines() {
        final String text;
        try {
            text = TextFile.text(InputFile.read(path, MAX_BYTES, "the file of --payloads"));
        } catch (final IOException ex) {
            throw new UserError(
                    "--payloads: "
                            + path
                            + " is not text in UTF-8: save it as such, or put binary payloads into a directory",
                    ex);
        }
        final List<String> lines =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        Checks.check(
                lines.size() < 2
                        || !lines.get(0).matches(".*[\\[{,]")
                        || !lines.get(0).matches("[\\[{].*"),
                "--payloads: "
                        + path
                        + " looks like one JSON document, but each line is a payload: put it on one line, or into a directory");
        return lines.stream().map(line -> line.getBytes(UTF_8)).toList();
    }

    private List<byte[]> files() {
        final List<byte[]> payloads = new ArrayList<>();
        long bytes = 0;
        try (Stream<Path> entries = Files.list(path)) {
            for (final Path file : entries.sorted().toList()) {
                if (Files.isRegularFile(file)
                        && !file.getFileName().toString().startsWith(".")
                        && !FileTrees.isLeftByATool(file)) {
                    payloads.add(InputFile.read(file, PayloadLimits.WHOLE, "a payload"));
                    bytes += payloads.get(payloads.size() - 1).length;
                    Checks.check(
                            bytes <= MAX_BYTES,
                            "--payloads: the files in " + path + " exceed 64 MiB together");
                }
            }
        } catch (final IOException ex) {
            throw new UserError("cannot read " + path + ": " + Errors.reason(ex), ex);
        }
        return payloads;
    }
}
