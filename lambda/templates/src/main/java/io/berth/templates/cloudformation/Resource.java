package io.berth.templates.cloudformation;

import io.berth.document.Node;
import io.berth.templates.MissingValue;
import io.berth.templates.Omission;
import io.berth.templates.document.Denials;
import java.util.List;
import java.util.Set;

/** An entry of {@code Resources}. Unless a reader claims it, it is reported as left out. */
public final class Resource {
    private final Stack stack;
    private final Node written;
    private final String id;
    private final String type;
    private final Property entry;
    private final Conditions.Truth condition;
    private boolean isClaimed;
    private boolean isWanted;

    Resource(final Stack stack, final String id, final Node written) {
        this.stack = stack;
        this.written = written;
        this.id = id;
        this.type = written.get("Type").text().strip();
        this.entry = new Property(stack, id, written);
        for (final String key :
                List.of("Type", "Condition", "DependsOn", "Metadata", "IgnoreGlobals")) {
            entry.get(key).accept();
        }
        condition = stack.conditions().attachedTo(written);
        if (condition.isKnown() && !condition.holds()) {
            entry.leaveOut("its condition " + written.get("Condition").text() + " is false", false);
        }
    }

    String id() {
        return id;
    }

    String type() {
        return type;
    }

    boolean isSam() {
        return type.startsWith("AWS::Serverless::");
    }

    Property entry() {
        return entry;
    }

    Property properties() {
        return entry.get("Properties");
    }

    Property get(final String property) {
        return properties().get(property);
    }

    /** Returns the values that its condition lacks. */
    Set<MissingValue> undecidedBy() {
        return condition.missing();
    }

    /** Returns whether its condition holds, and asks for the values that the condition lacks. */
    boolean exists() {
        isWanted = true;
        return condition.isKnown() && condition.holds();
    }

    /**
     * Says that the resource has an effect, so that its unused properties are reported one by one.
     */
    void claim() {
        isClaimed = true;
        properties().entries();
    }

    void leaveOut(final String reason) {
        entry.leaveOut(reason + LostTriggers.of(stack, type, written), true);
    }

    boolean isLeftOut() {
        return entry.isLeftOut();
    }

    void report(final List<Omission> omissions, final Set<MissingValue> needs) {
        if (isWanted && !condition.isKnown()) {
            needs.addAll(condition.missing());
            entry.leaveOut("its condition depends on a value that is missing", false);
        }
        if (type.equals("AWS::Logs::LogGroup")
                && written.get("Properties").has("DataProtectionPolicy")) {
            entry.refuse("Berth does not mask data in logs");
        }
        if (type.matches("AWS::(IAM::.*|SQS::QueuePolicy)") && Denials.occurIn(written)) {
            entry.refuse(Denials.REASON);
        }
        if (!isClaimed) {
            final Reasons.Reason reason = Reasons.ofType(type);
            entry.leaveOut(reason.text() + LostTriggers.of(stack, type, written), reason.matters());
        }
        entry.report(omissions, needs);
    }
}
