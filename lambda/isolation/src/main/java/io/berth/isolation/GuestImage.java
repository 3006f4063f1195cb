package io.berth.isolation;

import java.nio.file.Path;

/**
 * Says that a guest's {@link GuestSpec#code} is its whole root file system. That directory is
 * untrusted, but has real directories at /proc, /sys, /dev, /tmp, /etc and {@link #OWN}, and
 * regular files at /etc/hosts, /etc/resolv.conf, /etc/passwd and /etc/group. It has no
 * /etc/busybox.conf.
 *
 * @param workingDirectory an absolute path as the guest sees it.
 */
public record GuestImage(String workingDirectory) {
    /** The directory in which the launcher shows its own files. */
    public static final String OWN = "/.berth";

    /**
     * Returns whether the host has the programs that such a launcher needs for images. It runs
     * none.
     */
    public static boolean canRunWith(final LauncherKind kind) {
        return kind != LauncherKind.PLAIN
                && BusyBox.find().isPresent()
                && Programs.find("bwrap").or(() -> Programs.find("runc")).isPresent();
    }

    /** Returns where a guest with an image sees a path of {@link GuestSpec#readOnly}. */
    public static String pathOf(final Path onHost) {
        return OWN + "/host" + onHost.toAbsolutePath().normalize();
    }
}
