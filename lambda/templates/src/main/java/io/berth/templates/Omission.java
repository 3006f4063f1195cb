package io.berth.templates;

import io.berth.document.Position;

/**
 * A resource, event or setting that is left out.
 *
 * @param subject its name in the template, such as {@code Table (AWS::DynamoDB::Table)}.
 * @param reason why it is left out, and what the user can do instead.
 * @param matters false if the application needs no replacement for it, as for an IAM role.
 * @param stops whether a deployment needs the user's consent, because what is deployed could then
 *     give a wrong result, lose data or be less protected. A part that is plainly absent does not.
 */
public record Omission(
        Position position, String subject, String reason, boolean matters, boolean stops) {
    /** Creates an omission that does not stop a deployment. */
    public Omission(
            final Position position,
            final String subject,
            final String reason,
            final boolean matters) {
        this(position, subject, reason, matters, false);
    }

    public static Omission stopping(
            final Position position, final String subject, final String reason) {
        return new Omission(position, subject, reason, true, true);
    }
}
