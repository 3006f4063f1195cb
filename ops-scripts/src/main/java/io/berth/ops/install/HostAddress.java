package io.berth.ops.install;

import io.berth.config.AddressText;
import io.berth.errors.UserError;
import io.berth.text.PlainText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A host and the first of its consecutive ports. An IPv6 host is in brackets. */
public record HostAddress(String host, int port) {
    private static final Pattern FORM =
            Pattern.compile(
                    "(\\[[0-9a-fA-F:.]+]|\\d{1,3}(?:\\.\\d{1,3}){3}|[A-Za-z][\\w.-]*)(?::(\\d{1,5}))?");

    /** The highest allowed first port, which leaves room for a node's other four ports. */
    private static final int LAST_PORT = 65_531;

    /** Parses {@code HOST[:PORT]} and resolves the name now, so that no DNS is needed later. */
    public static HostAddress parse(final String option, final String text, final int defaultPort) {
        return read(option, text, defaultPort).resolve(option);
    }

    /** Parses {@code HOST[:PORT]} without resolving the name. */
    public static HostAddress read(final String option, final String text, final int defaultPort) {
        final String bare = text.strip();
        final Matcher form = FORM.matcher(bare.matches("[^\\[]*:.*:.*") ? "[" + bare + "]" : bare);
        final int port =
                !form.matches()
                        ? 0
                        : form.group(2) == null ? defaultPort : Integer.parseInt(form.group(2));
        if (port < 1 || port > LAST_PORT || AddressText.isAny(form.group(1))) {
            throw new UserError(
                    "%s: '%s' is not the address of one host, such as 10.0.0.1 or 10.0.0.1:%s"
                            .formatted(option, PlainText.printable(text), defaultPort));
        }
        return new HostAddress(form.group(1), port);
    }

    private HostAddress resolve(final String option) {
        try {
            final String literal = InetAddress.getByName(host).getHostAddress();
            return new HostAddress(literal.contains(":") ? "[" + literal + "]" : literal, port);
        } catch (final UnknownHostException ex) {
            throw new UserError(option + ": cannot resolve '" + host + "'", ex);
        }
    }

    /** Parses a list of nodes. Also accepts the format of {@code berth cluster status}. */
    public static List<HostAddress> parseAll(
            final String option, final String text, final int defaultPort) {
        final List<HostAddress> all = new ArrayList<>();
        for (final String one : text.strip().split("[,;\\s\\u00A0]+")) {
            all.add(parse(option, one.replaceFirst("^" + all.size() + "=", ""), defaultPort));
        }
        if (all.stream().map(HostAddress::isLoopback).distinct().count() != 1) {
            throw new UserError(
                    option
                            + ": the nodes cannot reach each other at "
                            + all
                            + ": use their network addresses");
        }
        return all;
    }

    public boolean isLoopback() {
        return host.startsWith("127.") || host.equals("[0:0:0:0:0:0:0:1]");
    }

    /** Returns whether this address belongs to this machine. */
    public boolean isHere() {
        try {
            return isLoopback()
                    || NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
        } catch (final IOException ex) {
            return false;
        }
    }

    public HostAddress plus(final int ports) {
        return new HostAddress(host, port + ports);
    }

    /** Formats the addresses as a value for {@code --ingress}. */
    public static String join(final List<HostAddress> all) {
        return all.stream().map(HostAddress::toString).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
