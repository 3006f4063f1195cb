package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.HostOptions;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "url",
        description = {
            "Prints the HTTP URL of a function, or of NAME:ALIAS, and creates it if there is none.",
            "Without --auth, a new URL is public only on a local cluster. Only the URL goes to standard output."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  curl \"$(berth functions url hello)\"",
            "  berth functions url hello:live --auth iam"
        })
final class FunctionUrlCommand extends AdminCommand implements ChangesCluster {
    @Mixin private FunctionOptions function;
    @Mixin private HostOptions hosts;

    @Option(
            names = {"--auth", "--auth-type"},
            paramLabel = "TYPE",
            description =
                    "none: anyone who has the URL can call it. iam: requests must be signed with an access key of the tenant.")
    private String auth;

    @Option(
            names = "--delete",
            description = "Delete the URL. A URL that is created later has a different address.")
    private boolean delete;

    @Option(
            names = "--add-host",
            description = "Serve the URL at NAME.TENANT.DOMAIN too, which anyone can guess.")
    private boolean addsHost;

    @Option(
            names = "--remove-host",
            description = "Serve a public URL only at the addresses that cannot be guessed.")
    private boolean removesHost;

    @Option(
            names = "--endpoint-url",
            paramLabel = "URL",
            description =
                    "Address of the front end to print in the URL (default: that of the local cluster).")
    private String endpoint;

    @Override
    void check() {
        Checks.check(
                auth == null || auth.toLowerCase(Locale.ROOT).matches("none|(aws[_-])?iam"),
                "--auth must be none or iam");
        Checks.check(auth == null || !delete, "give --auth or --delete, not both");
        Checks.check(!addsHost || !removesHost, "give --add-host or --remove-host, not both");
        Checks.check(
                endpoint == null || endpoint.strip().matches("https?://\\S+"),
                "--endpoint-url must start with http:// or https://");
    }

    @Override
    Map<String, ?> ask(final AdminSession cell) {
        function.resolve(cell);
        final FunctionName name = cell.nameOf(function.tenant(), function.name());
        cell.describeFunction(name.tenant(), name.name());
        final FunctionUrls urls = new FunctionUrls(connection, catalog(cell), name, endpoint);
        if (!delete) {
            return urls.ensure(
                    auth == null ? null : "none".equalsIgnoreCase(auth),
                    addsHost || removesHost ? addsHost : null,
                    hosts,
                    output);
        }
        final boolean existed = urls.delete();
        out.println((existed ? "deleted the URL of " : "there is no URL for ") + function.title());
        return Map.of("deleted", existed);
    }
}
