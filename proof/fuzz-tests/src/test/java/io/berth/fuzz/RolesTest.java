package io.berth.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.protocol.BorrowEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.Arrays;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Every message of the schema from every role: a new one passes for operators alone. */
class RolesTest {
    private static final String OF_ANY_TENANT =
            "PeerVersion ClientHello ClientResync ClientGoodbye Invoke Cancel Release HeldCalls"
                    + " ListFunctions ListTenants ListInvocations ListHeldCalls QueryStatus"
                    + " DescribePolicy DescribeInvocation Explain Demand OwnWorker InvokeWith ListHomes QueryWorker";
    private static final String OF_CALLERS =
            OF_ANY_TENANT
                    + " ResolveFunction DescribeFunction ResolveRoute ListVersions DescribeTenantDocument";
    private static final String OF_ANY_WORKER =
            "PeerVersion WorkerKeys WorkerPulse WorkerEvents WorkerResync WorkerReport"
                    + " WorkerGoodbye BookingUse StartProblem OfferServer";

    /** The examples are about tenant t and worker w, and about ids that nothing has. */
    private static void assertPass(final String names, final int session, final String holds) {
        final BiPredicate<Integer, byte[]> access =
                AccessTarget.before(AccessTarget.keys(holds, holds));
        assertEquals(
                Arrays.stream(names.split(" ")).sorted().collect(Collectors.joining(" ")),
                MessageCatalog.PROTOCOL.all().stream()
                        .filter(type -> access.test(session, type.example()))
                        .map(MessageType::name)
                        .sorted()
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void shouldLetACallerCallItsTenants() {
        assertPass(OF_CALLERS, AccessTarget.CALLER, "t");
        assertPass(OF_ANY_TENANT, AccessTarget.CALLER, "other");
    }

    @Test
    void shouldLetAnOwnerAlsoChangeTheirFunctions() {
        assertPass(
                OF_CALLERS
                        + " CreateFunction DeleteFunction SetBookings SetPerSandbox CancelInvocation"
                        + " ChangeFunction DeployFunction SetTenantDocument Handover DescribeCellEpoch",
                AccessTarget.OWNER,
                "t");
        assertPass(
                OF_ANY_TENANT + " CancelInvocation DescribeCellEpoch", AccessTarget.OWNER, "other");
    }

    @Test
    void shouldLetOnlyAFrontEndOfTheTenantOrAnOperatorBorrow() {
        assertTrue(mayBorrow(AccessTarget.OWNER, "t", "caller", "front-end"));
        assertTrue(mayBorrow(AccessTarget.OWNER, "t", "caller", "front-end-2"));
        assertTrue(mayBorrow(AccessTarget.OPERATOR, "other", "caller", "owner"));
        assertFalse(mayBorrow(AccessTarget.OWNER, "other", "caller", "front-end"));
        assertFalse(mayBorrow(AccessTarget.OWNER, "t", "caller", "front-ender"));
        assertFalse(mayBorrow(AccessTarget.CALLER, "t", "front-end", "owner"));
    }

    private static boolean mayBorrow(
            final int session, final String holds, final String caller, final String owner) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final BorrowEncoder borrow =
                new BorrowEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        borrow.loansCount(1).next();
        borrow.tenant("t").name("f").team("").model("");
        return AccessTarget.before(AccessTarget.keys(holds, "w", caller, owner))
                .test(session, Arrays.copyOf(buffer.byteArray(), borrow.limit()));
    }

    @Test
    void shouldLetAWorkerWorkUnderItsName() {
        assertPass(OF_ANY_WORKER + " WorkerHello", AccessTarget.WORKER, "w");
        assertPass(OF_ANY_WORKER, AccessTarget.WORKER, "other");
    }

    @Test
    void shouldLetNothingPassWithAWithdrawnKeyOrWithoutOne() {
        assertPass("", AccessTarget.WITHDRAWN, "t");
        assertPass("", AccessTarget.OPERATOR + 1, "t");
    }
}
