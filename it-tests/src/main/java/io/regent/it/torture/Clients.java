package io.regent.it.torture;

import io.regent.it.harness.WaitFor;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** All who write. */
final class Clients {

    private static final int COUNT = 4;
    private static final Duration TO_FINISH = Duration.ofSeconds(30);

    private final List<Client> all;
    private final Ledger ledger;
    private final RunLog log;

    Clients(List<Host> hosts, Ledger ledger, RunLog log) {
        this.ledger = ledger;
        this.log = log;
        all = IntStream.rangeClosed(1, COUNT)
                .mapToObj(name -> new Client(name, hosts, ledger, log))
                .toList();
    }

    void start() {
        ledger.forgetOutage(log.now());
        all.forEach(Client::start);
    }

    /** Returns when nobody writes any more. */
    void silence() {
        all.forEach(Client::silence);
        WaitFor.until("the clients to finish", TO_FINISH, () -> all.stream().allMatch(Client::isIdle));
    }

    void speak() {
        ledger.forgetOutage(log.now());
        all.forEach(Client::speak);
    }

    void end() {
        all.forEach(Client::end);
    }
}
