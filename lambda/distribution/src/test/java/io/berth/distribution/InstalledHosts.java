package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/**
 * Servers at 10.0.0.1 and up with the package, and after them an operator's machine that carries
 * all traffic.
 */
final class InstalledHosts implements AutoCloseable {
    static final String SET_UP = "export BERTH_WARM_UP_CALLS=0; ";
    static final String TOKEN = "echo berth-token-\\S+ [|] berth join --token-file -";

    private final List<TestHost> hosts = new ArrayList<>();
    private String accessKey;

    InstalledHosts(final Path directory, final int servers) throws IOException {
        this(directory, servers, Installation.DEB);
    }

    InstalledHosts(final Path directory, final int servers, final Path deb) throws IOException {
        Program.require("pgrep");
        try {
            while (hosts.size() <= servers) {
                hosts.add(new TestHost(directory, "022", deb));
            }
            TestHost.connect(hosts, operator());
            hosts.parallelStream().forEach(TestHost::install);
        } catch (final IOException | RuntimeException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    /** Returns the server whose address ends in this number. */
    TestHost server(final int number) {
        return hosts.get(number - 1);
    }

    TestHost operator() {
        return hosts.get(hosts.size() - 1);
    }

    /**
     * Creates a cluster on the first three servers, and returns the command with which the operator
     * has joined.
     */
    String create(final String options) {
        return create(List.of(1, 2, 3), "", options);
    }

    /**
     * The commands in {@code before} precede {@code berth init}. The other hosts join at the same
     * time.
     */
    String create(final List<Integer> numbers, final String before, final String options) {
        final String addresses =
                numbers.stream().map(number -> "10.0.0." + number).collect(Collectors.joining(","));
        final String printed =
                server(numbers.get(0))
                        .run(SET_UP + before + "berth init --hosts " + addresses + ' ' + options);
        final String join = find(printed, TOKEN);
        numbers.subList(1, numbers.size()).parallelStream()
                .forEach(
                        number ->
                                assertFinds(
                                        server(number).run(SET_UP + join), "The cluster is ready"));
        final String joinAsOperator = find(printed.replace(join, ""), TOKEN);
        operator().run(joinAsOperator);
        return joinAsOperator;
    }

    /** Creates a function that returns its secret, and an access key. */
    void deployWithSecret(final String value) {
        operator()
                .run(
                        """
                printf %s | berth secrets set marked
                printf 'import os\\ndef handler(event, context): print("got", event); return os.environ["V"]' >f.py
                berth functions create marked-function --code f.py --secret V=marked
                """
                                .formatted(value));
        createAccessKey();
    }

    void createAccessKey() {
        accessKey = find(operator().run("berth access-keys create"), "(export .*\n)+");
    }

    /** Calls the function at a server's front end with the access key, and returns the response. */
    String call(final int server) {
        return send(server, "marked-function", "-d {}");
    }

    String send(final int server, final String function, final String options) {
        return operator()
                .run(
                        accessKey
                                + "curl -sS --cacert $AWS_CA_BUNDLE --aws-sigv4 aws:amz:us-east-1:lambda -u $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY %s https://10.0.0.%s:9000/2015-03-31/functions/%s/invocations"
                                        .formatted(options, server, function));
    }

    /**
     * Sends calls and events to the second and third front end, from a client that trusts this
     * file.
     */
    void startTraffic(final String authority) throws IOException {
        operator().copy("traffic.py");
        operator()
                .run(
                        accessKey
                                + ": >traffic; (AWS_CA_BUNDLE=%s AWS_EC2_METADATA_DISABLED=true /usr/bin/python3 traffic.py https://10.0.0.2:9000 https://10.0.0.3:9000; touch ended) >traffic 2>&1 &"
                                        .formatted(authority));
        awaitMoreCalls(30);
    }

    void awaitMoreCalls(final int calls) {
        final int wanted = Integer.parseInt(operator().run("wc -l <traffic").strip()) + calls;
        operator().await("test $(wc -l <traffic) -ge " + wanted + "; echo enough", "enough");
    }

    /** Returns the lines of the calls and events that have failed. */
    List<String> endTraffic() {
        operator().await("touch stop; ls", "ended");
        return operator().run("cat traffic").lines().filter(line -> !line.endsWith(" ok")).toList();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(hosts);
    }
}
