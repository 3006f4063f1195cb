package io.berth.ops.command;

import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.node.control.ServersRoute;
import io.berth.ops.admin.AdminSession;
import io.berth.schemas.protocol.RejectReason;
import io.berth.text.PlainText;
import io.berth.wire.PassId;
import io.berth.wire.ServerLimits;
import io.berth.wire.WaitWords;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tells what became of a request that a front end has given a server's slot itself. */
final class PassStory {
    private PassStory() {}

    /** Returns the answers by their questions. The cluster adds the names that the ID lacks. */
    static Map<String, String> of(final AdminSession cell, final PassId id) {
        final FunctionSettings function =
                cell.listFunctions().stream()
                        .map(FunctionInfo::settings)
                        .filter(
                                one ->
                                        PassId.hashOf(one.tenant() + '/' + one.name())
                                                == id.function())
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new Failure(
                                                "the function of this request is deleted, or not visible to your key"));
        final ServersRoute.Answer now =
                new ServerList(cell, function.tenant(), function.name()).read();
        final Map<String, String> answers = new LinkedHashMap<>();
        answers.put(
                "request",
                "of %s/%s, arrived at %s"
                        .formatted(
                                function.tenant(),
                                function.name(),
                                Instant.ofEpochMilli(id.arrivedMs())));
        if (id.team() != 0) {
            answers.put(
                    "team",
                    nameOf(
                            id.team(),
                            now.pools().stream()
                                    .flatMap(pool -> pool.teams().stream())
                                    .map(team -> team.settings().name())));
        }
        if (id.model() != 0 && !PassId.isNamed(id.model(), ServerLimits.ANY_MODEL)) {
            answers.put(
                    "model",
                    nameOf(
                            id.model(),
                            now.servers().stream()
                                    .flatMap(one -> Stream.of(one.models().split(" ")))));
        }
        final String wait = PlainText.duration(TimeUnit.MICROSECONDS.toNanos(id.queuedUs()));
        answers.put(
                "outcome",
                id.server() == 0
                        ? "refused after " + wait
                        : "got a slot of " + serverOf(id.server(), now) + " after " + wait);
        if (id.cause() != RejectReason.NONE) {
            answers.put(id.server() == 0 ? "why refused" : "why queued", causeOf(id));
        }
        if (id.server() != 0 && id.home() != 0) {
            answers.put(
                    "why this server",
                    id.home() == id.server()
                            ? "it is the home of the request's conversation or key"
                            : "its home, "
                                    + serverOf(id.home(), now)
                                    + ", had no free slot in time");
        }
        return answers;
    }

    private static String causeOf(final PassId id) {
        final String ahead =
                id.ahead() == 0
                        ? ""
                        : "; its front end had queued " + id.ahead() + " of its kind before it";
        final String plain =
                id.server() == 0
                        ? "no healthy server had a free slot for it in time"
                        : "its front end had no slot at hand, and asked the balancer for the next free one";
        return (id.cause() == RejectReason.NO_SERVER ? plain : WaitWords.of(id.cause())) + ahead;
    }

    private static String nameOf(final int hash, final Stream<String> names) {
        return names.filter(name -> PassId.isNamed(hash, name))
                .findFirst()
                .orElse("one that the pool no longer has");
    }

    private static String serverOf(final int number, final ServersRoute.Answer now) {
        final String name = "server-" + number;
        return now.servers().stream()
                .filter(one -> one.name().equals(name) && now.operator())
                .findFirst()
                .map(one -> name + " (now " + one.address() + ")")
                .orElse(name);
    }
}
