package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.http.Caller;
import java.util.function.Consumer;

/** The tags of event source mappings, which the event store keeps. Every method may block. */
public interface MappingTags {

    /** Returns the tags of the event source mapping with this ARN. */
    ObjectNode tagsOf(Caller caller, String arn);

    void changeTags(Caller caller, String arn, Consumer<ObjectNode> change);
}
