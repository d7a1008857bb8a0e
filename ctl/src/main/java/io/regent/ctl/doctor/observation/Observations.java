package io.regent.ctl.doctor.observation;

import io.regent.dcs.Cluster;
import io.regent.dcs.MemberName;
import io.regent.dcs.raft.RaftStatus;
import io.regent.postgres.sql.survey.ParameterFiles;
import io.regent.postgres.sql.survey.Survey;
import io.regent.restapi.client.MemberStatus;
import io.regent.settings.ClusterSettings;
import java.time.LocalDate;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All that was seen. The rules know nothing else.
 *
 * @param site what the cluster is called and how it is spoken to
 * @param file the local configuration with the environment above it; of a member, or of this tool alone
 * @param cluster as the DCS has it, or as its members tell while that is silent
 * @param silence what is wrong with the DCS when it does not answer
 * @param storeIsOpen whether the DCS answered somebody without credentials
 * @param embedded how the members of the store inside the agents see it; empty with another store
 * @param members what each says of itself over its REST API
 * @param servers how each server is set up
 */
public record Observations(
        LocalDate today,
        Site site,
        Document file,
        Optional<StoreSettings> store,
        Sight<Cluster> cluster,
        Optional<String> silence,
        boolean storeIsOpen,
        Optional<RaftStatus> embedded,
        SortedMap<MemberName, Sight<MemberStatus>> members,
        SortedMap<MemberName, Sight<Survey>> servers,
        Map<MemberName, ParameterFiles> parameterFiles,
        HostView host) {

    public Observations {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        servers = Collections.unmodifiableSortedMap(new TreeMap<>(servers));
        parameterFiles = Map.copyOf(parameterFiles);
    }

    /** Whether the cluster itself was seen, not a file alone. */
    public boolean isLive() {
        return cluster.seen().isPresent();
    }

    /** Whether the cluster has begun, so that nobody reads the first settings any more that a file has for it. */
    public boolean exists() {
        return isLive() || silence.isPresent() || host.hasData();
    }

    /** Whether the configuration is that of a member. */
    public boolean isMembersFile() {
        return file.has("postgresql.data_dir");
    }

    /** Whether the local configuration is that of this member. */
    public boolean isLocal(MemberName member) {
        return file.text("name").equals(Optional.of(member.value()));
    }

    /** Whether the settings that the whole cluster shares are known; not every member's file holds the first ones. */
    public boolean knowsShared() {
        return isLive() || host.lastShared().isPresent() || (!exists() && file.has("bootstrap.dcs"));
    }

    /** The settings that the whole cluster shares: those in force, else those that a new cluster begins with. */
    public Document shared() {
        return cluster.seen()
                .flatMap(Cluster::config)
                .map(config -> new Document(config.value().document()))
                .or(host::lastShared)
                .orElseGet(() -> exists() ? Document.EMPTY : file.below("bootstrap.dcs"));
    }

    /** What an agent makes of the {@link #shared} settings. */
    public ClusterSettings settings() {
        return ClusterSettings.lenient(shared().values());
    }

    /** The servers that answered. */
    public SortedMap<MemberName, Survey> surveys() {
        var surveys = new TreeMap<MemberName, Survey>();
        servers.forEach((member, server) -> server.seen().ifPresent(survey -> surveys.put(member, survey)));
        return surveys;
    }
}
