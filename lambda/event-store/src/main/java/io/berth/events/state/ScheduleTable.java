package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import java.util.UUID;

/** The schedules, with an index of the enabled ones by their next time. */
final class ScheduleTable {
    private final Rows rows;
    private final Quotas quotas;
    private final Intake intake;

    ScheduleTable(final Rows rows, final Quotas quotas, final Intake intake) {
        this.rows = rows;
        this.quotas = quotas;
        this.intake = intake;
    }

    ScheduleInfo get(final byte[] key) {
        return rows.get(key, ScheduleInfo.class);
    }

    /** Returns the schedule for a key of the index, or null. */
    ScheduleInfo indexed(final byte[] indexKey) {
        final byte[] key = rows.get(indexKey, byte[].class);
        return key == null ? null : get(key);
    }

    Outcome put(final Command.PutSchedule put) {
        final Schedule schedule = put.schedule();
        final ScheduleInfo old = get(keyOf(schedule));
        if (put.creates() && old != null) {
            return old.schedule().token().equals(schedule.token()) ? Outcome.OK : Outcome.CONFLICT;
        }
        if (!put.creates() && old == null) {
            return Outcome.NOT_FOUND;
        }
        final Outcome outcome =
                quotas.charge(
                        schedule.target().tenant(),
                        bytesOf(schedule) - (old == null ? 0 : bytesOf(old.schedule())));
        if (outcome != Outcome.OK) {
            return outcome;
        }
        final long nextMs = schedule.enabled() ? put.nextMs() : ScheduleInfo.NEVER;
        if (old == null) {
            insert(
                    new ScheduleInfo(
                            schedule,
                            ++rows.lastNumber,
                            put.createdAtMs(),
                            put.createdAtMs(),
                            nextMs,
                            0,
                            0,
                            0));
        } else {
            unindex(old);
            insert(
                    new ScheduleInfo(
                            schedule,
                            ++rows.lastNumber,
                            old.createdAtMs(),
                            rows.wallMs,
                            nextMs,
                            old.lastMs(),
                            old.fired(),
                            old.missed()));
        }
        return Outcome.OK;
    }

    Outcome delete(final byte[] key) {
        final ScheduleInfo old = get(key);
        if (old == null) {
            return Outcome.NOT_FOUND;
        }
        unindex(old);
        rows.delete(key);
        return quotas.charge(old.schedule().target().tenant(), -bytesOf(old.schedule()));
    }

    Outcome fire(final Command.Fire fire) {
        final ScheduleInfo old =
                indexed(Keys.with(Keys.byNextTime(), fire.dueMs(), fire.revision()));
        if (old == null || rows.paused) {
            return Outcome.CONFLICT;
        }
        final Schedule schedule = old.schedule();
        // An update can bring back a time that the previous revision has fired.
        final boolean isNew = fire.firedMs() > old.lastMs();
        final Outcome outcome =
                isNew && !schedule.provisions() ? accept(old, fire.firedMs()) : Outcome.OK;
        if (outcome != Outcome.OK) {
            return outcome;
        }
        if (fire.nextMs() == ScheduleInfo.NEVER && schedule.deletesItself()) {
            return delete(keyOf(schedule));
        }
        unindex(old);
        insert(
                new ScheduleInfo(
                        schedule,
                        old.revision(),
                        old.createdAtMs(),
                        old.modifiedAtMs(),
                        fire.nextMs(),
                        Math.max(old.lastMs(), fire.firedMs()),
                        old.fired() + (isNew ? 1 : 0),
                        old.missed() + fire.missed()));
        return Outcome.OK;
    }

    private Outcome accept(final ScheduleInfo info, final long timeMs) {
        final Target target = info.schedule().target();
        final UUID id =
                NewEvent.idOf(
                        "schedule "
                                + info.schedule().arn()
                                + ' '
                                + info.schedule().token()
                                + ' '
                                + timeMs);
        if (intake.isKnown(target.tenant(), id)) {
            return Outcome.OK; // a schedule that deletes itself has fired before its creation was
            // repeated
        }
        final byte[] payload = Payloads.scheduled(info.schedule(), id, timeMs);
        final Outcome outcome = quotas.check(target.tenant(), Event.ROW_BYTES + payload.length);
        if (outcome == Outcome.OK) {
            intake.add(id, target, "", payload, 0);
        }
        return outcome;
    }

    private void insert(final ScheduleInfo info) {
        final byte[] key = keyOf(info.schedule());
        rows.put(key, info);
        if (info.nextMs() != ScheduleInfo.NEVER) {
            rows.index(Keys.byNextTime(), info.nextMs(), info.revision(), key);
        }
    }

    private void unindex(final ScheduleInfo info) {
        rows.delete(Keys.with(Keys.byNextTime(), info.nextMs(), info.revision()));
    }

    private static byte[] keyOf(final Schedule schedule) {
        return Keys.schedule(schedule.target().tenant(), schedule.group(), schedule.name());
    }

    private static long bytesOf(final Schedule schedule) {
        return Event.ROW_BYTES + (schedule.input() + schedule.document()).getBytes(UTF_8).length;
    }
}
