package io.berth.transport;

import static io.berth.transport.AeronMember.Component.CONSENSUS;
import static io.berth.transport.AeronMember.Component.DRIVER;
import static io.berth.transport.AeronMember.Component.SESSION;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;

/**
 * Every private member of Aeron that Berth uses where Aeron has no hook. {@code AeronChecklistTest}
 * compares these with {@code docs/internals/aeron-internals.md}. Thread-safe.
 *
 * <p>Classes are named as text, so that a process loads only the components that it runs.
 */
public enum AeronMember {
    AERON_DIRECTORY(DRIVER, "CommonContext", "File aeronDirectory"),
    RECEIVER_PROXY(DRIVER, Owners.CONTEXT, "ReceiverProxy receiverProxy"),
    RECEIVER(DRIVER, "driver.ReceiverProxy", "Receiver receiver"),
    PUBLICATION_IMAGES(DRIVER, "driver.Receiver", "PublicationImage[] publicationImages"),
    STATUS_DEADLINE(DRIVER, Owners.IMAGE, "long nextSmDeadlineNs"),
    TIME_OF_LAST_SETUP(DRIVER, "driver.NetworkPublication", "long timeOfLastSetupNs"),
    SEND(DRIVER, "driver.NetworkPublication", "int send", long.class),

    CONTROL_POLLER(DRIVER, Owners.CONTEXT, "ControlTransportPoller controlTransportPoller"),
    DATA_POLLER(DRIVER, Owners.CONTEXT, "DataTransportPoller dataTransportPoller"),
    CLIENT_COMMANDS(DRIVER, Owners.CONTEXT, "RingBuffer toDriverCommands"),
    SENDER_PROXY(DRIVER, Owners.CONTEXT, "SenderProxy senderProxy"),
    SENDER(DRIVER, "driver.SenderProxy", "Sender sender"),
    NETWORK_PUBLICATIONS(DRIVER, "driver.Sender", "NetworkPublication[] networkPublications"),
    CONDUCTOR_PROXY(DRIVER, Owners.CONTEXT, "DriverConductorProxy driverConductorProxy"),
    CONDUCTOR_COMMANDS(
            DRIVER, "driver.DriverConductorProxy", "ManyToOneConcurrentLinkedQueue commandQueue"),
    DRIVER_CONDUCTOR(DRIVER, "driver.DriverConductorProxy", "DriverConductor driverConductor"),
    COMMAND_ADAPTER(DRIVER, "driver.DriverConductor", "ClientCommandAdapter clientCommandAdapter"),
    RECEIVE_COMMAND(DRIVER, "driver.ClientCommandAdapter", "int receive()"),
    IPC_PUBLICATIONS(DRIVER, "driver.DriverConductor", "ArrayList ipcPublications"),
    UPDATE_IPC_LIMIT(DRIVER, "driver.IpcPublication", "int updatePublisherPositionAndLimit()"),
    UPDATE_LIMIT(DRIVER, "driver.NetworkPublication", "int updatePublisherPositionAndLimit()"),
    TRACK_REBUILD(DRIVER, Owners.IMAGE, "int trackRebuild", long.class),
    SEND_STATUS(DRIVER, Owners.IMAGE, "int sendPendingStatusMessage", long.class),
    SEND_NAK(DRIVER, Owners.IMAGE, "int processPendingLoss()"),

    NODES_BY_ID(SESSION, "cluster.client.AeronCluster", "Int2ObjectHashMap endpointByIdMap"),
    NODE_ENDPOINT(SESSION, "cluster.client.AeronCluster$MemberIngress", "String endpoint"),

    CONDUCTOR(CONSENSUS, "cluster.ConsensusModule", "ConsensusModuleAgent conductor"),
    ACTIVE_MEMBERS(CONSENSUS, Owners.AGENT, "ClusterMember[] activeMembers"),
    THIS_MEMBER(CONSENSUS, Owners.AGENT, "ClusterMember thisMember"),
    LEADER_MEMBER(CONSENSUS, Owners.AGENT, "ClusterMember leaderMember"),
    TIME_OF_LAST_LOG_UPDATE(CONSENSUS, Owners.AGENT, "long timeOfLastLogUpdateNs"),
    INGRESS_ADAPTER(CONSENSUS, Owners.AGENT, "IngressAdapter ingressAdapter"),
    CONSENSUS_ADAPTER(CONSENSUS, Owners.AGENT, "ConsensusAdapter consensusAdapter"),
    INGRESS_ENDPOINTS(CONSENSUS, Owners.AGENT, "String ingressEndpoints"),
    LOG_PUBLISHER(CONSENSUS, Owners.AGENT, "LogPublisher logPublisher"),
    SESSION_MANAGER(CONSENSUS, Owners.AGENT, "SessionManager sessionManager"),
    NEXT_SESSION_ID(CONSENSUS, "cluster.SessionManager", "long nextCommittedSessionId"),
    ENTER_ELECTION(CONSENSUS, Owners.AGENT, "void enterElection", boolean.class, String.class),
    INGRESS_ASSEMBLER(
            CONSENSUS,
            "cluster.IngressAdapter",
            "ControlledFragmentAssembler udpFragmentAssembler"),
    INGRESS_SUBSCRIPTION(CONSENSUS, "cluster.IngressAdapter", "Subscription subscription"),
    INGRESS_LIMIT(CONSENSUS, "cluster.IngressAdapter", "int fragmentPollLimit"),
    CONSENSUS_ASSEMBLER(
            CONSENSUS, "cluster.ConsensusAdapter", "FragmentAssembler fragmentAssembler"),
    LOG_PUBLICATION(CONSENSUS, "cluster.LogPublisher", "ExclusivePublication publication"),
    INGRESS_ENDPOINT(CONSENSUS, Owners.MEMBER, "String ingressEndpoint"),
    CONSENSUS_ENDPOINT(CONSENSUS, Owners.MEMBER, "String consensusEndpoint"),
    LOG_ENDPOINT(CONSENSUS, Owners.MEMBER, "String logEndpoint"),
    CATCHUP_ENDPOINT(CONSENSUS, Owners.MEMBER, "String catchupEndpoint"),
    ARCHIVE_ENDPOINT(CONSENSUS, Owners.MEMBER, "String archiveEndpoint"),
    ENDPOINTS(CONSENSUS, Owners.MEMBER, "String endpoints"),
    CONSENSUS_CHANNEL(CONSENSUS, Owners.MEMBER, "String consensusChannel");

    /** The parts of Aeron that a process may run. */
    public enum Component {
        /** A media driver. */
        DRIVER,
        /** A client's session with a cluster. */
        SESSION,
        /** The consensus module of a member of a Raft group. */
        CONSENSUS;

        /**
         * Looks up all members of this component. Call it at the start, because some members are
         * first used during a failover.
         *
         * @throws DriverStartException if one is missing or has another type.
         */
        public void lookUpMembers() {
            for (final AeronMember member : AeronMember.values()) {
                if (member.component == this) {
                    member.lookUp();
                }
            }
        }
    }

    private static final class Owners {
        static final String CONTEXT = "driver.MediaDriver$Context";
        static final String IMAGE = "driver.PublicationImage";
        static final String AGENT = "cluster.ConsensusModuleAgent";
        static final String MEMBER = "cluster.ClusterMember";
    }

    private final Component component;
    private final String className;
    private final String declaration;
    private final Class<?>[] parameters;
    private volatile AccessibleObject found;

    /**
     * The declaration has a simple type name and a name. A method has parameters, or else ends in
     * "()".
     */
    AeronMember(
            final Component component,
            final String className,
            final String declaration,
            final Class<?>... parameters) {
        this.component = component;
        this.className = className;
        this.declaration = declaration;
        this.parameters = parameters;
    }

    public Object read(final Object owner) {
        try {
            return ((Field) lookUp()).get(owner);
        } catch (final IllegalAccessException failure) {
            throw unsupported(className, declaration, failure);
        }
    }

    public void write(final Object owner, final Object value) {
        try {
            ((Field) lookUp()).set(owner, value);
        } catch (final IllegalAccessException failure) {
            throw unsupported(className, declaration, failure);
        }
    }

    /** Writes the field without allocating. */
    public void writeLong(final Object owner, final long value) {
        try {
            ((Field) lookUp()).setLong(owner, value);
        } catch (final IllegalAccessException failure) {
            throw unsupported(className, declaration, failure);
        }
    }

    /** Creates a handle of the method, which the caller should keep. */
    public MethodHandle handle() {
        try {
            return MethodHandles.lookup().unreflect((Method) lookUp());
        } catch (final IllegalAccessException failure) {
            throw unsupported(className, declaration, failure);
        }
    }

    /** Returns the name in the checklist, such as {@code MediaDriver.Context.receiverProxy}. */
    public String nameInAeron() {
        return className.substring(className.lastIndexOf('.') + 1).replace('$', '.')
                + declaration
                        .substring(declaration.indexOf(' '))
                        .replace(' ', '.')
                        .replace("()", "");
    }

    private AccessibleObject lookUp() {
        if (found == null) {
            found = find(className, declaration, parameters);
        }
        return found;
    }

    static AccessibleObject find(
            final String className, final String declaration, final Class<?>... parameters) {
        final String[] typeAndName = declaration.split("[ (]");
        try {
            final Class<?> owner =
                    Class.forName(
                            "io.aeron.".concat(className),
                            false,
                            AeronMember.class.getClassLoader());
            final AccessibleObject member =
                    parameters.length == 0 && !declaration.endsWith("()")
                            ? field(owner, typeAndName[1])
                            : owner.getDeclaredMethod(typeAndName[1], parameters);
            final Class<?> type =
                    member instanceof final Field field
                            ? field.getType()
                            : ((Method) member).getReturnType();
            if (!type.getSimpleName().equals(typeAndName[0])) {
                throw new ClassCastException("its type is " + type.getSimpleName());
            }
            member.setAccessible(true);
            return member;
        } catch (final ReflectiveOperationException | RuntimeException failure) {
            throw unsupported(className, declaration, failure);
        }
    }

    /** Also searches the superclasses, in which Aeron pads fields against false sharing. */
    private static Field field(final Class<?> type, final String name) throws NoSuchFieldException {
        try {
            return type.getDeclaredField(name);
        } catch (final NoSuchFieldException missing) {
            if (type.getSuperclass() == null) {
                throw missing;
            }
            return field(type.getSuperclass(), name);
        }
    }

    private static DriverStartException unsupported(
            final String className, final String declaration, final Exception failure) {
        return new DriverStartException(
                "this version of Aeron or Java is not supported: Berth needs '%s' in io.aeron.%s (%s)"
                        .formatted(declaration, className, failure));
    }
}
