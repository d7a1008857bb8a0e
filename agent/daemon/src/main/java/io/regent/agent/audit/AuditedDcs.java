package io.regent.agent.audit;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Dcs;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.HostPort;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.Quorum;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.Versioned;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.wire.ConfigText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The agent's DCS, which reports each reading and each write of the configuration to the recorder. Readings come without the audit log: no decision
 * depends on it, and the decision journal would keep a copy with each HA cycle.
 */
public record AuditedDcs(Dcs delegate, AuditRecorder recorder) implements Dcs {

    @Override
    public ReadAnswer read() {
        ReadAnswer answer = delegate.read();
        if (answer instanceof ReadAnswer.Seen(Cluster cluster)) {
            recorder.recordReading(cluster);
            return new ReadAnswer.Seen(cluster.without(ClusterKey.AUDIT));
        }
        return answer;
    }

    @Override
    public WriteAnswer write(ClusterKey key, String value, Precondition precondition) {
        Optional<Versioned<DynamicConfig>> before = recorder.config();
        WriteAnswer answer = delegate.write(key, value, precondition);
        if (key.equals(ClusterKey.CONFIG) && before.isPresent() && answer instanceof WriteAnswer.Done(long revision)) {
            ConfigText.read(value)
                    .ifPresent(after -> recorder.recordConfigWrite(before.get(), new Versioned<>(after, revision)));
        }
        return answer;
    }

    @Override
    public WriteAnswer delete(ClusterKey key, Precondition precondition) {
        return delegate.delete(key, precondition);
    }

    @Override
    public WriteAnswer writeMemberKey(MemberName member, String value, Duration ttl) {
        return delegate.writeMemberKey(member, value, ttl);
    }

    @Override
    public LeaseAnswer acquire(MemberName candidate, Duration ttl) {
        return delegate.acquire(candidate, ttl);
    }

    @Override
    public LeaseAnswer renew(MemberName holder, Duration ttl) {
        return delegate.renew(holder, ttl);
    }

    @Override
    public WriteAnswer release(MemberName holder) {
        return delegate.release(holder);
    }

    @Override
    public void onChange(Consumer<ClusterKey> listener) {
        delegate.onChange(listener);
    }

    @Override
    public void setTimeout(Duration deadline) {
        delegate.setTimeout(deadline);
    }

    @Override
    public void reloadCredentials(Map<String, Object> settings) {
        delegate.reloadCredentials(settings);
    }

    @Override
    public Optional<Quorum> quorum() {
        return delegate.quorum();
    }

    @Override
    public List<Set<MemberName>> connectFromWitnesses(Map<MemberName, HostPort> servers) {
        return delegate.connectFromWitnesses(servers);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
