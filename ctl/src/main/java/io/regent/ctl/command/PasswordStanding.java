package io.regent.ctl.command;

import io.regent.dcs.MemberName;
import io.regent.postgres.LoginRole;
import io.regent.postgres.RolePassword;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * How far the members of a cluster are with a new password of a role. The next step follows from it alone, so an interrupted command can be repeated.
 *
 * @param absentSlots the replication slots of the members that had no key in the DCS, and so were not asked
 */
record PasswordStanding(LoginRole role, List<OfMember> members, List<String> absentSlots) {

    /** The obstacle of a member that does not understand the question. */
    static final String KNOWS_ONE =
            "runs Patroni or an older Regent, without support for next_password: change the password manually, or update the agent first";

    /**
     * What one member has told.
     *
     * @param streams whether it is a standby that has its log from another server at this moment
     * @param roles that get the new password there; none where the role is not configured
     * @param obstacle why nothing is known of its passwords; empty when it is
     */
    record OfMember(
            MemberName name, boolean leads, boolean streams, List<RolePassword> roles, Optional<String> obstacle) {

        OfMember {
            roles = List.copyOf(roles);
        }
    }

    /** What is to be done next. */
    sealed interface Step {

        /** Nobody leads at this moment, so that nothing can be changed or told of the servers. */
        record Leaderless() implements Step {}

        /** Members cannot be asked, so their passwords are unknown. The primary may have the new one already. */
        record Unknown(List<String> causes) implements Step {}

        /** Members lack the new password, and would not get in after the change, or do not get in now. */
        record Prepare(List<String> lacks) implements Step {}

        /** All have it as the next one: the primary can take it. */
        record Change() implements Step {}

        /** The primary has it; some still have to learn of it. */
        record Wait(List<String> lags) implements Step {}

        /** All get in with it, and some still have the old one in their configuration. */
        record Settle(List<MemberName> where) implements Step {}

        /** It is the one and only password. */
        record Nothing() implements Step {}
    }

    PasswordStanding {
        members = List.copyOf(members);
    }

    Step next() {
        if (leader().isEmpty()) {
            return new Step.Leaderless();
        }
        List<String> causes = each(member -> member.obstacle().stream());
        if (!causes.isEmpty() && !isHopeless()) {
            return new Step.Unknown(causes);
        }
        List<String> lacks = each(this::lacks);
        if (!lacks.isEmpty()) {
            return new Step.Prepare(lacks);
        }
        if (!isChanged()) {
            return new Step.Change();
        }
        List<String> lags = each(PasswordStanding::lags);
        if (!lags.isEmpty()) {
            return new Step.Wait(lags);
        }
        List<MemberName> where = members.stream()
                .filter(member -> !member.roles().stream().allMatch(RolePassword::isPassword))
                .map(OfMember::name)
                .toList();
        return where.isEmpty() ? new Step.Nothing() : new Step.Settle(where);
    }

    /** The user of the servers whose password it is; empty when the leader does not tell. */
    Optional<String> user() {
        return leader().flatMap(leader -> leader.roles().stream().findFirst()).flatMap(RolePassword::username);
    }

    /** The other roles that log in as the same user. */
    List<String> others() {
        return members.stream()
                .flatMap(member -> member.roles().stream())
                .map(RolePassword::role)
                .filter(other -> other != role)
                .map(LoginRole::word)
                .distinct()
                .toList();
    }

    /** Whether there is a member that will not get further by itself. */
    boolean isHopeless() {
        return members.stream().anyMatch(member -> member.obstacle().equals(Optional.of(KNOWS_ONE)));
    }

    /** Whether that member has the new password, as its present or its next one. */
    boolean knowsPassword(MemberName name) {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .flatMap(member -> member.roles().stream())
                .anyMatch(of -> of.isNext().orElse(of.isPassword()));
    }

    /** The standbys that have their log from another server at this moment. */
    List<MemberName> streaming() {
        return members.stream().filter(OfMember::streams).map(OfMember::name).toList();
    }

    private Optional<OfMember> leader() {
        return members.stream().filter(OfMember::leads).findFirst();
    }

    private boolean isChanged() {
        return leader().filter(leader -> leader.roles().stream().allMatch(RolePassword::isAtServer))
                .isPresent();
    }

    private List<String> each(Function<OfMember, Stream<String>> told) {
        return members.stream()
                .flatMap(member -> told.apply(member).map(what -> member.name() + " " + what))
                .toList();
    }

    private Stream<String> lacks(OfMember member) {
        if (member.obstacle().isPresent()) {
            return member.obstacle().stream();
        }
        return member.roles().isEmpty()
                ? Stream.of("has no role %s in its configuration, and runs pg_rewind as the superuser"
                        .formatted(role.word()))
                : member.roles().stream().flatMap(of -> lacks(of).stream());
    }

    private Optional<String> lacks(RolePassword of) {
        String word = of.role().word();
        if (!of.username().equals(user())) {
            return Optional.of("has a different %s username than the leader, which uses %s"
                    .formatted(word, user().orElse("its operating system user")));
        }
        if (of.isNext().equals(Optional.of(false))) {
            return Optional.of("has a different next_password for %s than this configuration file".formatted(word));
        }
        if (of.isNext().isEmpty() && !of.isPassword()) {
            return Optional.of("has no next_password for " + word);
        }
        return of.isNext().isEmpty() && !isChanged()
                ? Optional.of(
                        ("already has the new %s password as password, but still needs the current one: set the current one as"
                                        + " password, and the new one as next_password")
                                .formatted(word))
                : Optional.empty();
    }

    private static Stream<String> lags(OfMember member) {
        return member.roles().stream()
                .flatMap(of -> lag(of).stream())
                .distinct()
                .map("is not ready yet: "::concat);
    }

    private static Optional<String> lag(RolePassword of) {
        return of.trouble()
                .or(() ->
                        of.isAtServer() ? Optional.empty() : Optional.of("the password change has not been replayed"));
    }
}
