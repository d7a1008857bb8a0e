package io.regent.dcs.adapter.etcd;

import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.StoreUnavailable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * What DNS says about the etcd of a domain.
 *
 * @param setting that names the domain, for messages
 * @param suffix behind the name of each service, for a domain with several clusters of etcd
 */
public record SrvRecords(String setting, String domain, Optional<String> suffix) {

    /** In the order in which they are asked for; in the last two members listen for each other. */
    private static final List<String> SERVICES =
            List.of("_etcd-client-ssl", "_etcd-client", "_etcd-ssl", "_etcd", "_etcd-server-ssl", "_etcd-server");

    /**
     * The answer for the first service that there is.
     *
     * @param endpoints the preferred ones first
     * @param secured whether TLS is spoken there
     * @param forPeers whether members listen for each other there, and not for clients
     */
    public record Found(List<HostPort> endpoints, boolean secured, boolean forPeers) {}

    private record Target(int priority, HostPort endpoint) {}

    /**
     * Asks the DNS of this machine.
     *
     * @throws StoreUnavailable when it does not answer, or knows no such service
     */
    Found find(Budget budget) throws StoreUnavailable {
        int left = SERVICES.size();
        for (String service : SERVICES) {
            String name = service + suffix.map(word -> "-" + word).orElse("") + "._tcp." + domain;
            List<HostPort> endpoints = endpoints(name, budget.share(left--));
            if (!endpoints.isEmpty()) {
                return new Found(endpoints, service.endsWith("-ssl"), service.startsWith("_etcd-server"));
            }
        }
        throw new StoreUnavailable(setting + ": no DNS SRV records for etcd in " + domain);
    }

    /** JNDI is dangerous where it makes objects of what it reads; attributes of DNS are text. */
    @SuppressWarnings("BanJNDI")
    private List<HostPort> endpoints(String name, Duration atMost) throws StoreUnavailable {
        var environment = new Properties();
        environment.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.setProperty("com.sun.jndi.dns.timeout.initial", String.valueOf(Math.max(1, atMost.toMillis())));
        environment.setProperty("com.sun.jndi.dns.timeout.retries", "1");
        try {
            var dns = new InitialDirContext(environment);
            try {
                Attribute records =
                        dns.getAttributes(name, new String[] {"SRV"}).get("SRV");
                return records == null ? List.of() : inOrder(Collections.list(records.getAll()));
            } finally {
                dns.close();
            }
        } catch (NameNotFoundException e) {
            return List.of();
        } catch (NamingException e) {
            throw new StoreUnavailable("%s: the DNS lookup of %s failed: %s".formatted(setting, name, e.getMessage()));
        }
    }

    /** Each record is {@code priority weight port host.}; the lowest priority comes first, and no host means no such service. */
    private static List<HostPort> inOrder(List<?> records) {
        var targets = new ArrayList<Target>();
        for (Object record : records) {
            String[] parts = record.toString().split(" ", -1);
            targets.add(new Target(
                    Integer.parseInt(parts[0]),
                    new HostPort(parts[3].replaceFirst("\\.$", ""), Integer.parseInt(parts[2]))));
        }
        targets.removeIf(target -> target.endpoint().host().isEmpty());
        targets.sort(Comparator.comparingInt(Target::priority));
        return targets.stream().map(Target::endpoint).toList();
    }
}
