package io.berth.templates.cloudformation;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.document.Node;
import io.berth.events.Schedule;
import io.berth.events.timetable.Timetable;
import io.berth.templates.MissingValue;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the schedules of SAM's events, EventBridge's rules and EventBridge Scheduler. */
final class Schedules {
    private static final String EXPRESSION = "ScheduleExpression";
    private static final String NAME = "Name";

    private final Stack stack;
    private final Map<String, Schedule> schedules = new LinkedHashMap<>();

    Schedules(final Stack stack) {
        this.stack = stack;
        for (final Resource group : stack.all("AWS::Scheduler::ScheduleGroup")) {
            stack.references().define(group.id(), needs -> nameOf(group, needs));
        }
        for (final Resource schedule : stack.all("AWS::Scheduler::Schedule")) {
            stack.references()
                    .define(
                            schedule.id(),
                            needs -> schedule.isLeftOut() ? null : nameOf(schedule, needs));
        }
    }

    private String nameOf(final Resource resource, final Set<MissingValue> needs) {
        return resource.get(NAME).isPresent()
                ? resource.get(NAME).peek().textFor(needs)
                : stack.defaultName(resource.id());
    }

    void readEvent(final SamEvent event) {
        final Property properties = event.properties();
        final boolean isRule = event.type().equals("Schedule");
        final Property expression = properties.get(isRule ? "Schedule" : EXPRESSION);
        final String name = properties.get(NAME).known().text(stack.defaultName(event.id()));
        add(
                name,
                event.callee(),
                expression,
                properties,
                properties.get("Input"),
                isRule ? eventOfRule(name) : "");
    }

    void readResources() {
        stack.all("AWS::Events::Rule").forEach(this::readRule);
        for (final Resource schedule : stack.all("AWS::Scheduler::Schedule")) {
            final Property target = schedule.get("Target");
            final Callee callee = Callee.of(stack, target.get("Arn"));
            if (callee.exists()) {
                schedule.claim();
                final String name =
                        schedule.get(NAME).known().text(stack.defaultName(schedule.id()));
                add(
                        name,
                        callee,
                        schedule.get(EXPRESSION),
                        schedule.properties(),
                        target.get("Input"),
                        "");
            } else {
                schedule.leaveOut(callee.obstacle());
            }
        }
    }

    /** A rule becomes one schedule for each target. The first has the rule's name. */
    private void readRule(final Resource rule) {
        if (!rule.get(EXPRESSION).isPresent()) {
            rule.leaveOut("Berth has no event bus, so it runs only rules with a schedule");
            return;
        }
        if (rule.get("EventBusName").peek().textOrEmpty().equals("default")) {
            rule.get("EventBusName").accept();
        }
        final int before = schedules.size();
        for (final Property target : rule.get("Targets").items()) {
            final Callee callee = Callee.of(stack, target.get("Arn"));
            if (!callee.exists()) {
                target.leaveOut(callee.obstacle(), true);
                continue;
            }
            final String id =
                    target.get("Id").known().text(String.valueOf(schedules.size() - before));
            final String ruleName = rule.get(NAME).known().text(stack.defaultName(rule.id()));
            final String name =
                    schedules.size() == before ? ruleName : stack.defaultName(rule.id() + '-' + id);
            add(
                    name,
                    callee,
                    rule.get(EXPRESSION),
                    rule.properties(),
                    target.get("Input"),
                    eventOfRule(ruleName));
        }
        rule.claim();
        if (schedules.size() == before && !rule.get("Targets").isUndecided()) {
            rule.leaveOut("none of its targets is a deployed function");
        }
    }

    /**
     * The store's own event would name the schedule. It fills in the ID and the time of this one.
     */
    private String eventOfRule(final String name) {
        final ObjectNode event =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("version", "0")
                        .put("id", "<aws.scheduler.execution-id>")
                        .put("detail-type", "Scheduled Event")
                        .put("source", "aws.events")
                        .put("account", Arn.ACCOUNT)
                        .put("time", "<aws.scheduler.scheduled-time>")
                        .put("region", stack.region());
        event.putArray("resources").add(stack.arn("events", "rule/" + name));
        event.putObject("detail");
        return event.toString();
    }

    private void add(
            final String name,
            final Callee callee,
            final Property expression,
            final Property settings,
            final Property input,
            final String defaultInput) {
        final Value when = expression.use();
        if (when.isKnown() && !when.node().text().strip().matches("(?:at|rate|cron)\\(.+\\)")) {
            throw when.node().mustBe("rate(…), cron(…) or at(…)");
        }
        final boolean isEnabled =
                settings.get("Enabled").bool(true)
                        & !settings.get("State").text("").equalsIgnoreCase("DISABLED");
        final Node payload = input.use().node();
        final Schedule schedule =
                settings.checked(
                        () ->
                                new Schedule(
                                        settings.get("GroupName")
                                                .known()
                                                .text(Schedule.DEFAULT_GROUP),
                                        name,
                                        callee.target(stack),
                                        when.node().text().strip(),
                                        zoneOf(settings.get("ScheduleExpressionTimezone").known()),
                                        timeOf(settings.get("StartDate").known()),
                                        timeOf(settings.get("EndDate").known()),
                                        isEnabled,
                                        payload.isMap() || payload.isList()
                                                ? payload.toString()
                                                : payload.text(defaultInput),
                                        false,
                                        name,
                                        ""));
        if (when.isKnown()) {
            expression.checked(() -> Timetable.of(schedule, 0));
        }
        if (schedules.put(schedule.group() + '/' + name, schedule) != null) {
            throw settings.error("another schedule is also named " + name + ": rename one");
        }
    }

    private static String zoneOf(final Node zone) {
        try {
            return ZoneId.of(zone.text("UTC").strip()).getId();
        } catch (final DateTimeException ex) {
            throw zone.mustBe("a time zone such as Europe/Paris");
        }
    }

    private static long timeOf(final Node time) {
        try {
            final String text =
                    time.text("")
                            .strip()
                            .replaceFirst(" ", "T")
                            .replaceFirst("([-+]\\d\\d)(\\d\\d)$", "$1:$2");
            return time.isAbsent() ? 0 : OffsetDateTime.parse(text).toInstant().toEpochMilli();
        } catch (final DateTimeException | ArithmeticException ex) {
            throw time.mustBe("a time such as 2030-01-31T09:00:00Z");
        }
    }

    List<Schedule> all() {
        return List.copyOf(schedules.values());
    }
}
