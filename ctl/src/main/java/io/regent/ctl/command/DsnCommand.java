package io.regent.ctl.command;

import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.usage.Given;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import java.util.Optional;

/** {@code dsn}: where one member's server listens, in the words of libpq. */
final class DsnCommand implements Command {

    @Override
    public String name() {
        return "dsn";
    }

    @Override
    public String purpose() {
        return "Print host and port of a member (default: the leader)";
    }

    @Override
    public void describe(Syntax syntax) {
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        CommonArguments.role(syntax, "Give a dsn of any member with this role");
        syntax.text("Generate a dsn for this member", "-m", "--member");
    }

    @Override
    public void run(Given arguments, CommandContext commandContext) {
        Optional<String> member = arguments.text("--member");
        Optional<RoleFilter> role = arguments.text("--role").map(RoleFilter::of);
        if (member.isPresent() && role.isPresent()) {
            throw new Refusal("--role and --member are mutually exclusive options");
        }
        RoleFilter filter = role.orElse(member.isPresent() ? RoleFilter.ANY : RoleFilter.LEADER);
        try (var cluster = ClusterNames.open(arguments, commandContext)) {
            Selection selection = Selection.of(cluster, filter);
            Member found = selection
                    .one(member)
                    .orElseThrow(() -> new Refusal(
                            "Can not find a suitable member",
                            member.map(selection::whyNot).orElseGet(selection::nobody)));
            HostPort address = found.address()
                    .orElseThrow(() ->
                            new Refusal(found.name() + " has not published its PostgreSQL address (conn_url) yet"));
            commandContext.terminal().say("host=" + address.host() + " port=" + address.port());
        }
    }
}
