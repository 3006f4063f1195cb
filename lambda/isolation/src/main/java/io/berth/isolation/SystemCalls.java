package io.berth.isolation;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The system calls denied to guests: those that namespaces do not isolate, and the creation of user
 * namespaces, in which a guest could mount its own cgroup and raise its limits.
 */
final class SystemCalls {
    private static final int EPERM = 1;

    /** Whether the host uses the system call numbers of arm64 instead of those of x86-64. */
    static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");

    /** The error that makes libraries fall back to an older system call. */
    private static final int ENOSYS = 38;

    private static final int CLONE_NEWUSER = 0x1000_0000;

    /** The socket families that functions may use: Unix, IPv4, IPv6 and netlink. */
    private static final List<Integer> FAMILIES = List.of(1, 2, 10, 16);

    /** An upper bound on socket family numbers. The kernel itself rejects higher numbers. */
    private static final int FAMILY_BOUND = 128;

    static final List<Refusal> REFUSED =
            withSockets(
                    new Refusal("clone", 56, 220, EPERM, CLONE_NEWUSER, CLONE_NEWUSER),
                    new Refusal("unshare", 272, 97, EPERM, CLONE_NEWUSER, CLONE_NEWUSER),
                    new Refusal("clone3", 435, 435, ENOSYS, 0, 0),
                    new Refusal("io_uring_setup", 425, 425, ENOSYS, 0, 0),
                    new Refusal("add_key", 248, 217, EPERM, 0, 0),
                    new Refusal("request_key", 249, 218, EPERM, 0, 0),
                    new Refusal("keyctl", 250, 219, EPERM, 0, 0),
                    new Refusal("syslog", 103, 116, EPERM, 0, 0),
                    new Refusal("bpf", 321, 280, EPERM, 0, 0),
                    new Refusal("perf_event_open", 298, 241, EPERM, 0, 0),
                    new Refusal("userfaultfd", 323, 282, EPERM, 0, 0));

    // Classic BPF over struct seccomp_data.
    private static final int LOAD = 0x20;
    private static final int AND = 0x54;
    private static final int IF_EQUAL = 0x15;
    private static final int IF_AT_LEAST = 0x35;
    private static final int RETURN = 0x06;
    private static final int NUMBER = 0;
    private static final int ARCHITECTURE = 4;
    private static final int FIRST_ARGUMENT = 16;
    private static final int ERRNO = 0x0005_0000;
    private static final int ALLOW = 0x7FFF_0000;
    private static final int X86_64 = 0xC000_003E;
    private static final int AARCH64 = 0xC000_00B7;
    private static final int FIRST_OF_X32 = 0x4000_0000;

    /** Denies a system call if its first argument ANDed with {@code mask} equals {@code value}. */
    record Refusal(String name, int onX86, int onArm, int errno, int mask, int value) {}

    private SystemCalls() {}

    private static List<Refusal> withSockets(final Refusal... others) {
        final List<Refusal> all = new ArrayList<>(List.of(others));
        refuseFamilies(0, FAMILY_BOUND, all);
        return List.copyOf(all);
    }

    /** Denies all other socket families, in aligned blocks since a rule compares under a mask. */
    private static void refuseFamilies(final int first, final int count, final List<Refusal> all) {
        if (FAMILIES.stream().noneMatch(family -> family >= first && family < first + count)) {
            all.add(new Refusal("socket", 41, 198, EPERM, -count, first));
            all.add(new Refusal("socketpair", 53, 199, EPERM, -count, first));
        } else if (count > 1) {
            refuseFamilies(first, count / 2, all);
            refuseFamilies(first + count / 2, count / 2, all);
        }
    }

    /** Returns the seccomp filter for this architecture. It denies all calls of other ABIs. */
    static byte[] filter() {
        final boolean arm = System.getProperty("os.arch").equals("aarch64");
        final ByteBuffer program = ByteBuffer.allocate(4_096).order(ByteOrder.LITTLE_ENDIAN);
        put(program, LOAD, ARCHITECTURE, 0);
        put(program, IF_EQUAL, arm ? AARCH64 : X86_64, 2);
        put(program, LOAD, NUMBER, 0);
        put(program, IF_AT_LEAST, FIRST_OF_X32, 1);
        put(program, RETURN, ERRNO | ENOSYS, 0);
        for (final Refusal refusal : REFUSED) {
            put(program, LOAD, NUMBER, 0);
            put(program, IF_EQUAL, arm ? refusal.onArm : refusal.onX86, 4);
            put(program, LOAD, FIRST_ARGUMENT, 0);
            put(program, AND, refusal.mask, 0);
            put(program, IF_EQUAL, refusal.value, 1);
            put(program, RETURN, ERRNO | refusal.errno, 0);
        }
        put(program, RETURN, ALLOW, 0);
        return Arrays.copyOf(program.array(), program.position());
    }

    private static void put(
            final ByteBuffer program, final int operation, final int operand, final int elseSkip) {
        program.putShort((short) operation).put((byte) 0).put((byte) elseSkip).putInt(operand);
    }
}
