package io.berth.registry.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.authority.MasterKey;
import io.berth.catalog.TenantDocuments;
import io.berth.control.ControlJson;
import io.berth.json.Json;
import io.berth.registry.node.SealedFiles;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * An operator's order for backups, and how it has gone. It is a section of the cluster's document.
 *
 * @param paused whether a restore has stopped the backups.
 * @param keyIds those of the master keys under which the cluster has written backups.
 * @param requested counts the backups that operators have asked for, and {@code served} those that
 *     were tried.
 * @param last the name of the last good backup, or an empty string.
 * @param lastS its time, or without one the time of the order.
 * @param problem why the last attempt has failed, or what it has left undone.
 */
public record BackupPlan(
        BackupLocation location,
        long intervalS,
        int keep,
        boolean paused,
        Set<String> keyIds,
        long requested,
        long served,
        String last,
        long lastS,
        String problem) {
    public static final int FEATURE_LEVEL = 5;

    static final String SECTION = "backups";
    static final String LOGIN = "login";
    private static final String PLAN = "plan";

    public static Optional<BackupPlan> read(final TenantDocuments documents) throws IOException {
        return in(documents.read(NameText.CLUSTER_TENANT, SECTION));
    }

    static Optional<BackupPlan> in(final JsonNode section) throws IOException {
        return section.has(PLAN)
                ? Optional.of(ControlJson.read(Json.bytes(section.get(PLAN)), BackupPlan.class))
                : Optional.empty();
    }

    /** Returns the login for the plan's location. */
    public static BackupLocation.Login login(
            final TenantDocuments documents, final MasterKey master) throws IOException {
        final JsonNode entry = documents.read(NameText.CLUSTER_TENANT, SECTION).get(LOGIN);
        return entry == null
                ? BackupLocation.Login.NONE
                : ControlJson.read(
                        SealedFiles.open(
                                        master,
                                        entry,
                                        documents
                                                .storage()
                                                .get(
                                                        NameText.CLUSTER_TENANT,
                                                        entry.path("archive").asText()))
                                .getBytes(UTF_8),
                        BackupLocation.Login.class);
    }

    void writeTo(final ObjectNode section) {
        section.set(PLAN, Json.MAPPER.valueToTree(this));
    }

    /** Changes the plan if there is one, and returns the result. */
    private static Optional<BackupPlan> change(
            final TenantDocuments documents,
            final String note,
            final UnaryOperator<BackupPlan> edit)
            throws IOException {
        final AtomicReference<Optional<BackupPlan>> result = new AtomicReference<>();
        documents.change(
                NameText.CLUSTER_TENANT,
                SECTION,
                section -> {
                    final Optional<BackupPlan> before = in(section);
                    result.set(before.map(edit));
                    result.get().ifPresent(plan -> plan.writeTo(section));
                    return before.equals(result.get()) ? null : note;
                });
        return result.get();
    }

    /** Asks for a backup now, and ends a pause. */
    public static Optional<BackupPlan> request(final TenantDocuments documents) throws IOException {
        return change(
                documents,
                "request-backup",
                plan ->
                        new BackupPlan(
                                plan.location,
                                plan.intervalS,
                                plan.keep,
                                false,
                                plan.keyIds,
                                plan.requested + 1,
                                plan.served,
                                plan.last,
                                plan.lastS,
                                plan.problem));
    }

    /**
     * A restore may be a rehearsal, which must not displace the backups of the cluster that still
     * runs.
     */
    public static void pause(final TenantDocuments documents) throws IOException {
        change(
                documents,
                "pause-backups",
                plan ->
                        new BackupPlan(
                                plan.location,
                                plan.intervalS,
                                plan.keep,
                                true,
                                plan.keyIds,
                                plan.requested,
                                plan.requested,
                                plan.last,
                                plan.lastS,
                                ""));
    }

    /** Returns whether there was a plan. */
    public static boolean remove(final TenantDocuments documents) throws IOException {
        final boolean existed = read(documents).isPresent();
        documents.change(
                NameText.CLUSTER_TENANT,
                SECTION,
                section -> {
                    section.removeAll();
                    return existed ? "disable-backups" : null;
                });
        return existed;
    }

    /** Records an attempt under this plan, unless another location has replaced it. */
    void record(final TenantDocuments documents, final BackupJob.Result result, final long timeS)
            throws IOException {
        final boolean isGood = !result.name().isEmpty();
        change(
                documents,
                isGood ? "backup:" + result.name() : "backup-failed",
                plan -> {
                    final Set<String> ids = new TreeSet<>(plan.keyIds);
                    if (isGood) {
                        ids.add(BackupRepository.keyIdOf(result.name()));
                    }
                    return !plan.location.equals(location)
                            ? plan
                            : new BackupPlan(
                                    location,
                                    plan.intervalS,
                                    plan.keep,
                                    plan.paused,
                                    ids,
                                    plan.requested,
                                    Math.max(plan.served, requested),
                                    isGood ? result.name() : plan.last,
                                    isGood ? timeS : plan.lastS,
                                    result.problem());
                });
    }

    boolean isRequested() {
        return served < requested;
    }

    /** A backup from the future shows that the clock was set back. */
    boolean isDue(final long nowS) {
        return last.isEmpty() || Math.abs(nowS - lastS) >= intervalS;
    }

    public boolean isOverdue(final Instant now) {
        return now.getEpochSecond() - lastS > 2 * intervalS;
    }
}
