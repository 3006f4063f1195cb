package io.berth.ops.local;

import io.berth.config.LocalUsers;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.programs.Subprocess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The other users whom a local cluster serves, as a value of {@link LocalUsers#PROPERTY}. */
public final class AllowedUsers {
    private static final String NONE = "none";
    private static final String ID = "\\d{1,10}";
    private static final Duration LOOK_UP = Duration.ofSeconds(30);

    private AllowedUsers() {}

    /** Reads the names and IDs of {@code --allow-user}. */
    public static String of(final List<String> given) {
        final List<String> users = given.stream().map(String::strip).distinct().toList();
        if (users.contains(LocalUsers.ALL) || users.contains(NONE)) {
            if (users.size() > 1) {
                throw new UserError(
                        "--allow-user has all or none beside other users: give either that word or the users");
            }
            return users.contains(NONE) ? "" : LocalUsers.ALL;
        }
        return users.stream().map(AllowedUsers::idOf).sorted().collect(Collectors.joining(","));
    }

    private static String idOf(final String user) {
        if (user.matches(ID)) {
            return user;
        }
        final Subprocess found;
        try {
            found = Subprocess.run(new ProcessBuilder("id", "-u", "--", user), "", LOOK_UP);
        } catch (final IOException ex) {
            throw new Failure("cannot look up a user, so give its ID: " + Errors.reason(ex), ex);
        }
        if (!found.output().strip().matches(ID)) {
            throw new UserError(
                    "--allow-user: this machine has no user '"
                            + user
                            + "'; give a user's name or ID, all or none");
        }
        return found.output().strip();
    }

    /** Returns a stored value without its spaces, or throws {@link IllegalArgumentException}. */
    static String checked(final String stored) {
        final String users = stored.strip().replaceAll("\\s*,\\s*", ",");
        if (!LocalUsers.isValid(users)) {
            throw new IllegalArgumentException(
                    "allowed.users must be all, or user IDs with commas between them");
        }
        return users;
    }

    /** Throws if the cluster could not keep out the users whom it must not serve. */
    static void requireEnforceable(final String users) {
        if (!users.equals(LocalUsers.ALL) && !LocalUsers.canBeChecked()) {
            throw new UserError(
                    "only Linux lets a local cluster keep out the machine's other users: to serve them too, run 'berth cluster start --allow-user all'");
        }
    }
}
