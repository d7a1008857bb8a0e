package io.regent.ctl.command;

import io.regent.ctl.output.Format;
import io.regent.ctl.output.StoreText;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.ctl.usage.Given;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.HostPort;
import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.raft.RaftAdmin;
import io.regent.dcs.raft.RaftFailure;
import io.regent.dcs.raft.RaftSettings;
import io.regent.dcs.raft.RaftStatus;
import io.regent.settings.DcsSection;
import io.regent.settings.values.ListenAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** {@code raft}: the members of the store that the agents carry inside them, and what it holds. */
final class RaftCommand implements Command {

    private static final String ACTION = "{status|add|remove|recover|backup|restore}";
    private static final String OBJECT = "ADDRESS_OR_FILE";
    private static final String STATUS = "status";
    private static final String ADD = "add";
    private static final String REMOVE = "remove";
    private static final String RECOVER = "recover";
    private static final String BACKUP = "backup";
    private static final String RESTORE = "restore";
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "raft";
    }

    @Override
    public String purpose() {
        return "Look after the store inside the agents (section raft)";
    }

    @Override
    public void describe(Syntax syntax) {
        syntax.argument(ACTION, "1", STATUS, ADD, REMOVE, RECOVER, BACKUP, RESTORE);
        syntax.argument(OBJECT, "0..1");
        CommonArguments.force(syntax);
        syntax.choice("Output format of status", Format.WORDS, "--format", "-f");
        syntax.remarks(
                "status tells who votes and how far each one is. The leader of the store has nothing to do with the"
                        + " primary.",
                "add HOST:PORT gives a vote to a member that runs already, remove HOST:PORT takes it from one,"
                        + " which may be lost.",
                "recover goes on with the members that are left when the majority is lost for good.",
                "backup FILE writes identity, dynamic configuration and history of all clusters to a new file,"
                        + " restore FILE puts them in the place of those that are there.");
    }

    @Override
    public void run(Given arguments, CommandContext commandContext) {
        Format format = arguments.text("--format").flatMap(Format::of).orElse(Format.PRETTY);
        Optional<String> object = arguments.argument(OBJECT);
        var asked = new Asked(commandContext.terminal(), arguments.has(CommonArguments.FORCE));
        try (RaftAdmin store = RaftAdmin.open(settings(commandContext), DEADLINE)) {
            switch (arguments.argument(ACTION).orElse(STATUS)) {
                case ADD -> asked.add(store, address(object));
                case REMOVE -> asked.remove(store, address(object));
                case RECOVER -> asked.recover(store);
                case BACKUP -> asked.backup(store, file(object));
                case RESTORE -> asked.restore(store, file(object));
                default -> commandContext.terminal().print(StoreText.of(store.status(), format));
            }
        } catch (RaftFailure | InvalidDcsSettings e) {
            throw new Refusal(String.valueOf(e.getMessage()));
        }
    }

    private static RaftSettings settings(CommandContext commandContext) {
        DcsSection store = commandContext
                .config()
                .dcs()
                .filter(section -> section.name().equals("raft"))
                .orElseThrow(() -> new Refusal(
                        "this configuration has no section raft, and only the store inside the agents is looked after"
                                + " here"));
        return RaftSettings.of(store.settings());
    }

    private static HostPort address(Optional<String> given) {
        String text =
                given.orElseThrow(() -> new Refusal("the member is missing: HOST:PORT, as raft.self_addr says it"));
        return ListenAddress.parseOne(text, OptionalInt.of(RaftSettings.DEFAULT_PORT))
                .map(address -> new HostPort(address.host(), address.port()))
                .orElseThrow(() -> new Refusal("'%s' is not allowed, it must be HOST:PORT".formatted(text)));
    }

    private static Path file(Optional<String> given) {
        return Path.of(given.orElseThrow(() -> new Refusal("the FILE of the backup is missing")));
    }

    /** What is done to the store for somebody, who is asked first where something could be lost. */
    private record Asked(Terminal terminal, boolean isForced) {

        void add(RaftAdmin store, HostPort member) throws RaftFailure {
            store.add(member);
            terminal.say("Success: %s votes".formatted(member.text()));
            terminal.print(StoreText.of(store.status(), Format.PRETTY));
        }

        void remove(RaftAdmin store, HostPort member) throws RaftFailure {
            RaftStatus status = store.status();
            terminal.print(StoreText.of(status, Format.PRETTY));
            confirm("Are you sure you want to take the vote from %s? %s"
                    .formatted(member.text(), consequence(status.voters().size() - 1)));
            store.remove(member);
            terminal.say("Success: %s votes no more".formatted(member.text()));
        }

        private static String consequence(int left) {
            return "The %d that are left outlive the loss of %d".formatted(left, Math.max(0, (left - 1) / 2));
        }

        void recover(RaftAdmin store) throws RaftFailure {
            RaftStatus status = store.status();
            terminal.print(StoreText.of(status, Format.PRETTY));
            if (status.leader().isPresent()) {
                throw new Refusal("The store has a leader, so a majority is there: nothing is to be recovered");
            }
            String lost = status.voters().stream()
                    .filter(member -> !member.isReachable())
                    .map(member -> member.address().text())
                    .collect(Collectors.joining(", "));
            confirm(
                    ("Are you sure you want to go on without %s? They must be off: as long as they reach each other, they"
                                    + " may lead the same clusters. What was written last may be lost")
                            .formatted(lost));
            Map<String, String> failures = store.recover();
            terminal.print(StoreText.of(store.status(), Format.PRETTY));
            failures.forEach((member, reason) -> terminal.say(
                    "%s has no vote yet, run regentctl raft add %s: %s".formatted(member, member, reason)));
            terminal.say("Success: the store goes on");
        }

        void backup(RaftAdmin store, Path file) throws RaftFailure {
            store.backup(file);
            terminal.say("Success: what lasts of all clusters is in " + file);
        }

        void restore(RaftAdmin store, Path file) throws RaftFailure {
            if (!Files.isReadable(file)) {
                throw new Refusal(
                        "%s is not allowed, it must be the file of a backup, which can be read".formatted(file));
            }
            confirm("Are you sure you want to replace the configuration of all clusters in this store by that of %s?"
                    .formatted(file));
            store.restore(file);
            terminal.say("Success: the store holds what was in " + file);
        }

        private void confirm(String question) {
            if (!isForced && !terminal.confirm(question)) {
                throw new Refusal("Aborted, nothing was changed");
            }
        }
    }
}
