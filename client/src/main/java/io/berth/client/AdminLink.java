package io.berth.client;

import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.ClusterLink;
import io.berth.client.transport.ClusterLinkContext;
import io.berth.client.transport.ClusterLinkHandler;
import io.berth.client.transport.Login;
import io.berth.config.IngressEndpoints;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.OnBehalfOfEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.tls.ClusterTls;
import io.berth.transport.WaitingIdleStrategy;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/** Sends one admin request at a time, and resends it until it is answered or times out. */
final class AdminLink implements AdminChannel {
    private static final long RESEND_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long LONGEST_RESEND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long STARTING_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SETTLED_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int LONGEST_ACCESS_KEY = 128;
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private final SystemNanoClock clock = SystemNanoClock.INSTANCE;
    private final String ingress;
    private final ClientDriver driver;
    private final IdleStrategy idle;
    private final ClusterLink link;
    private final AdminAnswers answers;
    private int copiesSent;
    private long lastPollNs = clock.nanoTime();

    private long correlationId = new SecureRandom().nextLong() >>> 1;
    private int wanted;
    private Object answer;
    private boolean resend;
    private String refusal;
    private final ExpandableArrayBuffer preface = new ExpandableArrayBuffer();
    private String accessKey = "";

    AdminLink(
            final ClusterHandle cluster,
            final String aeronDirectoryName,
            final AdminAnswers answers) {
        this.answers = answers;
        ingress = cluster.ingress();
        driver = ClientDriver.launch(aeronDirectoryName, cluster.ingress(), true, error -> {});
        idle = driver.newPeersStrategy(this::longestWaitNs);
        try {
            link =
                    new ClusterLink(
                            new ClusterLinkContext()
                                    .aeron(driver.aeron())
                                    .links(driver.links())
                                    .ingressEndpoints(cluster.ingress())
                                    .credentialsSupplier(Login.ofOperator(cluster::identity)),
                            new Handler());
        } catch (final RuntimeException ex) {
            driver.close();
            throw ex;
        }
    }

    @Override
    public int copiesSent() {
        return copiesSent;
    }

    @Override
    public Object ask(
            final String what,
            final MutableDirectBuffer question,
            final int length,
            final long timeoutNs,
            final int templateId) {
        correlationId++;
        question.putLong(
                MessageHeaderEncoder.ENCODED_LENGTH, correlationId, ByteOrder.LITTLE_ENDIAN);
        wanted = templateId;
        answer = null;
        copiesSent = 0;
        refusal = null;
        resend = true;
        final long startNs = clock.nanoTime();
        if (startNs - lastPollNs > SILENCE_NS) {
            // The session was not kept alive, so it may have expired.
            link.reconnect(startNs);
        }
        long sendAtNs = startNs;
        long delayNs = RESEND_NS;
        long sinceNs = startNs;
        idle.reset();
        while (answer == null) {
            final long nowNs = clock.nanoTime();
            if (nowNs - startNs > timeoutNs) {
                throw new AdminException(overdue(what, timeoutNs));
            }
            lastPollNs = nowNs;
            int work = link.poll(nowNs);
            if (AdminAnswers.isTooEarly(answer) && nowNs - startNs < timeoutNs - RESEND_NS) {
                // A new cluster's leader is about to initialise it.
                answer = null;
                copiesSent = 0;
                sendAtNs = nowNs + STARTING_NS;
            }
            if (answer == null && link.isConnected()) {
                if ((resend || nowNs - sendAtNs >= 0)
                        && offerAccessKey()
                        && link.offer(question, 0, length)) {
                    resend = false;
                    copiesSent++;
                    sendAtNs = nowNs + delayNs;
                    delayNs = Math.min(2 * delayNs, LONGEST_RESEND_NS);
                    work++;
                }
                if (nowNs - sinceNs > SILENCE_NS) {
                    sinceNs = nowNs;
                    link.reconnect(nowNs);
                }
            } else {
                sinceNs = nowNs;
            }
            if (refusal != null) {
                throw new AdminException(refusal);
            }
            if (driver.aeron().isClosed()) {
                throw new AdminException(what + ": the media driver is gone");
            }
            idle.idle(work);
        }
        if (answer instanceof AdminReply reply && reply.reason() == RejectReason.NOT_ALLOWED) {
            throw new AdminException(
                    "the role or tenants of this key do not allow it: pass another key with"
                            + " --key or BERTH_KEY, or have an operator change them with 'berth keys add'",
                    true);
        }
        return answer;
    }

    @Override
    public void keepAlive() {
        final long nowNs = clock.nanoTime();
        // After a longer pause the session may be gone, and the next request opens another.
        if (nowNs - lastPollNs <= SILENCE_NS && link.isConnected()) {
            lastPollNs = nowNs;
            link.poll(nowNs);
            driver.wakeDriver();
        }
    }

    @Override
    public void onBehalfOf(final String accessKeyId) {
        accessKey = accessKeyId.substring(0, Math.min(accessKeyId.length(), LONGEST_ACCESS_KEY));
    }

    /** Sends the access key before every attempt, because a retry may use a new session. */
    private boolean offerAccessKey() {
        if (accessKey.isEmpty() || wanted != AdminResultDecoder.TEMPLATE_ID) {
            return true;
        }
        final OnBehalfOfEncoder message =
                new OnBehalfOfEncoder()
                        .wrapAndApplyHeader(preface, 0, new MessageHeaderEncoder())
                        .correlationId(correlationId)
                        .accessKey(accessKey);
        return link.offer(preface, 0, message.limit());
    }

    private long longestWaitNs() {
        if (link.isSettled()) {
            return SETTLED_WAIT_NS;
        }
        driver.wakeDriver();
        return WaitingIdleStrategy.SHORT_NS;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(link, driver);
    }

    private String overdue(final String what, final long timeoutNs) {
        return what
                + ": no response within "
                + TimeUnit.NANOSECONDS.toMillis(timeoutNs)
                + " ms, "
                + cause();
    }

    private String cause() {
        if (link.isConnected()) {
            return "although connected";
        }
        if (link.sessionsTaken()) {
            return "all sessions of the cluster are taken, including those for operators: close"
                    + " idle clients, or raise berth.sessions.max on the nodes";
        }
        return "no leader reached"
                + (link.lastFailure().isEmpty()
                        ? ""
                        : " (" + oneLine(link.lastFailure()).replace("ERROR - ", "") + ")")
                + ": check that a majority of the nodes is running"
                + ClusterTls.adviceOnSilence(IngressEndpoints.addresses(ingress));
    }

    private static String oneLine(final String text) {
        return text.replace('\n', ' ').replace('\r', ' ');
    }

    private final class Handler implements ClusterLinkHandler {
        @Override
        public void onConnected(
                final long nowNs, final long clusterSessionId, final long leadershipTermId) {
            answers.onConnected();
            resend = true;
        }

        @Override
        public void onRefused(final long nowNs, final String advice) {
            refusal = advice;
        }

        @Override
        public void onDisconnected(final long nowNs) {
            resend = true;
        }

        @Override
        public void onNewLeader(final long nowNs, final long leadershipTermId) {
            resend = true;
        }

        @Override
        public void onMessage(
                final long nowNs,
                final int templateId,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            if (answer == null && answers.isCurrent(buffer, offset, length)) {
                answer = answers.read(wanted, templateId, buffer, offset, correlationId);
            }
        }
    }
}
