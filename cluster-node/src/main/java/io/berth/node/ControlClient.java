package io.berth.node;

import io.berth.placement.CellOverview;
import io.berth.wire.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Asks the control service of one node, never through a proxy. Every wait is bounded. Any thread.
 */
public final class ControlClient implements NodeControl {
    private static final int CONNECT_MS = 2_000;
    private static final int REPORT_MS = 5_000;
    private static final int WORK_MS = 30_000;

    private final String address;
    private final Identity identity;

    /** The node does not let this key in. */
    public static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        Refused(final String reason) {
            super(reason);
        }
    }

    /**
     * @param address the node's ingress, {@code host:port}.
     * @param identity who asks; null: somebody without a key.
     */
    public ControlClient(final String address, final Identity identity) {
        this.address = address;
        this.identity = identity;
    }

    /** Where it asks. */
    public String address() {
        return address;
    }

    /** The cell as this node has it. */
    public CellOverview overview() throws IOException {
        try (InputStream in = open("/overview", REPORT_MS)) {
            return OverviewJson.read(in);
        }
    }

    /** Who the node is, and its counters. */
    public NodeReport report() throws IOException {
        return NodeReport.of(ask("/report", REPORT_MS));
    }

    /**
     * Has the node restart; returns before it has ended.
     *
     * @param run of its last report.
     */
    public RestartMode restart(final long run) throws IOException {
        return RestartMode.EXIT.name().equals(ask("/restart?" + run, WORK_MS).text("mode"))
                ? RestartMode.EXIT
                : RestartMode.IN_PROCESS;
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
        try (BackupDirectory target = new BackupDirectory(directory);
                ZipInputStream zip =
                        new ZipInputStream(open("/backup", WORK_MS), StandardCharsets.ISO_8859_1)) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                target.put(file.getName(), zip::transferTo);
            }
            return target.complete();
        }
    }

    private Fields ask(final String request, final int limitMs) throws IOException {
        try (InputStream in = open(request, limitMs)) {
            return Fields.read(in);
        }
    }

    private InputStream open(final String request, final int limitMs) throws IOException {
        HttpURLConnection answer = post(request, limitMs, null);
        final String challenge = answer.getHeaderField(ControlGate.CHALLENGE);
        if (challenge != null && identity != null && challenge.matches("[0-9a-f]{64}")) {
            reason(answer); // read to its end, the connection is used again
            answer = post(request, limitMs, challenge);
        }
        return switch (answer.getResponseCode()) {
            case HttpURLConnection.HTTP_OK -> answer.getInputStream();
            case HttpURLConnection.HTTP_FORBIDDEN -> throw new Refused(reason(answer));
            default -> throw new IOException(reason(answer));
        };
    }

    private HttpURLConnection post(final String request, final int limitMs, final String challenge)
            throws IOException {
        try {
            final HttpURLConnection http =
                    (HttpURLConnection)
                            URI.create("http://" + address + request)
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            http.setRequestMethod("POST");
            http.setInstanceFollowRedirects(false);
            http.setConnectTimeout(CONNECT_MS);
            http.setReadTimeout(limitMs);
            http.setRequestProperty(
                    ControlGate.KEY,
                    identity == null ? ControlGate.NO_KEY : identity.publicKey().toString());
            if (challenge != null) {
                http.setRequestProperty(ControlGate.CHALLENGE, challenge);
                http.setRequestProperty(
                        ControlGate.SIGNATURE,
                        HexFormat.of()
                                .formatHex(
                                        identity.sign(
                                                ControlGate.PURPOSE,
                                                ControlGate.signed(challenge, request))));
            }
            http.connect();
            http.getResponseCode();
            return http;
        } catch (final UnknownHostException | IllegalArgumentException e) {
            throw new IOException("no such host is known", e);
        }
    }

    private static String reason(final HttpURLConnection answer) throws IOException {
        try (InputStream in = answer.getErrorStream()) {
            final String reason = in == null ? "" : Fields.read(in).text("error");
            return reason.isEmpty()
                    ? "what answers there is no node (HTTP " + answer.getResponseCode() + ")"
                    : reason;
        }
    }
}
