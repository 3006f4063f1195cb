package io.berth.simulation;

import static io.berth.simulation.PlantedViolation.assertFound;
import static io.berth.simulation.PlantedViolation.assertFoundByTwin;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plants violations of what operators are promised: each check is shown to fail. */
@Tag("long")
class OperatorPromisesTest {
    @Test
    void shouldFindAnUnreservedPoolThatIsOverdrawn() {
        assertFound(ContractTampering::reservingOnlyOne, "unreserved limit of tenant", 42);
    }

    @Test
    void shouldFindAFunctionThatIsNotSwitchedOff() {
        assertFoundByTwin(ContractTampering::switchingNothingOff, "its function is disabled", 32);
    }

    @Test
    void shouldFindStartsAboveTheRate() {
        assertFoundByTwin(
                ContractTampering::startingWithoutRate, "start exceeds the scale-up rate");
    }

    @Test
    void shouldFindStartsAheadAboveTheirRate() {
        assertFoundByTwin(
                ContractTampering::startingAheadWithoutRate,
                "start exceeds the provisioning rate",
                8);
    }

    @Test
    void shouldFindTooManyStartsOnAWorker() {
        assertFoundByTwin(ContractTampering::startingAllAtOnce, "starts where it does not fit");
    }

    @Test
    void shouldFindAStartOnAWorkerWithoutTheLabels() {
        assertFoundByTwin(ContractTampering::labellingEveryWorker, "without the required labels");
    }

    @Test
    void shouldFindAPlacementOnADrainingWorker() {
        assertFound(ContractTampering::drainingNoWorker, "placed on a worker that drains");
    }

    @Test
    void shouldFindADrainThatIsNotCarriedOut() {
        assertFoundByTwin(ContractTampering::drainingNoWorker, "the worker is DRAINING", 10);
    }

    @Test
    void shouldFindAPlacementInAnEvacuatedZone() {
        assertFound(ContractTampering::evacuatingNoZone, "on a worker that drains", 15);
    }

    @Test
    void shouldFindASandboxThatOutlivesTheDeadlineOfADrain() {
        assertFoundByTwin(ContractTampering::drainingForEver, "model: missing .*stop ");
    }

    @Test
    void shouldFindAProvisionedSandboxThatIsStopped() {
        assertFound(ContractTampering::provisioningNothing, "stopped although", 8);
    }

    @Test
    void shouldFindThatNothingIsStartedAhead() {
        assertFound(
                ContractTampering::provisioningNothing, "the provisioned sandboxes to start", 5);
    }

    @Test
    void shouldFindAPolicyThatIsNotInForce() {
        assertFoundByTwin(ContractTampering::forgettingThePolicy, "");
    }

    @Test
    void shouldFindAWaiterThatIsServedBeforeItsTurn() {
        assertFoundByTwin(ContractTampering::servingTheLastClassFirst, "not the head of its queue");
    }

    @Test
    void shouldFindACancelThatIsNotCarriedOut() {
        assertFoundByTwin(
                ContractTampering::cancellingNothing, "told UNKNOWN_INVOCATION in place of NONE");
    }

    @Test
    void shouldFindARejectionWithAWrongCount() {
        assertFoundByTwin(
                ContractTampering::miscountingWhatIsInUse, "a request is answered wrongly");
    }

    @Test
    void shouldFindARejectionForTheLimitOfAnother() {
        assertFoundByTwin(ContractTampering::namingAnotherOwner, "a request is answered wrongly");
    }

    @Test
    void shouldFindARejectionWithoutARetryAfter() {
        assertFoundByTwin(ContractTampering::tellingNoTime, "retry after");
    }

    @Test
    void shouldFindAQueueWithoutItsBound() {
        assertFoundByTwin(ContractTampering::queueingWithoutBound, "queue is over-full");
    }

    @Test
    void shouldFindATenantThatIsServedBeforeAllOthers() {
        assertFound(ContractTampering::servingOneTenantFirst, "unfair", 6);
    }
}
