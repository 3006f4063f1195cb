package io.berth.bench.peers.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Compare.CompareResult;
import io.etcd.jetcd.api.Compare.CompareTarget;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;

/**
 * Places calls on one function's warm sandboxes, with the state kept in etcd. Thread-safe.
 *
 * <p>The balancer caches each key with its revision, and grants the most recently used sandbox in
 * one compare-and-swap transaction. If another balancer was faster, the transaction returns the
 * newer value and another sandbox is tried. A grant's token is the compared revision, so it
 * increases with each grant of a sandbox. Limits, queues and leases, which Berth handles in the
 * same log entry, are omitted: they would need more keys in the transaction.
 */
final class EtcdPlacement {
    /** A sandbox as this balancer last saw it. */
    static final class Sandbox {
        private final int number;
        private final ByteString key;
        private SandboxValue value;
        private long revision;

        private Sandbox(final int number) {
            this.number = number;
            key = SandboxValue.key(number);
        }

        int number() {
            return number;
        }

        /** Returns the token of the current grant. */
        long token() {
            return value.token();
        }
    }

    /** Receives the outcome of a transaction, on a gRPC thread. */
    interface Outcome {
        /** Called when the sandbox has been granted or freed. */
        void onDone(Sandbox sandbox);

        /** Called when this balancer knows of no idle sandbox. */
        void onNoneIdle();

        void onFailed(Throwable failure);
    }

    private final Channel[] channels;
    private final Sandbox[] sandboxes;
    private final ArrayDeque<Sandbox> idle = new ArrayDeque<>();
    private int turn;
    private long conflicts;

    /** Manages {@code count} sandboxes, using the channels to the leader round-robin. */
    EtcdPlacement(final Channel[] channels, final int count) {
        this.channels = channels.clone();
        sandboxes = new Sandbox[count];
        for (int i = 0; i < count; i++) {
            sandboxes[i] = new Sandbox(i);
        }
    }

    /** Creates the missing sandbox keys as idle, and reads those that already exist. */
    void load() {
        for (final Sandbox sandbox : sandboxes) {
            final SandboxValue fresh =
                    new SandboxValue(0, 0, sandbox.number % 8 + 1, "127.0.0.1:40001");
            final TxnResponse response =
                    ClientCalls.blockingUnaryCall(
                            channels[0],
                            KVGrpc.getTxnMethod(),
                            CallOptions.DEFAULT,
                            put(sandbox, 0, fresh.encode()));
            if (response.getSucceeded()) {
                sandbox.value = fresh;
                sandbox.revision = response.getHeader().getRevision();
            } else {
                refresh(sandbox, response);
            }
            if (sandbox.value.isIdle()) {
                idle.push(sandbox);
            }
        }
    }

    /** Returns the number of grants that lost a race against another balancer. */
    synchronized long conflicts() {
        return conflicts;
    }

    /** Grants an idle sandbox to an invocation. */
    void grant(final long invocationId, final Outcome outcome) {
        final Sandbox sandbox;
        synchronized (this) {
            sandbox = idle.poll();
        }
        if (sandbox == null) {
            outcome.onNoneIdle();
            return;
        }
        final SandboxValue wanted = sandbox.value.granted(invocationId, sandbox.revision);
        send(
                sandbox,
                wanted,
                outcome,
                () -> {
                    // Another balancer has changed this sandbox since it was read.
                    synchronized (this) {
                        conflicts++;
                        if (sandbox.value.isIdle()) {
                            idle.addLast(sandbox);
                        }
                    }
                    grant(invocationId, outcome);
                });
    }

    /** Frees a sandbox after its invocation. Only the holder of the grant may do this. */
    void complete(final Sandbox sandbox, final Outcome outcome) {
        send(
                sandbox,
                sandbox.value.freed(),
                new Outcome() {
                    @Override
                    public void onDone(final Sandbox freed) {
                        synchronized (EtcdPlacement.this) {
                            idle.push(freed);
                        }
                        outcome.onDone(freed);
                    }

                    @Override
                    public void onNoneIdle() {
                        outcome.onNoneIdle();
                    }

                    @Override
                    public void onFailed(final Throwable failure) {
                        outcome.onFailed(failure);
                    }
                },
                () ->
                        outcome.onFailed(
                                new IllegalStateException(
                                        "sandbox "
                                                + sandbox.number
                                                + " was changed by another balancer")));
    }

    private void send(
            final Sandbox sandbox,
            final SandboxValue wanted,
            final Outcome outcome,
            final Runnable onConflict) {
        ClientCalls.asyncUnaryCall(
                nextChannel().newCall(KVGrpc.getTxnMethod(), CallOptions.DEFAULT),
                put(sandbox, sandbox.revision, wanted.encode()),
                new StreamObserver<TxnResponse>() {
                    private TxnResponse response;

                    @Override
                    public void onNext(final TxnResponse message) {
                        response = message;
                    }

                    @Override
                    public void onError(final Throwable failure) {
                        outcome.onFailed(failure);
                    }

                    @Override
                    public void onCompleted() {
                        if (response.getSucceeded()) {
                            sandbox.value = wanted;
                            sandbox.revision = response.getHeader().getRevision();
                            outcome.onDone(sandbox);
                        } else {
                            refresh(sandbox, response);
                            onConflict.run();
                        }
                    }
                });
    }

    private synchronized Channel nextChannel() {
        turn++;
        return channels[turn % channels.length];
    }

    private static void refresh(final Sandbox sandbox, final TxnResponse response) {
        final var found = response.getResponses(0).getResponseRange().getKvs(0);
        sandbox.value = SandboxValue.decode(found.getValue());
        sandbox.revision = found.getModRevision();
    }

    /**
     * Builds a transaction that writes the key if it is still at the revision, or else reads it.
     */
    private static TxnRequest put(
            final Sandbox sandbox, final long revision, final ByteString value) {
        return TxnRequest.newBuilder()
                .addCompare(
                        Compare.newBuilder()
                                .setResult(CompareResult.EQUAL)
                                .setTarget(CompareTarget.MOD)
                                .setKey(sandbox.key)
                                .setModRevision(revision))
                .addSuccess(
                        RequestOp.newBuilder()
                                .setRequestPut(
                                        PutRequest.newBuilder()
                                                .setKey(sandbox.key)
                                                .setValue(value)))
                .addFailure(
                        RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setKey(sandbox.key)))
                .build();
    }
}
