package io.berth.control;

import io.berth.concurrent.BackgroundThread;
import io.berth.tls.TlsMismatch;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Which nodes or event store members have a certificate from a cluster's CA. Those that do not
 * respond are in no list.
 *
 * @param own the addresses of those that have one.
 * @param foreign the addresses of those whose certificate is from another CA.
 * @param plain the addresses of those that offer no TLS.
 */
public record AuthoritySurvey(List<String> own, List<String> foreign, List<String> plain) {
    private static final int RESPONSE_MS = 10_000;
    private static final Executor THREADS =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-authority-survey"));

    private enum Finding {
        OWN,
        FOREIGN,
        PLAIN,
        UNKNOWN
    }

    /**
     * Asks all control ports at the same time, and sends them no key.
     *
     * @param fingerprint the {@link io.berth.tls.ClusterTls#fingerprint} of the CA.
     */
    public static CompletableFuture<AuthoritySurvey> of(
            final List<String> addresses, final byte[] fingerprint) {
        final List<CompletableFuture<Finding>> findings =
                addresses.stream()
                        .map(
                                one ->
                                        CompletableFuture.supplyAsync(
                                                () -> ask(one, fingerprint), THREADS))
                        .toList();
        return CompletableFuture.allOf(findings.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        all ->
                                new AuthoritySurvey(
                                        having(Finding.OWN, addresses, findings),
                                        having(Finding.FOREIGN, addresses, findings),
                                        having(Finding.PLAIN, addresses, findings)));
    }

    private static List<String> having(
            final Finding wanted,
            final List<String> addresses,
            final List<CompletableFuture<Finding>> findings) {
        return addresses.stream()
                .filter(address -> findings.get(addresses.indexOf(address)).join() == wanted)
                .toList();
    }

    private static Finding ask(final String address, final byte[] fingerprint) {
        try {
            ControlChannel.pinned(address, fingerprint)
                    .open(NodeListWatch.PATH, null, RESPONSE_MS)
                    .close();
            return Finding.OWN;
        } catch (final ControlException refusedAfterHandshake) {
            return Finding.OWN;
        } catch (final TlsMismatch mismatch) {
            return mismatch.isOfAnotherAuthority()
                    ? Finding.FOREIGN
                    : mismatch.isServerPlain() ? Finding.PLAIN : Finding.UNKNOWN;
        } catch (final IOException silent) {
            return Finding.UNKNOWN;
        }
    }
}
