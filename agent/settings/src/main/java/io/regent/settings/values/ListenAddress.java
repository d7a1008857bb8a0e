package io.regent.settings.values;

import io.regent.dcs.HostPort;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One or more hosts that share a port.
 *
 * @param hosts names or addresses, IPv6 without brackets, {@code *} for all interfaces; not empty
 * @param port 1 to 65535
 */
public record ListenAddress(List<String> hosts, int port) {

    /** What every machine calls itself, or all of its addresses. */
    public static final List<String> LOCAL = List.of("127.0.0.1", "0.0.0.0", "*", "::1", "::", "localhost");

    private static final int HIGHEST_PORT = 65_535;

    /** Names and addresses; a placeholder that nobody has filled in, like {@code ${HOST}}, is neither. */
    private static final Pattern HOST = Pattern.compile("\\*|[\\p{L}\\p{N}._:%-]+");

    public ListenAddress {
        hosts = List.copyOf(hosts);
    }

    /**
     * Reads {@code host,host:port}; the last colon outside brackets splits. Empty when it is neither that nor hosts
     * alone with a default port.
     */
    public static Optional<ListenAddress> parse(String text, OptionalInt defaultPort) {
        int colon = text.lastIndexOf(':');
        boolean portGiven = colon > text.lastIndexOf(']');
        OptionalInt port = portGiven ? port(text.substring(colon + 1).strip()) : defaultPort;
        List<String> hosts = hosts(portGiven ? text.substring(0, colon) : text);
        return port.isEmpty()
                        || !hosts.stream().allMatch(host -> HOST.matcher(host).matches())
                ? Optional.empty()
                : Optional.of(new ListenAddress(hosts, port.getAsInt()));
    }

    /** The same where exactly one host is allowed. */
    public static Optional<HostPort> parseOne(String text, OptionalInt defaultPort) {
        return parse(text, defaultPort)
                .filter(address -> address.hosts().size() == 1)
                .map(address -> new HostPort(address.hosts().getFirst(), address.port()));
    }

    /** One address to listen on, which means all interfaces when it names no host. */
    public static Optional<HostPort> parseListen(String text) {
        return parseOne(text.lastIndexOf(':') == 0 ? "*" + text : text, OptionalInt.empty());
    }

    /** Whether other hosts can reach this one at the address. */
    public static boolean isReachable(HostPort address) {
        return !LOCAL.contains(address.host());
    }

    /** Whether every address of the machine is listened on. */
    public boolean isAllInterfaces() {
        return hosts.contains("*");
    }

    @Override
    public String toString() {
        return hosts.stream()
                        .map(host -> host.contains(":") ? "[" + host + "]" : host)
                        .collect(Collectors.joining(","))
                + ":" + port;
    }

    private static List<String> hosts(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .map(host -> host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host)
                .toList();
    }

    private static OptionalInt port(String text) {
        if (!text.matches("[0-9]{1,5}")) {
            return OptionalInt.empty();
        }
        int port = Integer.parseInt(text);
        return port < 1 || port > HIGHEST_PORT ? OptionalInt.empty() : OptionalInt.of(port);
    }
}
