package io.berth.node.control;

import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.Fields;
import io.berth.node.member.RestartMode;
import io.berth.node.storage.BackupDirectory;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.NodeLog;
import io.berth.node.storage.SnapshotBackup;
import io.berth.placement.view.ClusterOverview;
import io.berth.wire.Identity;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Sends operator requests to one node. Every wait has a timeout. Thread-safe. */
public final class ControlClient implements NodeControl {
    /** Withdraws a preference for a leader. */
    public static final int NO_SUCCESSOR = Integer.MAX_VALUE;

    public static final String PREFER = "/prefer-leader";
    public static final String STEP_DOWN = "/step-down";

    private static final int REPORT_MS = 5_000;
    private static final int WORK_MS = 30_000;

    private final ControlChannel channel;

    /**
     * @param address the node's ingress, {@code host:port}.
     * @param identity the key that signs the requests, or null if there is none.
     */
    public ControlClient(final String address, final Identity identity) {
        channel = new ControlChannel(address, () -> identity);
    }

    public String address() {
        return channel.address();
    }

    /** Returns this node's view of the cluster. */
    public ClusterOverview overview() throws IOException {
        try (InputStream in = channel.open("/overview", null, REPORT_MS)) {
            return ControlJson.read(in.readNBytes(ControlJson.MAX_BYTES), ClusterOverview.class);
        }
    }

    /** Returns the node's identity and counters. */
    public NodeReport report() throws IOException {
        return NodeReport.of(ask("/report", REPORT_MS));
    }

    /**
     * Requests a restart, and returns before the node has stopped.
     *
     * @param run the {@link NodeReport#run} of the node's latest report.
     */
    public RestartMode restart(final long run) throws IOException {
        return RestartMode.EXIT.name().equals(ask("/restart?" + run, WORK_MS).text("mode"))
                ? RestartMode.EXIT
                : RestartMode.IN_PROCESS;
    }

    /** Tells the node which member is to win the next election. */
    public void preferLeader(final int successor) throws IOException {
        ask(PREFER + "?to=" + successor, REPORT_MS);
    }

    /** Makes the leader of this term step down, and returns when its election has begun. */
    public void stepDown(final long term, final int successor) throws IOException {
        ask(STEP_DOWN + "?term=" + term + "&to=" + successor, WORK_MS);
    }

    @Override
    public Disk disk() throws IOException {
        return Disk.of(ask("/disk", WORK_MS));
    }

    @Override
    public List<Long> snapshots() throws IOException {
        final List<Long> positions = new ArrayList<>();
        for (final String position : ask("/snapshots", WORK_MS).text("positions").split(",")) {
            if (!position.isEmpty()) {
                positions.add(Fields.parse(position));
            }
        }
        return positions;
    }

    @Override
    public boolean requestSnapshot() throws IOException {
        return ask("/snapshot", WORK_MS).number("accepted") == 1;
    }

    @Override
    public NodeLog.Purged purge(final long position) throws IOException {
        final Fields purged = ask("/purge?" + position, WORK_MS);
        return new NodeLog.Purged(purged.number("segments"), purged.number("snapshots"));
    }

    @Override
    public BackupManifest backup(final Path directory) throws IOException {
        try (BackupDirectory target = new BackupDirectory(directory)) {
            backup(target);
            return target.complete();
        }
    }

    /** Passes the files of the node's newest snapshot to a target, without checking them. */
    public void backup(final SnapshotBackup.Target target) throws IOException {
        String last = "";
        try (ZipInputStream zip =
                new ZipInputStream(
                        channel.open("/backup", null, WORK_MS), StandardCharsets.ISO_8859_1)) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                last = file.getName();
                target.put(last, zip::transferTo);
            }
        }
        if (!last.equals(BackupManifest.FILE)) {
            throw new EOFException("the backup is incomplete");
        }
    }

    private Fields ask(final String request, final int limitMs) throws IOException {
        return channel.ask(request, null, limitMs);
    }
}
