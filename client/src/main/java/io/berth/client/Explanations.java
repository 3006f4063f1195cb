package io.berth.client;

import io.berth.schemas.protocol.ExplainEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.RecordFields;
import java.util.List;

/**
 * Queries the leader's records of recent calls, with the thread, session and timeout of its {@link
 * AdminClient}. Only calls of the key's own tenants are visible.
 */
public final class Explanations {
    private final AdminQuestions questions;

    Explanations(final AdminQuestions questions) {
        this.questions = questions;
    }

    /** Returns the call's record, or null if the leader has none. */
    public ExplainedCall ofCall(final CallId id) {
        final List<ExplainedCall> calls = ask(id, "", "");
        return calls == null || calls.isEmpty() ? null : calls.get(0);
    }

    /**
     * Returns the function's latest calls and then its latest rejections, each newest first, or
     * null if the function does not exist.
     */
    public List<ExplainedCall> ofFunction(final String tenant, final String name) {
        AdminNames.checkName("tenant", tenant);
        AdminNames.checkFunction(name);
        return ask(CallId.of(0), tenant, name);
    }

    private List<ExplainedCall> ask(final CallId id, final String tenant, final String name) {
        final ExplainEncoder question = questions.begin(new ExplainEncoder());
        RecordFields.write(id, question).tenant(tenant).name(name);
        final List<ExplainedCall> calls = questions.answers.explained;
        calls.clear();
        final AdminReply reply = questions.command("explain", question);
        if (reply.reason() == RejectReason.UNKNOWN_FUNCTION) {
            return null;
        }
        if (!reply.isDone()) {
            throw new AdminException("explain: refused, " + reply.reason());
        }
        if (reply.id() < 0 || reply.id() > calls.size()) {
            throw new AdminException("explain: part of the response was lost; try again");
        }
        // Drop earlier entries, which came from a leader that did not finish its response.
        return List.copyOf(calls.subList(calls.size() - (int) reply.id(), calls.size()));
    }
}
