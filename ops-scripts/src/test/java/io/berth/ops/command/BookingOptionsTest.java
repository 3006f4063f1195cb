package io.berth.ops.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.PolicyInfo;
import io.berth.errors.UserError;
import io.berth.ops.cli.DurationConverter;
import io.berth.schemas.protocol.BookingMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BookingOptionsTest {
    private static final PolicyInfo.Lease LEASE =
            new PolicyInfo.Lease(9_000_000_000L, 2_500_000_000L);

    static <T> T given(final T options, final String... args) {
        new CommandLine(options)
                .registerConverter(Duration.class, new DurationConverter())
                .parseArgs(args);
        return options;
    }

    private static LeaseOptions lease(final String text) {
        return given(new LeaseOptions(), "--lease", text);
    }

    @Test
    void shouldTakeALeaseFromThatOfTheCellToHalfAMinute() {
        assertEquals(Duration.ofMillis(2_500), lease("2500ms").wanted(LEASE));
        assertEquals(Duration.ofSeconds(30), lease("30s").wanted(LEASE));
        assertThrows(UserError.class, () -> lease("2499ms").wanted(LEASE));
        assertThrows(UserError.class, () -> lease("30001ms").wanted(LEASE));
    }

    @Test
    void shouldTakeAModeOrLeaveIt() {
        assertEquals(BookingMode.ON, given(new FunctionSettingsOptions()).bookings(BookingMode.ON));
        assertEquals(
                BookingMode.OFF,
                given(new FunctionSettingsOptions(), "--bookings", "off").bookings(BookingMode.ON));
        assertThrows(
                UserError.class,
                given(new FunctionSettingsOptions(), "--bookings", "null-val")::check);
    }
}
