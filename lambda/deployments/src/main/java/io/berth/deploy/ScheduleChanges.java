package io.berth.deploy;

import io.berth.errors.Failure;
import io.berth.events.Outcome;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.timetable.Timetable;
import io.berth.functions.EventSettings;
import java.io.IOException;
import java.util.Optional;

/** Plans an application's schedules. Their token marks them as its own. */
final class ScheduleChanges {
    private final Plan plan;
    private final AppCluster cluster;
    private final String token;

    /** What identifies a schedule within its tenant. */
    private record Key(String group, String name) {
        static Key of(final Schedule schedule) {
            return new Key(schedule.group(), schedule.name());
        }

        Plan.Resource resource() {
            return new Plan.Resource(
                    "schedule", group.equals(Schedule.DEFAULT_GROUP) ? name : group + '/' + name);
        }
    }

    ScheduleChanges(final Plan plan) {
        this.plan = plan;
        cluster = plan.cluster;
        token = "application " + plan.application;
    }

    void plan() throws IOException {
        for (final Schedule schedule : plan.wanted.schedules()) {
            plan.attempt(null, Key.of(schedule).resource(), () -> plan(schedule));
        }
        for (final Key key : plan.dropped(release -> release.schedules().stream().map(Key::of))) {
            if (find(key).filter(this::isOwn).isPresent()) {
                plan.delete(
                        Plan.Phase.OLD_TRIGGERS,
                        key.resource(),
                        () ->
                                EventChanges.requireGone(
                                        cluster.events.deleteSchedule(
                                                cluster.tenant, key.group, key.name)));
            }
        }
    }

    private Optional<Schedule> find(final Key key) {
        return cluster == null
                ? Optional.empty()
                : cluster.events
                        .schedule(cluster.tenant, key.group, key.name)
                        .map(ScheduleInfo::schedule);
    }

    /** An update through the Scheduler's API replaces the token, but rarely the target too. */
    private boolean isOwn(final Schedule now) {
        return now.token().equals(token)
                || plan.known(release -> release.schedules().stream()).stream()
                        .anyMatch(
                                known ->
                                        Key.of(known).equals(Key.of(now))
                                                && known.target()
                                                        .function()
                                                        .equals(now.target().function()));
    }

    private void plan(final Schedule given) {
        final Timetable times = Timetable.of(given, 0);
        final Schedule wanted =
                new Schedule(
                        given.group(),
                        given.name(),
                        given.target(),
                        given.expression(),
                        given.zone(),
                        given.startMs(),
                        given.endMs(),
                        given.enabled(),
                        given.input(),
                        given.deletesItself(),
                        token,
                        given.document());
        final Plan.Resource resource = Key.of(wanted).resource();
        final Schedule now = find(Key.of(wanted)).orElse(null);
        if (now != null && !isOwn(now)) {
            throw plan.notOwn("", "berth schedules delete " + resource.name());
        }
        if (now != null) {
            plan.update(
                    Plan.Phase.TRIGGERS,
                    resource,
                    differences(now, wanted),
                    () -> require(cluster.events.updateSchedule(wanted)));
        } else if (wanted.deletesItself()
                && times.after(System.currentTimeMillis()) == ScheduleInfo.NEVER) {
            // It has run and deleted itself, and must not run again.
            plan.update(Plan.Phase.TRIGGERS, resource, new Differences(), () -> {});
        } else {
            plan.create(
                    Plan.Phase.TRIGGERS,
                    resource,
                    wanted.expression()
                            + (wanted.zone().equals("UTC") ? "" : " in " + wanted.zone())
                            + " calls "
                            + wanted.target().qualifiedName()
                            + (wanted.enabled() ? "" : ", disabled"),
                    () -> require(cluster.events.createSchedule(wanted)));
        }
    }

    private static Differences differences(final Schedule now, final Schedule wanted) {
        return new Differences()
                .value("function", now.target().qualifiedName(), wanted.target().qualifiedName())
                .value("region", now.target().region(), wanted.target().region())
                .value("expression", now.expression(), wanted.expression())
                .value("time zone", now.zone(), wanted.zone())
                .name("start", now.startMs(), wanted.startMs())
                .name("end", now.endMs(), wanted.endMs())
                .value("enabled", now.enabled(), wanted.enabled())
                .name("input", now.input(), wanted.input())
                .name("action after completion", now.deletesItself(), wanted.deletesItself())
                .name("settings without effect", now.document(), wanted.document());
    }

    private static void require(final Outcome outcome) {
        if (outcome == Outcome.CONFLICT) {
            throw new Failure("somebody else has just created it");
        }
        EventSettings.require(outcome, "somebody else has just deleted it");
    }
}
