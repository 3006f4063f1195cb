package io.berth.registry.join;

import io.berth.catalog.TenantDocuments;
import io.berth.client.AdminClient;
import io.berth.client.CellEpochInfo;
import io.berth.code.FileTrees;
import io.berth.registry.backup.BackupPlan;
import io.berth.registry.backup.BackupTree;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.storage.DurableFiles;
import io.berth.wire.AccessList;
import io.berth.wire.KeyOrder;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The steps that remain after {@code berth init --from} has put a backup on the first host. Files
 * in the node's directory record them, so each is repeated after a crash.
 */
public final class Restoration {
    /**
     * The name of an operator's key whose private half is discarded. It lets a restore revoke all
     * other operators' keys.
     */
    public static final String PLACEHOLDER = "restore-placeholder";

    private static final String OLD_KEYS = "old-keys";

    private static final String END = "end";
    private static final long POLL_NS = 10_000_000L;

    private final Path directory;

    public Restoration(final Path nodeDir) {
        directory = nodeDir.resolve("restoring");
    }

    public Path directory() {
        return directory;
    }

    /** Returns where the backup stays for the hosts that join. */
    public Path backup() {
        return directory.resolve("backup");
    }

    /**
     * Records what the node must do once it has a leader. The ID tells this restore from any other.
     */
    public void begin(final String id) throws IOException {
        DurableFiles.write(directory.resolve(OLD_KEYS), List.of(id));
    }

    /** Returns the ID of the restore that joining hosts must take part in, or an empty string. */
    String id() throws IOException {
        return hasOldKeys() ? Files.readString(directory.resolve(OLD_KEYS)).strip() : "";
    }

    /**
     * Returns whether the state still has the keys of the old hosts instead of those of the new.
     */
    public boolean hasOldKeys() {
        return Files.exists(directory.resolve(OLD_KEYS));
    }

    /** Makes the restored state usable, and deletes what must not outlive the old hosts. */
    static void reset(final AdminClient leader, final TenantDocuments documents)
            throws IOException {
        final CellEpochInfo epochs = leader.cellEpoch();
        if (epochs.heldFor() > 0) {
            // No worker of the new hosts has run a call, and those of the old ones are revoked.
            final RejectReason reason =
                    leader.raiseCellEpoch(epochs.nextEpoch(), Duration.ZERO, false).reason();
            if (reason != RejectReason.NONE) {
                throw new IOException("the cluster epoch was not raised: " + reason);
            }
            forgetWorkers(leader);
        }
        // The cluster refuses every change until its epoch is raised.
        BackupPlan.pause(documents);
        TokenLedger.deleteAll(documents);
    }

    /**
     * The bookings of the old hosts' workers would otherwise hold their slots for minutes. The
     * cluster refuses to forget a new worker, which is connected.
     */
    private static void forgetWorkers(final AdminClient leader) {
        while (leader.cellEpoch().raising()) {
            LockSupport.parkNanos(POLL_NS);
        }
        leader.listWorkers().forEach(worker -> leader.forgetWorker(worker.name()));
    }

    /** Plans to revoke the keys on the disks of all hosts but these. */
    static List<KeyOrder> revocations(final AccessList list, final List<Applicant> hosts) {
        final Set<String> kept =
                hosts.stream()
                        .flatMap(host -> host.keys().values().stream())
                        .collect(Collectors.toSet());
        final Set<String> addresses = HostKeys.hostsIn(list);
        final Set<String> names = new HashSet<>(HostKeys.operatorsOn(list, addresses));
        names.add(PLACEHOLDER);
        addresses.forEach(
                host ->
                        names.addAll(
                                List.of(
                                        HostRole.WORKER.keyName(host),
                                        HostRole.FRONT_END.keyName(host))));
        return list.grants().stream()
                .filter(
                        grant ->
                                grant.state() == KeyState.CURRENT
                                        && !kept.contains(grant.key().toString()))
                .filter(grant -> grant.role() == KeyRole.NODE || names.contains(grant.name()))
                .map(grant -> KeyOrder.withdraw(grant.name(), false))
                .toList();
    }

    void onKeysReplaced() throws IOException {
        DurableFiles.delete(directory.resolve(OLD_KEYS));
    }

    /** Deletes the backup. Returns false while the keys come first. */
    boolean finish() throws IOException {
        if (hasOldKeys()) {
            return false;
        }
        FileTrees.delete(directory);
        return true;
    }

    /** Sends the backup as a ZIP file. */
    void send(final OutputStream out) throws IOException {
        final ZipOutputStream zip = new ZipOutputStream(out);
        zip.setLevel(Deflater.NO_COMPRESSION);
        BackupTree.copy(
                backup(),
                (name, content) -> {
                    zip.putNextEntry(new ZipEntry(name));
                    content.writeTo(zip);
                });
        // A transfer that ends between two files would otherwise look complete.
        zip.putNextEntry(new ZipEntry(END));
        zip.close();
    }

    /** Writes what {@link #send} has sent to {@link #backup}. */
    public void receive(final InputStream in) throws IOException {
        FileTrees.delete(directory);
        try (BackupTree tree = new BackupTree(backup());
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                if (file.getName().equals(END)) {
                    tree.complete();
                    return;
                }
                tree.put(file.getName(), zip::transferTo);
            }
            throw new EOFException("the transfer of the backup has ended early");
        }
    }
}
