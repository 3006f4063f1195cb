package io.berth.ops;

import io.berth.ops.command.Platform;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lays out a command's help: a short synopsis, options by importance, groups and examples. */
final class HelpPage extends Help {
    /** The top-level commands. Those that an installation lacks are not shown. */
    static final String OVERVIEW =
            """
            Get started:
              demo             Replay a cloud's load on a local cluster and kill its leader
              serve            Run a pool of servers from a file, in one process
              run              Deploy a file or directory as a function, and invoke it
              deploy           Deploy an application from a SAM, CloudFormation or Serverless template

            Work with functions:
              apps             List, describe, roll back and delete applications
              functions        Create, update, publish, roll back and delete functions
              layers           Publish, list and delete layers that functions share
              secrets          Set, list and delete secrets that functions get as variables
              routes           Send HTTP requests to functions by host, method and path
              servers          Balance a function's calls over your own servers
              apply            Make a pool of servers, with its routes and teams, match a file
              export           Print the file of a pool
              teams            Create keys for the teams of pools, and show who waits
              invoke           Invoke a function and print its result
              logs             Show the logs of a function or an application
              explain          Explain why a call was throttled, queued or cold
              invocations      List, describe and cancel open invocations
              events           List, replay, cancel and configure asynchronous invocations
              schedules        Invoke functions at set times
              mappings         Invoke functions with the records of queues and topics
              brokers          Name the SQS servers and Kafka clusters that tenants may use

            Operate a cluster:
              cluster          Start a local cluster; check, back up, restore or resize any cluster
              top              Show a live view of the cluster
              usage            Show what functions have used, by hour
              tenants          List tenants and set their limits
              workers          List, drain and forget workers
              zones            Evacuate and restore a zone
              policy           Show and change the cluster's policy
              keys             Create, authorise and revoke keys
              access-keys      Create, list and revoke the access keys of AWS clients
              domains          Assign custom hosts to tenants
              certificates     Get public certificates from an ACME server
              backups          Send encrypted backups off the hosts, and verify them
              audit            Show who changed what, and when

            Set up a host:
              init             Create a cluster, with this host as its first
              join             Add this host to a cluster, or give this machine access
              leave            Drain a host and revoke its keys
              token            Create, list and delete the tokens with which hosts join
              node             Set up this host as a node
              worker           Set up this host as a worker
              runtimes         Install versions of Python, Node and Java, with the AWS SDK
              front-end        Set up a front end (Lambda's HTTP API) and its access keys
              doctor           Check that this host is ready for a node or a worker

            Get help:
              help             Show the help of a command
              completion       Print a completion script for bash or zsh

            Test and measure:
              bench            Run benchmarks on this machine
              soak             Run a long load test
              replay           Replay a cloud trace on a running cluster
              failover         Measure fail-over under load
              drill            Run fault-injection tests on real processes
              history          Check a recorded history against Berth's guarantees
              simulate         Simulate placement policies on a trace
              simulate-faults  Simulate whole clusters with random faults
              explore          Check every state of a small model cluster
            """;

    /** A command's help shows the lines that start with its name. */
    static final String EXAMPLES =
            """
            berth run hello.py
            berth run ./service '{"name": "Ada"}' --memory 256MB
            berth deploy
            berth deploy serverless.yml --stage prod --dry-run
            berth deploy ./shop --parameter TableName=orders --watch
            berth apps list
            berth apps describe shop
            berth apps rollback shop
            berth apps delete shop
            berth functions create hello --code ./hello --memory 256MB --timeout 10s
            berth functions update hello --code ./hello
            berth functions list --json
            berth functions describe hello
            berth functions publish hello
            berth functions alias hello live 1
            berth functions rollback hello
            berth layers publish utils --code ./layer --runtime python3.12
            berth layers list
            berth layers describe shop/utils:3
            berth layers delete utils:1
            berth layers build-default python node
            berth secrets set db-password
            berth secrets set /shop/prod/tls-key --from-file key.pem --tenant shop
            berth secrets list
            berth secrets delete db-password
            berth routes add shop GET '/items/{id}' items:live
            berth routes add shop ANY '/admin/{proxy+}' admin --authorizer check-token
            berth routes add shop '$default' web --cors-origin https://example.com
            berth routes list shop
            berth routes delete shop GET '/items/{id}'
            berth routes hosts shop --add shop.example.com
            berth invoke hello '{"name": "Ada"}'
            berth invoke hello:live --payload-file event.json --logs
            berth logs hello --follow
            berth logs shop --level error --filter timeout --since 1h
            berth explain hello
            berth invocations list --function hello
            berth events list hello --state failed
            berth events replay --function hello
            berth events config hello --retries 1 --on-failure alert
            berth events resume --all
            berth schedules create nightly --function hello --expression 'cron(0 3 * * ? *)'
            berth schedules create open --function hello:live --provisioned 20 --expression 'cron(45 7 * * ? *)'
            berth schedules update nightly --enabled false
            berth mappings create hello --queue orders
            berth mappings create hello --topic clicks --batch-size 500
            berth brokers add queues --sqs http://localhost:9324
            berth brokers add kafka --kafka localhost:9092 --secrets client.properties
            berth cluster start
            berth cluster start --nodes 1 --workers 1 --worker-memory 2GB
            berth cluster status --ingress 10.0.0.1:20110
            berth cluster backup --to ./backup
            berth cluster stop --delete
            berth tenants set shop --concurrency 200 --memory-quota 8GB
            berth workers drain worker-0 --deadline 5m
            berth policy set --snapshot-interval 30m
            berth access-keys create shop --invoke-only --expires 90d
            berth domains assign shop.example.com shop
            berth certificates enable --email ops@example.com --accept-terms
            berth backups enable s3://backups/berth --endpoint https://s3.example.com --secrets login.txt
            berth backups verify
            berth audit --since 7d --tenant shop
            berth init
            berth init --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --domain apps.example.com
            berth init --from /mnt/backups --master-key master.key --revoke-keys none
            berth join --token-file token.txt
            berth join --token-file - --replace 10.0.0.2
            berth leave 10.0.0.4 --deadline 5m
            berth token create --role worker --uses 20 --valid 2h
            berth node init --nodes 10.0.0.1,10.0.0.2,10.0.0.3 --operator PUBLIC_KEY
            berth worker join w1 --nodes 10.0.0.1,10.0.0.2,10.0.0.3 --memory 16GB
            berth runtimes install python3.13 nodejs22.x
            berth runtimes list
            berth runtimes remove python3.13
            berth front-end add-key shop --invoke-only --expires 90d
            berth doctor --config /etc/berth/node.properties
            """;

    HelpPage(final CommandSpec command, final ColorScheme colours) {
        super(command, colours);
    }

    /** Returns the names in {@link #OVERVIEW}, in order. */
    static List<String> commands() {
        return OVERVIEW.lines().filter(line -> line.startsWith(" ")).map(HelpPage::nameIn).toList();
    }

    @Override
    public String synopsis(final int headingLength) {
        final String required =
                commandSpec().options().stream()
                        .filter(option -> option.required() && option.group() == null)
                        .map(option -> option.names()[0] + " " + option.paramLabel() + " ")
                        .collect(Collectors.joining());
        return abbreviatedSynopsis().replace("[OPTIONS]", required + "[OPTIONS]");
    }

    /** Sorts required options first and shared options last, otherwise in declaration order. */
    @Override
    public Comparator<OptionSpec> createDefaultOptionSort() {
        return Comparator.comparing(
                        (OptionSpec option) -> option.usageHelp() || option.versionHelp())
                .thenComparing(option -> !option.required() || option.group() != null)
                .thenComparing(OptionSpec::order);
    }

    @Override
    public String commandListHeading(final Object... params) {
        return commandSpec().parent() == null || subcommands().isEmpty() ? "" : "\nCommands:\n";
    }

    @Override
    public String commandList() {
        if (commandSpec().parent() != null) {
            return super.commandList();
        }
        final StringBuilder list = new StringBuilder();
        for (final String group : OVERVIEW.split("\n\n")) {
            final String installed =
                    lines(
                            group.lines()
                                    .skip(1)
                                    .filter(line -> subcommands().containsKey(nameIn(line))));
            if (!installed.isEmpty()) {
                list.append('\n').append(lines(group.lines().limit(1))).append(installed);
            }
        }
        return list.toString();
    }

    @Override
    public String footer(final Object... params) {
        final String own = super.footer(params);
        final String name = commandSpec().qualifiedName() + " ";
        final String examples =
                lines(
                        EXAMPLES.lines()
                                .filter(line -> (line + " ").startsWith(name))
                                .map(line -> "  " + line));
        final String all = own.isEmpty() && !examples.isEmpty() ? "\nExamples:\n" + examples : own;
        return Platform.INSTALLED.exists()
                ? all
                : lines(all.lines().filter(line -> !UsageErrors.hasOptionOfPlatform(line)));
    }

    private static String lines(final Stream<String> lines) {
        return lines.map(line -> line + "\n").collect(Collectors.joining());
    }

    private static String nameIn(final String line) {
        return line.strip().split(" ")[0];
    }
}
