package io.berth.tls;

import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/** What a certificate's holder is. The role is the subject, which only the issuer chooses. */
public enum ServerRole {
    /** A node or an event store member. */
    NODE,
    WORKER,
    FRONT_END;

    public X500Principal subject() {
        return new X500Principal("OU=" + this + ",O=Berth");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
