package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.front.http.Caller;
import java.util.function.Consumer;

/**
 * What the event store keeps for the resources of Lambda's control plane. Every method may block.
 */
public interface EventSettings {
    /**
     * Removes the settings of a function, version or alias that a request has deleted. It never
     * throws.
     */
    void onDeleted(FunctionName name);

    /** Throws unless the function's failed events could be sent to the queue with this ARN. */
    void checkDeadLetter(FunctionName name, String arn);

    /** Sets the function's dead-letter queue, or removes it if the ARN is empty. */
    void setDeadLetter(FunctionName name, String arn);

    /** Returns the tags of the event source mapping with this ARN. */
    ObjectNode tagsOf(Caller caller, String arn);

    void changeTags(Caller caller, String arn, Consumer<ObjectNode> change);
}
