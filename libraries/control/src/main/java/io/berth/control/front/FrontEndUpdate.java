package io.berth.control.front;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.berth.control.requests.HttpQuery;
import java.util.List;

/**
 * The response to a {@link FrontEndPoll}.
 *
 * @param position the log position at which the node has read its state.
 * @param tag identifies the keys and hosts. If it equals the poll's, {@code access} is left empty.
 * @param problem why some secrets are missing, or empty.
 * @param order the number of an operator's latest restart order, or 0.
 * @param questions the queries that the front end is to answer.
 * @param acmeAccount the thumbprint of the cluster's ACME account, or empty if it has none.
 */
public record FrontEndUpdate(
        long position,
        String tag,
        SharedAccess access,
        String problem,
        long order,
        List<HttpQuery.Question> questions,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String acmeAccount) {
    public FrontEndUpdate with(final List<HttpQuery.Question> asked) {
        return new FrontEndUpdate(position, tag, access, problem, order, asked, acmeAccount);
    }
}
