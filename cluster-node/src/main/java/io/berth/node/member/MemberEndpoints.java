package io.berth.node.member;

import io.berth.config.AddressText;
import io.berth.config.ProcessProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** One member's addresses, parsed from {@code id,ingress,consensus,log,catchup,archive|…}. */
public record MemberEndpoints(
        int id, String ingress, String consensus, String log, String catchup, String archive) {
    public static final String KEY = "berth.cluster.members";
    private static final int MAX_MEMBERS = 7;
    private static final int FIELDS = 6;
    private static final String FORM =
            "id,ingress,consensus,log,catchup,archive of each member as host:port, members separated by |";

    public static List<MemberEndpoints> parse(final String text) {
        final List<MemberEndpoints> members = new ArrayList<>();
        for (final String part : text.split("\\|", -1)) {
            members.add(parseMember(text, part.trim()));
        }
        if (members.size() > MAX_MEMBERS) {
            throw ProcessProperties.bad(KEY, text, "1 to " + MAX_MEMBERS + " members");
        }
        for (int i = 0; i < members.size(); i++) {
            for (int j = 0; j < i; j++) {
                if (members.get(i).id == members.get(j).id) {
                    throw ProcessProperties.bad(
                            KEY,
                            text,
                            "each member id once, " + members.get(i).id + " appears twice");
                }
            }
        }
        return members;
    }

    private static MemberEndpoints parseMember(final String text, final String part) {
        final String[] fields = part.split(",", -1);
        if (fields.length != FIELDS) {
            throw ProcessProperties.bad(
                    KEY, text, FORM + " ('" + part + "' has " + fields.length + " fields, not 6)");
        }
        final int id;
        try {
            id = Integer.parseInt(fields[0].trim());
        } catch (final NumberFormatException e) {
            throw ProcessProperties.bad(
                    KEY, text, FORM + " ('" + fields[0] + "' is not a member id)");
        }
        if (id < 0) {
            throw ProcessProperties.bad(KEY, text, "member ids from 0");
        }
        for (int i = 1; i < FIELDS; i++) {
            fields[i] = fields[i].trim();
            checkEndpoint(text, fields[i]);
        }
        return new MemberEndpoints(id, fields[1], fields[2], fields[3], fields[4], fields[5]);
    }

    private static void checkEndpoint(final String text, final String endpoint) {
        final int colon = endpoint.lastIndexOf(':');
        int port = -1;
        if (colon > 0) {
            try {
                port = Integer.parseInt(endpoint.substring(colon + 1));
            } catch (final NumberFormatException e) {
                port = -1;
            }
        }
        if (port < 1 || port > 65_535) {
            throw ProcessProperties.bad(
                    KEY,
                    text,
                    FORM + " ('" + endpoint + "' is not host:port with a port from 1 to 65535)");
        }
    }

    /** Returns whether all endpoints are IP literals, which need no DNS lookup. */
    public static boolean areLiterals(final List<MemberEndpoints> members) {
        return members.stream()
                .flatMap(member -> java.util.Arrays.stream(member.endpoints()))
                .allMatch(endpoint -> AddressText.isLiteral(host(endpoint[1])));
    }

    public static String host(final String endpoint) {
        return endpoint.substring(0, endpoint.lastIndexOf(':'));
    }

    public static int port(final String endpoint) {
        return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    }

    /** Returns the five endpoints as pairs of role and address. */
    public String[][] endpoints() {
        return new String[][] {
            {"ingress", ingress},
            {"consensus", consensus},
            {"log", log},
            {"catchup", catchup},
            {"archive", archive}
        };
    }

    /** Formats the members in Aeron Cluster's syntax. */
    public static String format(final List<MemberEndpoints> members) {
        final StringBuilder text = new StringBuilder();
        for (final MemberEndpoints member : members) {
            text.append(text.isEmpty() ? "" : "|").append(member.id);
            for (final String[] endpoint : member.endpoints()) {
                text.append(',').append(endpoint[1]);
            }
        }
        return text.toString();
    }

    /** Formats the ingress endpoints for clients, as {@code id=host:port,…}. */
    public static String ingressEndpoints(final List<MemberEndpoints> members) {
        final StringBuilder text = new StringBuilder();
        for (final MemberEndpoints member : members) {
            text.append(text.isEmpty() ? "" : ",")
                    .append(member.id)
                    .append('=')
                    .append(member.ingress);
        }
        return text.toString();
    }

    /** Returns a member with consecutive ports. */
    public static MemberEndpoints from(final int id, final String host, final int firstPort) {
        final IntFunction<String> at = offset -> host + ':' + (firstPort + offset);
        return new MemberEndpoints(
                id, at.apply(0), at.apply(1), at.apply(2), at.apply(3), at.apply(4));
    }
}
