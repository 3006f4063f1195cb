package io.berth.placement;

import static io.berth.schemas.protocol.RejectReason.ALREADY_EXISTS;
import static io.berth.schemas.protocol.RejectReason.INVALID_ARGUMENT;
import static io.berth.schemas.protocol.RejectReason.NONE;
import static io.berth.schemas.protocol.RejectReason.UNSUPPORTED_VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.berth.placement.message.DocumentMessages.DescribeTenantDocument;
import io.berth.placement.message.DocumentMessages.SetTenantDocument;
import io.berth.placement.message.DocumentMessages.TenantDocument;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenantDocumentsTest {
    private static final String FIRST =
            "f0123456789abcde" + "0".repeat(16) + "8".repeat(16) + "000000000000000a";
    private static final String SECOND = "0".repeat(63) + "2";

    private Cell cell = Cell.started();

    private RejectReason set(final String tenant, final String expected, final String document) {
        return new Publisher(cell)
                .say(new SetTenantDocument(Cell.ADMIN, 1, tenant, expected, document));
    }

    private String read(final String tenant) {
        cell.machine.receive(cell.nowNs, new DescribeTenantDocument(Cell.ADMIN, 1, tenant));
        return Messages.message(TenantDocument.class, cell.out.last("tenantDocument").args())
                .document;
    }

    @Test
    void shouldLetOneOfTwoRivalsWinAndAcceptItsResend() {
        assertEquals(
                List.of(NONE, ALREADY_EXISTS, NONE),
                List.of(set("shop", "", FIRST), set("shop", "", SECOND), set("shop", "", FIRST)));
        assertEquals(List.of(FIRST, ""), List.of(read("shop"), read("other")));

        assertEquals(NONE, set("shop", FIRST, SECOND));
        assertEquals(ALREADY_EXISTS, set("shop", "", FIRST));
        assertEquals(SECOND, read("shop"));

        assertEquals(NONE, set("shop", SECOND, ""));
        assertEquals("", read("shop"));
    }

    @Test
    void shouldCreateNoTenantForARejectedChange() {
        final int tenants = cell.machine.state().tenants.size();

        assertEquals(ALREADY_EXISTS, set("shop", FIRST, SECOND));
        assertEquals(INVALID_ARGUMENT, set("", "", FIRST));
        for (final String wrong : List.of("abc", "F".repeat(64), "0".repeat(64), FIRST + "0")) {
            assertEquals(INVALID_ARGUMENT, set("shop", "", wrong));
        }
        assertEquals(tenants, cell.machine.state().tenants.size());
    }

    @Test
    void shouldKeepTheDocumentInDigestsAndSnapshots() {
        set("shop", "", SECOND);
        final long before = cell.machine.structuralDigest();
        set("shop", SECOND, FIRST);
        final long after = cell.machine.structuralDigest();

        cell.machine = Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput());

        assertNotEquals(before, after);
        assertEquals(after, cell.machine.structuralDigest());
        assertEquals(FIRST, read("shop"));
    }

    @Test
    void shouldChangeNothingBelowFeatureLevelThree() {
        cell = Cell.startedAtLevel(2);
        final long before = cell.machine.structuralDigest();

        assertEquals(UNSUPPORTED_VERSION, set("shop", "", FIRST));
        assertEquals(
                UNSUPPORTED_VERSION,
                new Publisher(cell).say(new DescribeTenantDocument(Cell.ADMIN, 2, "shop")));
        assertEquals(before, cell.machine.structuralDigest());
    }
}
