package io.berth.fuzz;

import io.berth.cluster.AccessView;
import io.berth.cluster.NodeUnderTest;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.KeyOrder;
import io.berth.wire.PublicKey;
import io.berth.wire.SessionCredentials;
import io.berth.wire.StructureCheck;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import org.agrona.ExpandableArrayBuffer;

/** Any bytes as a login, as a file with a key pair, and as a message of each role. */
public final class AccessTarget {
    static final int CALLER = 0;
    static final int OWNER = 1;
    static final int WORKER = 2;
    static final int WITHDRAWN = 3;
    static final int OPERATOR = 4;

    private static final Path FILE = ScratchFile.write("");
    private static final Identity NODE = Identity.generate();

    private AccessTarget() {}

    /** Loads what the first input would have to wait for. */
    public static void fuzzerInitialize() {
        fuzzerTestOneInput(new byte[0]);
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        SessionCredentials.keyOf(input);
        SessionCredentials.refusalOf(input);
        Findings.check(
                SessionCredentials.verify(NODE.publicKey(), new byte[0], input) == null,
                "a made-up response is a proof");
        ScratchFile.rewrite(FILE, input);
        try {
            Identity.load(FILE);
        } catch (final IllegalArgumentException refused) {
            Findings.checkOneLine(refused);
        }
        final AccessView view = keys("t", "w");
        final AccessList before = view.list();
        final BiPredicate<Integer, byte[]> access = before(view);
        for (int session = 0; session <= OPERATOR; session++) {
            Findings.check(view.list() == before, "keys were changed by no operator");
            access.test(session, input);
        }
    }

    static AccessView keys(final String tenant, final String worker) {
        return keys(tenant, worker, "caller", "owner");
    }

    static AccessView keys(
            final String tenant, final String worker, final String caller, final String owner) {
        final AccessView view = new AccessView(() -> NODE);
        view.list(
                AccessList.OPEN
                        .add(Grant.of(caller, key(2), KeyRole.CALLER, tenant))
                        .add(Grant.of(owner, key(3), KeyRole.OWNER, tenant))
                        .add(Grant.of(worker, key(1), KeyRole.WORKER))
                        .add(Grant.of("gone", key(4), KeyRole.OPERATOR))
                        .add(Grant.of("operator", key(5), KeyRole.OPERATOR))
                        .withdraw("gone", false)
                        .require(true));
        return view;
    }

    static BiPredicate<Integer, byte[]> before(final AccessView view) {
        final NodeUnderTest node =
                new NodeUnderTest(
                        KeyFile.of(List.of()),
                        (session, buffer, offset, length) ->
                                Findings.check(
                                        StructureCheck.protocol().check(buffer, offset, length)
                                                == StructureCheck.OK,
                                        "an answer is not sound"));
        final PlacementStateMachine machine = new PlacementStateMachine(node.output());
        machine.newTerm(1, 1, 0, FeatureLevel.NEWEST);
        return node.access(machine, view);
    }

    static List<byte[]> seeds() {
        final List<byte[]> seeds = new ArrayList<>();
        MessageCatalog.PROTOCOL.all().forEach(type -> seeds.add(type.example()));
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
        for (final KeyOrder order :
                List.of(
                        KeyOrder.add(Grant.of("new", key(6), KeyRole.OWNER, "a", "b")),
                        KeyOrder.rotate("w", key(6)),
                        KeyOrder.withdraw("caller", false))) {
            seeds.add(Arrays.copyOf(buffer.byteArray(), order.write(buffer)));
        }
        seeds.add(SessionCredentials.request(true, key(2)));
        seeds.add(new byte[SessionCredentials.HASH_LENGTH + Identity.SIGNATURE_LENGTH]);
        seeds.add(("# key\nberth-private-" + "A".repeat(91)).getBytes(StandardCharsets.UTF_8));
        return seeds;
    }

    private static PublicKey key(final int number) {
        return PublicKey.of(Arrays.copyOf(new byte[] {(byte) number}, PublicKey.LENGTH));
    }
}
