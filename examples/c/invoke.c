/*
 * Calls one function over Aeron, with the codecs of the stock SBE tool:
 *
 *   invoke NODE_HOST:PORT OWN_IP TENANT FUNCTION PAYLOAD
 *
 * It uses the media driver in AERON_DIR, and needs a cluster that requires no keys. It prints the result and exits
 * with 0, or prints why there is none and exits with 1. It makes one attempt: a real client also resends and follows
 * a new leader.
 */
#include <aeronc.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "io_aeron_cluster_codecs/sessionCloseRequest.h"
#include "io_aeron_cluster_codecs/sessionConnectRequest.h"
#include "io_aeron_cluster_codecs/sessionEvent.h"
#include "io_aeron_cluster_codecs/sessionKeepAlive.h"
#include "io_aeron_cluster_codecs/sessionMessageHeader.h"
#include "io_berth_schemas_payload/result.h"
#include "io_berth_schemas_payload/resultAck.h"
#include "io_berth_schemas_payload/run.h"
#include "io_berth_schemas_payload/runRefused.h"
#include "io_berth_schemas_protocol/clientGoodbye.h"
#include "io_berth_schemas_protocol/clientHello.h"
#include "io_berth_schemas_protocol/clientWelcome.h"
#include "io_berth_schemas_protocol/functionResolved.h"
#include "io_berth_schemas_protocol/helloRejected.h"
#include "io_berth_schemas_protocol/invoke.h"
#include "io_berth_schemas_protocol/peerVersion.h"
#include "io_berth_schemas_protocol/placed.h"
#include "io_berth_schemas_protocol/rejected.h"
#include "io_berth_schemas_protocol/resolveFunction.h"
#include "io_berth_schemas_protocol/undecodable.h"

/* The generated names are long. */
#define CLUSTER(name) io_aeron_cluster_codecs_##name
#define BERTH(name) io_berth_schemas_protocol_##name
#define PAYLOAD(name) io_berth_schemas_payload_##name

/* Declares the encoder "m" of a message that starts at this offset of "out". */
#define ENCODE(schema, message, offset) \
    struct schema(message) m;           \
    schema(message##_wrap_and_apply_header)(&m, out, offset, sizeof out, &(struct schema(messageHeader)){0})

/* The length of the message in "m", with its header. */
#define LENGTH(schema, message) (HEADER + schema(message##_encoded_length)(&m))

/* Declares a decoder for the message in a struct inbox. */
#define DECODE(schema, message, decoder, box)                                                                  \
    struct schema(message) decoder = {0};                                                                      \
    schema(message##_wrap_for_decode)(&decoder, (box).bytes, HEADER, header_field((box).bytes, BLOCK_LENGTH), \
                                      header_field((box).bytes, VERSION), (box).length)

enum { HEADER = 8, SESSION_HEADER = 32, MAX_PAYLOAD = 65536, MAX_MESSAGE = MAX_PAYLOAD + 8192, LIMIT_S = 30 };
enum { BLOCK_LENGTH, TEMPLATE_ID, SCHEMA_ID, VERSION };
enum { INGRESS_STREAM = 101, RUN_STREAM = 11, RESULT_STREAM = 12, CLUSTER_PROTOCOL = 768 };

/* The last message of a subscription. */
struct inbox {
    aeron_subscription_t *subscription;
    aeron_fragment_assembler_t *assembler;
    char bytes[MAX_MESSAGE];
    size_t length;
};

static aeron_t *aeron;
static aeron_exclusive_publication_t *ingress;
static struct inbox egress, results;
static char out[MAX_MESSAGE];
static int64_t session, term;
static time_t deadline, kept_alive;

/* What a failure means for the call. It changes when the payload leaves. */
static const char *outcome = "NOT_RUN";

static _Noreturn void fail(const char *format, ...) {
    va_list values;
    va_start(values, format);
    fprintf(stderr, "%s: ", outcome);
    vfprintf(stderr, format, values);
    fputc('\n', stderr);
    exit(1);
}

static int check(int code) {
    if (code < 0) {
        fail("%s", aeron_errmsg());
    }
    return code;
}

static uint16_t header_field(const char *message, int index) {
    return (uint16_t)((uint8_t)message[2 * index] | (uint8_t)message[2 * index + 1] << 8);
}

static uint32_t crc32c(const char *bytes, size_t length) {
    uint32_t crc = ~0u;
    for (size_t i = 0; i < length; i++) {
        crc ^= (uint8_t)bytes[i];
        for (int bit = 0; bit < 8; bit++) {
            crc = crc >> 1 ^ (crc & 1 ? 0x82F63B78u : 0);
        }
    }
    return ~crc;
}

/* Waits briefly. A client that cares about latency would spin instead. */
static void wait_for(const char *what) {
    if (time(NULL) > deadline) {
        fail("waited %d s for %s", LIMIT_S, what);
    }
    if (session != 0 && time(NULL) > kept_alive) {
        char out[64];
        ENCODE(CLUSTER, sessionKeepAlive, 0);
        CLUSTER(sessionKeepAlive_set_leadershipTermId)(&m, term);
        CLUSTER(sessionKeepAlive_set_clusterSessionId)(&m, session);
        aeron_exclusive_publication_offer(ingress, (uint8_t *)out, LENGTH(CLUSTER, sessionKeepAlive), NULL, NULL);
        kept_alive = time(NULL);
    }
    usleep(200);
}

static void keep(void *target, const uint8_t *message, size_t length, aeron_header_t *header) {
    struct inbox *box = target;
    if (length >= HEADER && length <= sizeof box->bytes) {
        memcpy(box->bytes, message, box->length = length);
    }
}

static void subscribe(struct inbox *box, const char *channel, int32_t stream) {
    aeron_async_add_subscription_t *adding;
    check(aeron_async_add_subscription(&adding, aeron, channel, stream, NULL, NULL, NULL, NULL));
    while (check(aeron_async_add_subscription_poll(&box->subscription, adding)) == 0) {
        wait_for("the media driver");
    }
    check(aeron_fragment_assembler_create(&box->assembler, keep, box));
}

static aeron_exclusive_publication_t *publish(const char *channel, int32_t stream) {
    aeron_async_add_exclusive_publication_t *adding;
    aeron_exclusive_publication_t *publication = NULL;
    check(aeron_async_add_exclusive_publication(&adding, aeron, channel, stream));
    while (check(aeron_async_add_exclusive_publication_poll(&publication, adding)) == 0) {
        wait_for("the media driver");
    }
    return publication;
}

static void offer(aeron_exclusive_publication_t *publication, size_t length) {
    while (aeron_exclusive_publication_offer(publication, (uint8_t *)out, length, NULL, NULL) < 0) {
        wait_for("a connection");
    }
}

/* Waits for the next message, and returns its template id. */
static uint16_t receive(struct inbox *box, const char *what) {
    for (box->length = 0; box->length == 0;) {
        if (check(aeron_subscription_poll(box->subscription, aeron_fragment_assembler_handler, box->assembler, 1)) == 0) {
            wait_for(what);
        }
    }
    return header_field(box->bytes, TEMPLATE_ID);
}

/* Asks a node for a session. Returns false and changes "node" if another node is the leader. */
static bool open_session(char node[static 256], const char *response_channel, int32_t response_stream) {
    char channel[320];
    snprintf(channel, sizeof channel, "aeron:udp?term-length=128k|endpoint=%s", node);
    ingress = publish(channel, INGRESS_STREAM);
    ENCODE(CLUSTER, sessionConnectRequest, 0);
    CLUSTER(sessionConnectRequest_set_correlationId)(&m, aeron_next_correlation_id(aeron));
    CLUSTER(sessionConnectRequest_set_responseStreamId)(&m, response_stream);
    CLUSTER(sessionConnectRequest_set_version)(&m, CLUSTER_PROTOCOL);
    CLUSTER(sessionConnectRequest_put_responseChannel)(&m, response_channel, strlen(response_channel));
    CLUSTER(sessionConnectRequest_put_encodedCredentials)(&m, "berth-caller", strlen("berth-caller"));
    CLUSTER(sessionConnectRequest_put_clientInfo)(&m, "", 0);
    offer(ingress, LENGTH(CLUSTER, sessionConnectRequest));

    if (receive(&egress, "a session") != CLUSTER(sessionEvent_sbe_template_id)()) {
        fail("the cluster requires a key, or has no session left");
    }
    DECODE(CLUSTER, sessionEvent, event, egress);
    enum CLUSTER(eventCode) code = CLUSTER(eventCode_ERROR);
    char detail[2048] = ",", wanted[16];
    CLUSTER(sessionEvent_code)(&event, &code);
    CLUSTER(sessionEvent_get_detail)(&event, detail + 1, sizeof detail - 2);
    if (code == CLUSTER(eventCode_OK)) {
        session = CLUSTER(sessionEvent_clusterSessionId)(&event);
        term = CLUSTER(sessionEvent_leadershipTermId)(&event);
        return true;
    }
    snprintf(wanted, sizeof wanted, ",%d=", CLUSTER(sessionEvent_leaderMemberId)(&event));
    const char *leader = strstr(detail, wanted);
    if (code != CLUSTER(eventCode_REDIRECT) || leader == NULL || sscanf(leader + strlen(wanted), "%255[^,]", node) != 1) {
        fail("the cluster refuses a session: %s", detail + 1);
    }
    aeron_exclusive_publication_close(ingress, NULL, NULL);
    return false;
}

static void connect_to_leader(const char *first_node, const char *own_ip) {
    char channel[320], address[AERON_CLIENT_MAX_LOCAL_ADDRESS_STR_LEN], node[256];
    const int32_t stream = 1000 + getpid();
    snprintf(channel, sizeof channel, "aeron:udp?endpoint=%s:0", own_ip);
    subscribe(&egress, channel, stream);
    while (check(aeron_subscription_resolved_endpoint(egress.subscription, address, sizeof address)) == 0) {
        wait_for("a port");
    }
    snprintf(channel, sizeof channel, "aeron:udp?endpoint=%s", address);
    snprintf(node, sizeof node, "%s", first_node);
    while (!open_session(node, channel, stream)) {
        wait_for("a leader");
    }
}

/* Sends the Berth message of this length that was encoded at SESSION_HEADER. */
static void tell_balancer(size_t length) {
    ENCODE(CLUSTER, sessionMessageHeader, 0);
    CLUSTER(sessionMessageHeader_set_leadershipTermId)(&m, term);
    CLUSTER(sessionMessageHeader_set_clusterSessionId)(&m, session);
    CLUSTER(sessionMessageHeader_set_timestamp)(&m, 0);
    offer(ingress, SESSION_HEADER + length);
}

/* Leaves the balancer's next message of this type in "egress", or fails with the balancer's reason. */
static void await_balancer(uint16_t wanted) {
    for (;;) {
        if (receive(&egress, "the balancer") != CLUSTER(sessionMessageHeader_sbe_template_id)()) {
            fail("the session has ended, or the leader has changed");
        }
        memmove(egress.bytes, egress.bytes + SESSION_HEADER, egress.length -= SESSION_HEADER);
        const uint16_t id = header_field(egress.bytes, TEMPLATE_ID);
        enum BERTH(rejectReason) reason = BERTH(rejectReason_NULL_VALUE);
        if (id == wanted) {
            return;
        } else if (id == BERTH(undecodable_sbe_template_id)()) {
            DECODE(BERTH, undecodable, why, egress);
            const int length = BERTH(undecodable_problem_length)(&why);
            fail("%.*s", length, BERTH(undecodable_problem)(&why));
        } else if (id == BERTH(helloRejected_sbe_template_id)()) {
            DECODE(BERTH, helloRejected, rejected, egress);
            BERTH(helloRejected_reason)(&rejected, &reason);
            fail("the Hello was rejected with RejectReason %d", reason);
        } else if (id == BERTH(rejected_sbe_template_id)()) {
            DECODE(BERTH, rejected, rejected, egress);
            BERTH(rejected_reason)(&rejected, &reason);
            fail("the call was rejected with RejectReason %d", reason);
        }
    }
}

static void announce_version(void) {
    ENCODE(BERTH, peerVersion, SESSION_HEADER);
    BERTH(peerVersion_set_version)(&m, BERTH(peerVersion_sbe_schema_version)());
    tell_balancer(LENGTH(BERTH, peerVersion));
}

static uint64_t say_hello(void) {
    uint64_t nonce[2];
    if (getrandom(nonce, sizeof nonce, 0) != sizeof nonce) {
        fail("the system has no random numbers");
    }
    memset(out, 0, sizeof out);
    ENCODE(BERTH, clientHello, SESSION_HEADER);
    BERTH(clientHello_set_nonceHigh)(&m, nonce[0]);
    BERTH(clientHello_set_nonceLow)(&m, nonce[1]);
    BERTH(clientHello_set_slotsWanted)(&m, 1);
    tell_balancer(LENGTH(BERTH, clientHello));
    await_balancer(BERTH(clientWelcome_sbe_template_id)());
    DECODE(BERTH, clientWelcome, welcome, egress);
    return BERTH(clientWelcome_clientId)(&welcome);
}

static uint64_t resolve(const char *tenant, const char *name) {
    ENCODE(BERTH, resolveFunction, SESSION_HEADER);
    BERTH(resolveFunction_set_correlationId)(&m, 1);
    BERTH(resolveFunction_put_tenant)(&m, tenant, strlen(tenant));
    BERTH(resolveFunction_put_name)(&m, name, strlen(name));
    tell_balancer(LENGTH(BERTH, resolveFunction));
    await_balancer(BERTH(functionResolved_sbe_template_id)());
    DECODE(BERTH, functionResolved, resolved, egress);
    enum BERTH(rejectReason) reason = BERTH(rejectReason_NULL_VALUE);
    BERTH(functionResolved_reason)(&resolved, &reason);
    if (reason != BERTH(rejectReason_NONE)) {
        fail("%s/%s was not resolved: RejectReason %d", tenant, name, reason);
    }
    return BERTH(functionResolved_functionId)(&resolved);
}

/* Asks for a sandbox, and leaves Placed in "egress". */
static void invoke(uint64_t client, uint64_t function, size_t payload_length) {
    struct BERTH(invokeFlags) flags;
    ENCODE(BERTH, invoke, SESSION_HEADER);
    BERTH(invoke_set_clientId)(&m, client);
    BERTH(invoke_set_requestSlot)(&m, 0);
    BERTH(invoke_set_sequence)(&m, 1);
    BERTH(invoke_set_functionId)(&m, function);
    BERTH(invoke_set_deadlineNs)(&m, LIMIT_S / 2 * INT64_C(1000000000));
    BERTH(invoke_set_payloadLength)(&m, payload_length);
    BERTH(invokeFlags_set_mayWait)(BERTH(invokeFlags_clear)(BERTH(invoke_flags)(&m, &flags)), true);
    BERTH(invoke_set_priority)(&m, 1);
    BERTH(invoke_set_zone)(&m, 255);
    tell_balancer(LENGTH(BERTH, invoke));
    await_balancer(BERTH(placed_sbe_template_id)());
}

static aeron_exclusive_publication_t *connect_to_worker(struct BERTH(placed) *placed) {
    char endpoint[256] = "", channel[400];
    BERTH(placed_get_endpoint)(placed, endpoint, sizeof endpoint - 1);
    const char *colon = strrchr(endpoint, ':');
    snprintf(channel, sizeof channel, "aeron:udp?control-mode=response|control=%.*s:%d", (int)(colon - endpoint), endpoint,
             atoi(colon + 1) + 1);
    subscribe(&results, channel, RESULT_STREAM);
    aeron_subscription_constants_t constants;
    check(aeron_subscription_constants(results.subscription, &constants));
    snprintf(channel, sizeof channel, "aeron:udp?endpoint=%s|term-length=1m|response-correlation-id=%" PRId64, endpoint,
             constants.registration_id);
    aeron_exclusive_publication_t *runs = publish(channel, RUN_STREAM);
    while (!aeron_exclusive_publication_is_connected(runs) || !aeron_subscription_is_connected(results.subscription)) {
        wait_for("the worker");
    }
    return runs;
}

static void send_run(aeron_exclusive_publication_t *runs, struct BERTH(placed) *placed, const char *payload) {
#define COPY(field) PAYLOAD(run_set_##field)(&m, BERTH(placed_##field)(placed))
    ENCODE(PAYLOAD, run, 0);
    COPY(invocationId), COPY(token), COPY(sandboxId), COPY(workerId), COPY(incarnation), COPY(clientId), COPY(functionId);
    COPY(sequence), COPY(timeoutNs), COPY(payloadLength), COPY(functionVersion), COPY(cellEpoch), COPY(keyId);
    COPY(requestSlot), COPY(sandboxSlot);
    PAYLOAD(run_put_mac)(&m, BERTH(placed_mac_buffer)(placed));
    PAYLOAD(run_set_checksum)(&m, crc32c(payload, strlen(payload)));
    PAYLOAD(run_set_isPipelined)(&m, PAYLOAD(booleanType_FALSE));
    PAYLOAD(run_put_body)(&m, payload, strlen(payload));
    outcome = "UNKNOWN";
    offer(runs, LENGTH(PAYLOAD, run));
}

/* Prints the result, and returns whether the function has succeeded. */
static bool take_result(aeron_exclusive_publication_t *runs, struct BERTH(placed) *placed) {
    for (uint16_t id; (id = receive(&results, "the result")) != PAYLOAD(result_sbe_template_id)();) {
        if (id == PAYLOAD(runRefused_sbe_template_id)()) {
            fail("the worker has refused the run");
        }
    }
    DECODE(PAYLOAD, result, result, results);
    enum PAYLOAD(runEnd) end = PAYLOAD(runEnd_FAILED);
    PAYLOAD(result_end)(&result, &end);
    const uint32_t checksum = PAYLOAD(result_checksum)(&result);
    const int length = PAYLOAD(result_body_length)(&result);
    const char *body = PAYLOAD(result_body)(&result);
    outcome = "RAN";
    if (crc32c(body, length) != checksum) {
        fail("the result is damaged");
    }
    const bool has_succeeded = end == PAYLOAD(runEnd_COMPLETED);
    fprintf(has_succeeded ? stdout : stderr, "%s%.*s\n", has_succeeded ? "" : "RAN: the function has failed: ", length, body);

    ENCODE(PAYLOAD, resultAck, 0);
    PAYLOAD(resultAck_set_invocationId)(&m, BERTH(placed_invocationId)(placed));
    PAYLOAD(resultAck_set_token)(&m, BERTH(placed_token)(placed));
    PAYLOAD(resultAck_set_sandboxId)(&m, BERTH(placed_sandboxId)(placed));
    PAYLOAD(resultAck_set_sandboxSlot)(&m, BERTH(placed_sandboxSlot)(placed));
    offer(runs, LENGTH(PAYLOAD, resultAck));
    return has_succeeded;
}

static void say_goodbye(uint64_t client) {
    ENCODE(BERTH, clientGoodbye, SESSION_HEADER);
    BERTH(clientGoodbye_set_clientId)(&m, client);
    tell_balancer(LENGTH(BERTH, clientGoodbye));
}

static void close_session(void) {
    ENCODE(CLUSTER, sessionCloseRequest, 0);
    CLUSTER(sessionCloseRequest_set_leadershipTermId)(&m, term);
    CLUSTER(sessionCloseRequest_set_clusterSessionId)(&m, session);
    offer(ingress, LENGTH(CLUSTER, sessionCloseRequest));
}

int main(int argc, char **argv) {
    if (argc != 6 || strlen(argv[3]) > 64 || strlen(argv[4]) > 64 || strlen(argv[5]) > MAX_PAYLOAD) {
        fprintf(stderr, "usage: invoke NODE_HOST:PORT OWN_IP TENANT FUNCTION PAYLOAD (names of 64 bytes, a payload of 64 KiB)\n");
        return 2;
    }
    aeron_context_t *context;
    deadline = time(NULL) + LIMIT_S;
    check(aeron_context_init(&context));
    check(aeron_init(&aeron, context));
    check(aeron_start(aeron));

    connect_to_leader(argv[1], argv[2]);
    announce_version();
    const uint64_t client = say_hello();
    invoke(client, resolve(argv[3], argv[4]), strlen(argv[5]));
    DECODE(BERTH, placed, placed, egress);
    aeron_exclusive_publication_t *runs = connect_to_worker(&placed);
    send_run(runs, &placed, argv[5]);
    const bool has_succeeded = take_result(runs, &placed);

    say_goodbye(client);
    close_session();
    aeron_close(aeron);
    aeron_context_close(context);
    return has_succeeded ? 0 : 1;
}
