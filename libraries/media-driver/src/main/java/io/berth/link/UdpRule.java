package io.berth.link;

import io.berth.config.AddressList;
import io.berth.tls.LinkSettings;
import java.net.InetAddress;

/**
 * Decides with which addresses a process may still use UDP. A client or worker also obeys what the
 * nodes have announced, so that operators keep the exceptions in one place. Thread-safe.
 */
public final class UdpRule {
    private final LinkSettings own;
    private volatile LinkSettings announced = LinkSettings.OFF;

    public UdpRule(final LinkSettings own) {
        this.own = own;
    }

    void onAnnounced(final boolean isRequired, final AddressList except) {
        announced =
                new LinkSettings(
                        (isRequired ? LinkSettings.REQUIRED : LinkSettings.OPTIONAL).mode(),
                        except);
    }

    public boolean isRequired() {
        return own.isRequired() || announced.isRequired();
    }

    /** Returns whether the cluster's workers are likely to accept links. */
    public boolean expectsLinks() {
        return own.isRequired() || announced.isOn();
    }

    public boolean allows(final InetAddress peer) {
        return !isRequired() || own.except().contains(peer) || announced.except().contains(peer);
    }
}
