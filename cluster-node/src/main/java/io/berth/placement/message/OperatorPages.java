package io.berth.placement.message;

import io.berth.migration.LevelRule;
import io.berth.placement.Operators;
import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.OperatorMessages.OperatorMessage;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.FunctionPageEncoder;
import io.berth.schemas.protocol.HeldCallsPageEncoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PageOfInvocationsEncoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.TenantPageEncoder;
import io.berth.schemas.protocol.WorkerPageEncoder;
import io.berth.schemas.protocol.WorkerState;
import java.util.ArrayList;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/** Paginated lists for operators, one page per message. These objects are not reused. */
public final class OperatorPages {
    private OperatorPages() {}

    /** One page of a list of {@code T}, small enough for one message. */
    public abstract static class Page<T> extends OperatorMessage {
        /** NONE, or why there is nothing to list. */
        public RejectReason reason = RejectReason.NONE;

        public List<T> items = new ArrayList<>();

        /** The cursor of the next page, or {@link Operators#NO_MORE}. */
        public long nextCursor = Operators.NO_MORE;

        Page(final int kind) {
            super(kind);
        }
    }

    /** One function with its counts. */
    public record FunctionDescription(
            long functionId,
            PlacementCommands.FunctionSettings settings,
            int version,
            int inFlight,
            int queued,
            int idle,
            int busy,
            int starting,
            int provisionedAllocated,
            int provisionedAvailable,
            long spillOvers,
            int scaleUpTokens) {
        void digest(final StateDigest digest) {
            digest.add(functionId).add(version).add(inFlight);
            digest.add(queued).add(idle).add(busy).add(starting);
            digest.add(settings.tenant())
                    .add(settings.name())
                    .add(settings.kind().value())
                    .add(settings.code());
            digest.add(settings.timeoutNs())
                    .add(settings.keepAliveNs())
                    .add(settings.expectedStartUpNs());
            digest.add(settings.memoryMb())
                    .add(settings.reservedConcurrency())
                    .add(settings.maxQueued());
            digest.add(settings.provisionedConcurrency())
                    .add(settings.scaleUpSize())
                    .add(settings.labels());
            digest.add(provisionedAllocated).add(provisionedAvailable);
            digest.add(spillOvers).add(scaleUpTokens);
        }
    }

    /** A page of functions, each of which is digested as a separate output. */
    public static final class FunctionPage extends Page<FunctionDescription> {

        /** The functions' booking details, or null in an old Raft log. */
        public Preface.OfFunctions preface;

        public FunctionPage() {
            super(22);
        }

        @Override
        public Preface preface() {
            return preface;
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value());
            for (final FunctionDescription function : items) {
                digest.add(FIRST_KIND + 23);
                function.digest(digest);
            }
            digest.add(FIRST_KIND + 24).add(nextCursor);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final FunctionPageEncoder page =
                    new FunctionPageEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .correlationId(correlationId)
                            .nextCursor(nextCursor)
                            .reason(reason);
            final FunctionPageEncoder.FunctionsEncoder to = page.functionsCount(items.size());
            for (final FunctionDescription function : items) {
                final FunctionSettings settings = function.settings();
                to.next()
                        .functionId(function.functionId())
                        .timeoutNs(settings.timeoutNs())
                        .keepAliveNs(settings.keepAliveNs())
                        .expectedStartUpNs(settings.expectedStartUpNs())
                        .memoryMb(Integer.toUnsignedLong(settings.memoryMb()))
                        .reservedConcurrency(settings.reservedConcurrency())
                        .maxQueued(Integer.toUnsignedLong(settings.maxQueued()))
                        .kind(settings.kind())
                        .version(Integer.toUnsignedLong(function.version()))
                        .inFlight(function.inFlight())
                        .queued(function.queued())
                        .idle(function.idle())
                        .busy(function.busy())
                        .starting(function.starting())
                        .spillOvers(function.spillOvers())
                        .provisionedConcurrency(settings.provisionedConcurrency())
                        .provisionedAllocated(function.provisionedAllocated())
                        .provisionedAvailable(function.provisionedAvailable())
                        .scaleUpSize(settings.scaleUpSize())
                        .scaleUpTokens(function.scaleUpTokens())
                        .tenant(settings.tenant())
                        .name(settings.name())
                        .code(settings.code())
                        .labels(settings.labels());
            }
            return page.encodedLength();
        }
    }

    /** One worker with its counts. */
    public record WorkerDescription(
            long workerId,
            long incarnation,
            long registrationEpoch,
            long lastHeardAgeNs,
            int memoryMb,
            int usedMb,
            int sandboxes,
            int busy,
            int zone,
            WorkerState state,
            String name,
            String endpoint,
            String labels,
            int starting,
            int startFailures,
            boolean suspect,
            boolean drained,
            long drainRemainingNs,
            WorkerCpu cpu) {
        void digest(final StateDigest digest) {
            digest.add(workerId).add(incarnation).add(registrationEpoch);
            digest.add(lastHeardAgeNs).add(memoryMb).add(usedMb);
            digest.add(sandboxes).add(busy).add(zone).add(state.value());
            digest.add(name).add(endpoint).add(labels);
            digest.add(starting).add(startFailures).add(suspect);
            digest.add(drained).add(drainRemainingNs);
        }
    }

    /** A page of workers, each digested as a separate output. The reason is always NONE. */
    public static final class WorkerPage extends Page<WorkerDescription> {
        public WorkerPage() {
            super(25);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            for (final WorkerDescription worker : items) {
                digest.add(FIRST_KIND + 26);
                worker.digest(digest);
                if (LevelRule.CPU_LOAD.appliesAt(level)) {
                    worker.cpu().digest(digest);
                }
            }
            digest.add(FIRST_KIND + 27).add(nextCursor);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final WorkerPageEncoder page =
                    new WorkerPageEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .correlationId(correlationId)
                            .nextCursor(nextCursor);
            final WorkerPageEncoder.WorkersEncoder to = page.workersCount(items.size());
            for (final WorkerDescription worker : items) {
                to.next()
                        .workerId(worker.workerId())
                        .incarnation(worker.incarnation())
                        .registrationEpoch(worker.registrationEpoch())
                        .lastHeardAgeNs(worker.lastHeardAgeNs())
                        .memoryMb(Integer.toUnsignedLong(worker.memoryMb()))
                        .usedMb(Integer.toUnsignedLong(worker.usedMb()))
                        .sandboxes(worker.sandboxes())
                        .busy(worker.busy())
                        .zone((short) worker.zone())
                        .state(worker.state())
                        .drainRemainingNs(worker.drainRemainingNs())
                        .starting(worker.starting())
                        .startFailures(worker.startFailures())
                        .suspect(bool(worker.suspect()))
                        .drained(bool(worker.drained()))
                        .cores(worker.cpu().cores())
                        .availableCpu(worker.cpu().available())
                        .idleCpu(worker.cpu().idle())
                        .cpuDemand(worker.cpu().demand())
                        .speed(worker.cpu().speed())
                        .faulty(bool(worker.cpu().isFaulty()))
                        .name(worker.name())
                        .endpoint(worker.endpoint())
                        .labels(worker.labels());
            }
            return page.encodedLength();
        }
    }

    /** A worker's CPU figures in millicores. {@code cores} is 0 if it reports no load. */
    public record WorkerCpu(
            int cores, int available, int idle, int demand, int speed, boolean isFaulty) {
        void digest(final StateDigest digest) {
            digest.add(cores).add(available).add(idle).add(demand).add(speed).add(isFaulty);
        }
    }

    /** One tenant with its counts. */
    public record TenantDescription(
            String name,
            int concurrencyLimit,
            int weight,
            int maxQueued,
            int inFlight,
            int queued,
            long reserved,
            int unreservedInFlight,
            int memoryQuotaMb,
            int codeQuotaMb,
            long usedMemoryMb,
            boolean requiresMicroVms) {

        void digest(final StateDigest digest) {
            digest.add(name).add(concurrencyLimit).add(weight);
            digest.add(maxQueued).add(inFlight).add(queued);
            digest.add(reserved).add(unreservedInFlight);
        }
    }

    /** A page of tenants. */
    public static final class TenantPage extends Page<TenantDescription> {
        public TenantPage() {
            super(30);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value());
            for (final TenantDescription tenant : items) {
                tenant.digest(digest);
                if (LevelRule.FAIR_SHARES.appliesAt(level)) {
                    digest.add(tenant.memoryQuotaMb())
                            .add(tenant.codeQuotaMb())
                            .add(tenant.usedMemoryMb());
                }
                if (LevelRule.MICRO_VMS.appliesAt(level)) {
                    digest.add(tenant.requiresMicroVms() ? 1 : 0);
                }
            }
            digest.add(nextCursor);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final TenantPageEncoder page =
                    new TenantPageEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .correlationId(correlationId)
                            .nextCursor(nextCursor)
                            .reason(reason);
            final TenantPageEncoder.TenantsEncoder to = page.tenantsCount(items.size());
            for (final TenantDescription tenant : items) {
                to.next()
                        .concurrencyLimit(tenant.concurrencyLimit())
                        .weight(tenant.weight())
                        .maxQueued(tenant.maxQueued())
                        .inFlight(tenant.inFlight())
                        .queued(tenant.queued())
                        .reserved(tenant.reserved())
                        .unreservedInFlight(tenant.unreservedInFlight())
                        .memoryQuotaMb(tenant.memoryQuotaMb())
                        .codeQuotaMb(tenant.codeQuotaMb())
                        .usedMemoryMb(tenant.usedMemoryMb())
                        .requiresMicroVms(
                                tenant.requiresMicroVms() ? BooleanType.TRUE : BooleanType.FALSE)
                        .name(tenant.name());
            }
            return page.encodedLength();
        }
    }

    /**
     * Describes an open invocation.
     *
     * @param clientId 0 if the invocation is detached from its client.
     * @param placedNs time since placement, or 0 if not placed.
     * @param position number of invocations ahead in the function's queue.
     * @param cause why the invocation is waiting, or NONE.
     * @param worker the worker's name, or empty if not placed.
     */
    public record InvocationDescription(
            long invocationId,
            long functionId,
            String tenant,
            String function,
            long clientId,
            long token,
            long sandboxId,
            long workerId,
            String worker,
            long ageNs,
            long remainingNs,
            long placedNs,
            int position,
            InvocationState state,
            RejectReason cause,
            int priority,
            boolean cancelling,
            PlacementKind kind) {
        void digest(final StateDigest digest) {
            digest.add(invocationId).add(functionId).add(clientId).add(token);
            digest.add(tenant).add(function).add(worker);
            digest.add(sandboxId).add(workerId).add(ageNs).add(remainingNs);
            digest.add(placedNs).add(position).add(state.value());
            digest.add(cause.value()).add(priority).add(cancelling);
            digest.add(kind.value());
        }
    }

    /** A page of open invocations. */
    public static final class InvocationPage extends Page<InvocationDescription> {

        /** Details of the bookings on this page, or null in an old Raft log. */
        public Preface.OfInvocations preface;

        public InvocationPage() {
            super(31);
        }

        @Override
        public Preface preface() {
            return preface;
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value());
            items.forEach(invocation -> invocation.digest(digest));
            digest.add(nextCursor);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final PageOfInvocationsEncoder page =
                    new PageOfInvocationsEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .correlationId(correlationId)
                            .nextCursor(nextCursor)
                            .reason(reason);
            final PageOfInvocationsEncoder.InvocationsEncoder to =
                    page.invocationsCount(items.size());
            for (final InvocationDescription one : items) {
                to.next()
                        .invocationId(one.invocationId())
                        .functionId(one.functionId())
                        .clientId(one.clientId())
                        .token(one.token())
                        .sandboxId(one.sandboxId())
                        .workerId(one.workerId())
                        .ageNs(one.ageNs())
                        .remainingNs(one.remainingNs())
                        .placedNs(one.placedNs())
                        .position(one.position())
                        .state(one.state())
                        .cause(one.cause())
                        .priority((short) one.priority())
                        .cancelling(bool(one.cancelling()))
                        .kind(one.kind())
                        .tenant(one.tenant())
                        .functionName(one.function())
                        .workerName(one.worker());
            }
            return page.encodedLength();
        }
    }

    /** The number of calls waiting inside one client, as last reported. */
    public record HeldCallsDescription(long clientId, int calls) {}

    /** A page of clients that have calls waiting for bookings. */
    public static final class HeldCallsPage extends Page<HeldCallsDescription> {
        public HeldCallsPage() {
            super(38);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value());
            items.forEach(one -> digest.add(one.clientId()).add(one.calls()));
            digest.add(nextCursor);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final HeldCallsPageEncoder page =
                    new HeldCallsPageEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .correlationId(correlationId)
                            .nextCursor(nextCursor)
                            .reason(reason);
            final HeldCallsPageEncoder.ClientsEncoder to = page.clientsCount(items.size());
            items.forEach(one -> to.next().clientId(one.clientId()).calls(one.calls()));
            return page.encodedLength();
        }
    }
}
