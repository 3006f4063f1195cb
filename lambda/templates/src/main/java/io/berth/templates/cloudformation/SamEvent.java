package io.berth.templates.cloudformation;

import java.util.ArrayList;
import java.util.List;

/** An entry of {@code Events} in one of SAM's functions or state machines. */
record SamEvent(Resource owner, Property entry, Functions functions) {
    /** Returns all events. Those of state machines count, because their routes hide others. */
    static List<SamEvent> all(final Stack stack, final Functions functions) {
        final List<SamEvent> events = new ArrayList<>();
        for (final Resource owner :
                stack.all(Functions.SAM_TYPE, "AWS::Serverless::StateMachine")) {
            for (final Property entry : owner.get("Events").entries()) {
                if (!entry.isUndecided()) {
                    events.add(new SamEvent(owner, entry, functions));
                }
            }
        }
        return events;
    }

    String id() {
        return owner.id() + '-' + entry.key();
    }

    String type() {
        return entry.get("Type").text().strip();
    }

    boolean isRoute() {
        return type().equals("Api") || type().equals("HttpApi");
    }

    Property properties() {
        return entry.get("Properties");
    }

    Callee callee() {
        return owner.type().equals(Functions.SAM_TYPE)
                ? functions.calleeOf(owner)
                : Callee.leftOut(owner);
    }
}
