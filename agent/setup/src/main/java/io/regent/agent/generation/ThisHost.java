package io.regent.agent.generation;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How others know this machine.
 *
 * @param name to be filled in when no name server or file knows it
 * @param address the one of its name, or if others cannot use that, another one of this machine; absent when there is none
 */
public record ThisHost(String name, Optional<String> address) {

    /** Asks the system; blocks while a name server is asked. */
    public static ThisHost found() throws IOException {
        try {
            return of(Optional.of(InetAddress.getLocalHost()));
        } catch (UnknownHostException e) {
            return of(Optional.empty());
        }
    }

    /** @param own what the machine's name stands for */
    static ThisHost of(Optional<InetAddress> own) throws SocketException {
        Stream<InetAddress> others = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .sorted(Comparator.comparing(address -> address instanceof Inet6Address));
        return new ThisHost(
                own.map(InetAddress::getHostName).orElse(ConfigurationTemplate.FIX_ME),
                Stream.concat(own.stream(), others)
                        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                        .findFirst()
                        .map(InetAddress::getHostAddress)
                        .map(address -> address.replaceFirst("%.*", "")));
    }

    /** The address with a port, as it is written in a configuration. */
    String at(String port) {
        String host = address.orElse(ConfigurationTemplate.FIX_ME);
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
