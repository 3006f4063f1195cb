package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the package's unchanged units on a {@link DebianGuest}. */
@Tag("long")
@Tag("release")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class SystemdTest {
    private static final String PREVIOUS_RELEASE = "30cda93b8";
    private static final String ALL = "events front-end node tmp worker";

    /** The megabytes that fit into a default /tmp. */
    private static final String DEFAULT_TMP = "^51[2-9]$";

    @TempDir private Path directory;

    @BeforeAll
    static void assumeEmulator() {
        DebianGuest.assumeHostCan();
    }

    @Test
    void shouldUpgradeEnforceLimitsAndReturnAfterAReboot() throws Exception {
        try (DebianGuest guest =
                new DebianGuest(
                        "upgrade",
                        directory,
                        Map.of(
                                "old",
                                DebianGuest.packageOf(PREVIOUS_RELEASE),
                                "new",
                                Installation.DEB),
                        "archive_classes new; archive_classes old; install_package old; set_up_by_hand")) {
            assertEquals("cgroup2fs", guest.run("stat -f -c %T /sys/fs/cgroup"));
            guest.run("await_ready; create probe");

            assertUpgrades(guest);
            assertLimitsTmp(guest);
            assertLimitsMemory(guest);
            assertUsesASpare(guest);
            assertStopsAfterItsCalls(guest);
            assertStartsOnlyEnabledServices(guest);

            guest.reboot();
            assertEquals(ALL, guest.run("await_ready; running"));
            assertFinds(guest.run("call probe space"), DEFAULT_TMP);
            guest.run("call probe hold 7 -H X-Amz-Invocation-Type:Event; await_held 7");
        }
    }

    @Test
    void shouldSetUpASingleServerWhoseSecretsSurviveAReboot() throws Exception {
        try (DebianGuest guest =
                new DebianGuest(
                        "init",
                        directory,
                        Map.of("new", Installation.DEB),
                        "archive_classes new; install_package new; lengthen_timeouts")) {
            final String printed = guest.run("berth init --public --wait 30m");
            assertFinds(printed, "The cluster is ready");
            assertLacks(printed, "sandbox /tmp");
            guest.run("berth access-keys create >access");
            guest.run("printf swordfish | berth secrets set password");
            guest.run(
                    "berth functions create probe --code /test/probe.py --secret PASSWORD=password");
            assertEquals("\"swordfish\"", guest.run("call probe variable PASSWORD"));
            // The units protect the file system, and a rotation needs their exceptions.
            assertLacks(guest.run("berth cluster rotate-ca --wait 5m"), "warning");
            assertLacks(guest.run("berth cluster rotate-master-key --wait 5m"), "warning");

            guest.reboot();

            assertEquals(ALL, guest.run("await_ready; running"));
            assertEquals("active", guest.run("systemctl is-active berth.target"));
            assertEquals("308", guest.run("curl -s -w %{http_code} http://10.0.2.15/"));
            assertEquals("\"swordfish\"", guest.run("call probe variable PASSWORD"));
            assertFinds(guest.run("call probe space"), DEFAULT_TMP);
        }
    }

    private static void assertUpgrades(final DebianGuest guest) throws IOException {
        final String processes = guest.run("property MainPID");
        guest.run("install_package new");
        assertEquals(processes, guest.run("property MainPID"));
        guest.run("echo berth.links=off >>/etc/berth/node.properties");

        assertEquals(ALL, guest.run("systemctl restart berth.target; await_ready; running"));
        assertEquals("", guest.run("ps -o pid= " + processes + " || true"));
        assertFinds(
                guest.run("cat /proc/$(systemctl show --value -p MainPID berth-worker)/status"),
                "Uid:\\s+[1-9]",
                "CapPrm:\\s+0{16}");
    }

    private static void assertLimitsTmp(final DebianGuest guest) throws IOException {
        assertFinds(guest.run("call probe fill"), DEFAULT_TMP);
        assertEquals("95", guest.run("call probe allocate 95"));
        guest.run("create large 1024");
        assertFinds(guest.run("call large space"), "^102[4-9]$");
    }

    private static void assertLimitsMemory(final DebianGuest guest) throws IOException {
        assertEquals("0", guest.run("call probe child 50"));
        assertEquals("-9", guest.run("call probe child 200"));
        assertEquals("0", guest.run("call probe space"), "the sandbox with the full /tmp survives");
        assertFinds(guest.run("call large allocate 200"), "Runtime.OutOfMemory");
        assertEquals("95", guest.run("call large allocate 95"));
    }

    /** The second sandbox of a function is the one whose spare must move between cgroups. */
    private static void assertUsesASpare(final DebianGuest guest) throws IOException {
        final String starts = "has_metric 'process_starts_total.*yes' | sed 's/.* //'";
        guest.run("await has_metric 'spares(\\{.*)? [34]'");
        final double before = Double.parseDouble(guest.run(starts));

        guest.run("call probe hold 100 >/dev/null 2>&1 & await_held 100");
        assertFinds(guest.run("call probe space"), DEFAULT_TMP);

        assertEquals(before + 1, Double.parseDouble(guest.run(starts)));
        assertEquals("-9", guest.run("call probe child 200"));
        assertFinds(guest.run("call probe allocate 200"), "Runtime.OutOfMemory");
        guest.run("kill $(pgrep -xf 'sleep 100')");
    }

    /** The call outlasts a worker's own drain, so it only finishes if the front end stops first. */
    private static void assertStopsAfterItsCalls(final DebianGuest guest) throws IOException {
        assertEquals(
                "",
                guest.run(
                        "call probe hold 20 >held 2>&1 & await_held 20; systemctl stop berth.target; running"));
        assertEquals("0", guest.run("cat held"));
        assertEquals("success success success success", guest.run("property Result"));
        assertEquals("socket", guest.run("losetup --all; ls -A /var/lib/berth-tmp"));
    }

    private static void assertStartsOnlyEnabledServices(final DebianGuest guest)
            throws IOException {
        guest.run("systemctl disable berth-events; systemctl start berth.target");
        assertEquals("front-end node tmp worker", guest.run("await has_no_jobs; running"));
        guest.run("systemctl enable berth-events");
    }
}
