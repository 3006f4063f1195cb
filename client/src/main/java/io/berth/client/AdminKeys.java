package io.berth.client;

import io.berth.schemas.protocol.KeyPageDecoder;
import io.berth.schemas.protocol.KeysChangedDecoder;
import io.berth.schemas.protocol.ListKeysEncoder;
import io.berth.wire.AccessList;
import io.berth.wire.KeyOrder;
import io.berth.wire.KeyPages;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Manages a cluster's keys through an {@link AdminClient}, on that client's thread. A rejected
 * request throws an {@link AdminException}.
 */
public final class AdminKeys {
    /**
     * The current keys.
     *
     * @param sessionsWithoutKey the number of open sessions that have not authenticated.
     */
    public record Listing(AccessList list, long sessionsWithoutKey) {}

    private final AdminQuestions questions;

    AdminKeys(final AdminQuestions questions) {

        this.questions = questions;
    }

    /** Changes the keys. All nodes apply the change at the same Raft log entry. */
    public void change(final KeyOrder order) {

        final String problem =
                ask("change keys", order.write(questions.buffer), KeysChangedDecoder.TEMPLATE_ID);
        if (!problem.isEmpty()) {
            throw new AdminException(problem);
        }
    }

    /** Returns all keys. */
    public Listing list() {

        AccessList list = AccessList.OPEN;
        long cursor = 0;
        while (true) {
            final int length = questions.begin(new ListKeysEncoder()).cursor(cursor).limit();
            final KeyPageDecoder page = ask("list keys", length, KeyPageDecoder.TEMPLATE_ID);
            list = KeyPages.append(list, page);
            if (page.nextCursor() == KeyPages.NO_MORE) {
                return new Listing(list, page.sessionsWithoutKey());
            }
            if (page.nextCursor() <= cursor) {
                throw new AdminException("list keys: the pages do not advance at " + cursor);
            }
            cursor = page.nextCursor();
        }
    }

    static KeyPageDecoder copyOfPage(final DirectBuffer from, final int offset) {
        final byte[] copy = new byte[KeyPages.decoder(from, offset).sbeSkip().limit() - offset];
        from.getBytes(offset, copy);
        return KeyPages.decoder(new UnsafeBuffer(copy), 0);
    }

    private <T> T ask(final String what, final int length, final int templateId) {
        return AdminQuestions.accepted(what, questions.ask(what, length, templateId));
    }
}
