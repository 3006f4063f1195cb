package io.berth.ops.events;

import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.InvokeConfig;
import io.berth.events.QueueInfo;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.StoreInfo;
import io.berth.events.Target;
import io.berth.ops.admin.Reports;
import io.berth.ops.output.Choices;
import io.berth.ops.output.ReportText;
import io.berth.text.PlainText;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Turns the event store's responses into reports and messages. */
final class EventReports {

    private EventReports() {}

    static Map<String, Object> of(final QueueInfo queue) {
        final Map<String, Object> report = Reports.fields(queue);
        report.put("counts", Reports.fields(queue.counts()));
        return report;
    }

    static Map<String, Object> of(final Target target) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("tenant", target.tenant());
        report.put("function", target.qualifiedName());
        return report;
    }

    static Map<String, Object> of(final EventInfo event) {
        final Map<String, Object> report = of(event.target());
        report.put("id", event.id().toString());
        report.put("state", Choices.nameOf(event.state()));
        report.put("runs", event.runs());
        report.put("replays", event.replays());
        report.put("acceptedAt", time(event.acceptedAtMs()));
        report.put("changedAt", time(event.changedAtMs()));
        report.put("dueInMs", event.state() == EventState.WAITING ? event.dueInMs() : null);
        report.put("condition", orNull(event.condition()));
        report.put("error", orNull(event.error()));
        report.put("payloadBytes", event.payloadBytes());
        report.put("tenantId", orNull(event.tenantId()));
        return report;
    }

    static Map<String, Object> of(final InvokeConfig config) {
        final Map<String, Object> report = of(config.target());
        report.put("retries", config.retries().retriesOrDefault());
        report.put("maxAgeMs", config.retries().ageOrDefaultMs());
        report.put("onSuccess", orNull(config.onSuccess()));
        report.put("onFailure", orNull(config.onFailure()));
        return report;
    }

    static Map<String, Object> of(final ScheduleInfo info) {
        final Schedule schedule = info.schedule();
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("name", schedule.name());
        report.put("group", schedule.group());
        report.putAll(of(schedule.target()));
        report.put("expression", schedule.expression());
        report.put("timeZone", schedule.zone());
        report.put("enabled", schedule.enabled());
        report.put("start", time(schedule.startMs()));
        report.put("end", time(schedule.endMs()));
        report.put("deleteWhenDone", schedule.deletesItself());
        report.put("next", time(info.nextMs()));
        report.put("last", time(info.lastMs()));
        report.put("fired", info.fired());
        report.put("missed", info.missed());
        report.put("payload", orNull(schedule.input()));
        report.put("provisioned", schedule.provisions() ? schedule.sandboxes() : null);
        report.put("problem", orNull(info.problem()));
        return report;
    }

    /** Returns a time in UTC, or null for the values that stand for none. */
    static String time(final long ms) {
        return ms == 0 || ms == ScheduleInfo.NEVER
                ? null
                : Instant.ofEpochSecond(ms / 1_000).toString();
    }

    /** Formats a value for a terminal. Functions and callers control some values. */
    static String text(final Object value) {
        return PlainText.printable(ReportText.of(value));
    }

    static String title(final Target target) {
        return target.tenant() + '/' + target.qualifiedName();
    }

    static String orNull(final String text) {
        return text.isEmpty() ? null : text;
    }

    /** Returns the report of the whole store. */
    static Map<String, Object> of(final StoreInfo store) {
        final Map<String, Object> report = Reports.fields(store);
        report.put("limits", Reports.fields(store.limits()));
        report.put("counts", Reports.fields(store.counts()));
        return report;
    }

    /** Describes the whole store in one line. */
    static String summary(final StoreInfo store) {
        return "%s waiting, %s running, %s failed; %s of %s MB used%s"
                .formatted(
                        store.counts().waiting(),
                        store.counts().running(),
                        store.counts().failed(),
                        store.bytes() >> 20,
                        store.limits().storeBytes() >> 20,
                        store.paused() ? "; PAUSED until 'berth events resume --all'" : "");
    }
}
