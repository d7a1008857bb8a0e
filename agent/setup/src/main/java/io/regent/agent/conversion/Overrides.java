package io.regent.agent.conversion;

import static io.regent.dcs.operation.ConversionStage.FINISH;
import static io.regent.dcs.operation.ConversionStage.LOGINS;
import static io.regent.dcs.operation.ConversionStage.REQUIRE;
import static io.regent.dcs.operation.ConversionStage.SERVE;
import static io.regent.dcs.operation.ConversionStage.TRUST;
import static io.regent.dcs.operation.ConversionStage.VOTERS;

import io.regent.agent.adoption.Adoption;
import io.regent.dcs.DcsSide;
import io.regent.dcs.HostPort;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConvertedHost;
import io.regent.pki.PkiDirectory;
import io.regent.postgres.LoginRole;
import io.regent.restapi.ApiRole;
import io.regent.settings.AgentSettings;
import io.regent.settings.ConversionDirectory;
import io.regent.settings.DcsSection;
import io.regent.settings.Maps;
import io.regent.settings.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings by which a member differs from its hand-written file, given the stages that have begun. A null removes a setting. */
final class Overrides {

    /** The users of the REST API, and the names of their password files, as {@code regent init} has them. */
    static final String ADMIN_FILE = "restapi";

    static final String READER = "reader";

    private static final String ADMIN = "regent";

    private final ConversionRecord state;
    private final ConvertedHost host;
    private final AgentSettings file;
    private final ConversionDirectory directory;
    private final PkiDirectory pki;
    private Map<String, Object> document = Map.of();

    Overrides(ConversionRecord state, AgentSettings file) {
        this.state = state;
        this.file = file;
        this.host = state.host(file.name()).orElseThrow();
        this.directory = ConversionDirectory.beside(file.postgresql().dataDir());
        this.pki = new PkiDirectory(file.tls().map(TlsSettings::directory).orElse(directory.tls()));
    }

    /** The owner's CA and the new one, for the time in which the members present either. */
    Path bothAuthorities() {
        return pki.path().resolve("both.crt");
    }

    Path raftDirectory() {
        return pki.path().resolveSibling("raft");
    }

    Map<String, Object> document() {
        if (state.has(TRUST)) {
            set("tls.directory", pki.path());
            addLogin();
            addApiCertificate();
        }
        if (state.has(SERVE) && host.getsServerCertificate()) {
            set("postgresql.parameters.ssl", "on");
            set("postgresql.parameters.ssl_cert_file", pki.certificate());
            set("postgresql.parameters.ssl_key_file", pki.key());
        }
        if (state.has(LOGINS)) {
            NewRoles.of(host).forEach(this::useNewRole);
        }
        if (state.has(REQUIRE) && host.verifiesMembers()) {
            verifyMembers();
        }
        if (state.has(VOTERS)) {
            addEmbeddedDcs();
        }
        return document;
    }

    /** Adds to {@link #document} what only the stage {@code FINISH} changes in the operator's own file. */
    Map<String, Object> finished(Map<String, Object> own) {
        PatroniPackage.withoutScripts(own).forEach((path, value) -> set(path, value.orElse(null)));
        return document;
    }

    private void useNewRole(LoginRole role) {
        String section = "postgresql.authentication.%s.".formatted(role.word());
        set(section + "username", Adoption.defaultUser(role));
        set(section + "password_file", NewRoles.passwordFile(directory, role));
        set(section + "next_password_file", NewRoles.nextPasswordFile(directory, role));
        NewRoles.options(file.postgresql().authentication(), role).forEach((name, value) -> set(section + name, value));
    }

    /** All servers present their certificates before any member verifies them. */
    private void verifyMembers() {
        for (LoginRole role : LoginRole.values()) {
            // While a new role is undone, the settings in effect still have it.
            if ((role == LoginRole.REWIND && NewRoles.of(host).contains(role))
                    ? state.has(LOGINS)
                    : file.postgresql().authentication().of(role).isPresent()) {
                set("postgresql.authentication.%s.sslmode".formatted(role.word()), "verify-full");
                set("postgresql.authentication.%s.sslrootcert".formatted(role.word()), pki.caBundle());
            }
        }
    }

    /** All members send the password before any requires it. */
    private void addLogin() {
        if (!host.getsLogin()) {
            return;
        }
        String section = state.has(REQUIRE) ? "restapi" : "ctl";
        set(section + ".authentication.username", ADMIN);
        set(section + ".authentication.password_file", directory.secrets().resolve(ADMIN_FILE));
        if (state.has(REQUIRE)) {
            set("ctl.authentication", null);
            set("restapi.users.reader.role", ApiRole.READ.word());
            set("restapi.users.reader.password_file", directory.secrets().resolve(READER));
        }
    }

    /** All members trust the new CA before any presents a certificate from it. */
    private void addApiCertificate() {
        if (!host.getsApiCertificate()) {
            return;
        }
        boolean trustsBoth = host.hadApiCertificate() && !state.has(REQUIRE);
        set("ctl.cacert", trustsBoth ? bothAuthorities() : pki.caBundle());
        if (trustsBoth || state.has(SERVE)) {
            set("restapi.cafile", trustsBoth ? bothAuthorities() : pki.issuers());
        }
        if (state.has(SERVE)) {
            for (String section : List.of("restapi", "ctl")) {
                set(section + ".certfile", pki.certificate());
                set(section + ".keyfile", pki.key());
                set(section + ".keyfile_password", null);
                set(section + ".keyfile_password_file", null);
                set(section + ".keyfile_password_command", null);
            }
            // The owner's list may allow only RSA, and the new key is ECDSA.
            set("restapi.ciphers", null);
            if (!host.hadApiCertificate()) {
                set("restapi.allow_http", true);
            }
        }
    }

    private void addEmbeddedDcs() {
        String self = host.raftAddress().orElseThrow();
        set("raft.self_addr", self);
        HostPort listen = file.restapi().listen();
        if (!listen.host().equals(file.restapi().connectAddress().host())) {
            set("raft.bind_addr", listen.hostText() + self.substring(self.lastIndexOf(':')));
        }
        set(
                "raft.partner_addrs",
                state.hosts().stream()
                        .flatMap(other -> other.raftAddress().stream())
                        .toList());
        set("raft.auto_voters", true);
        set("raft.data_dir", raftDirectory());
        set("raft.cacert", pki.issuers());
        set("raft.cert", pki.certificate());
        set("raft.key", pki.key());
        if (state.has(FINISH)) {
            DcsSection.names().stream()
                    .filter(name -> DcsSide.ofSection(name) == DcsSide.EXTERNAL)
                    .forEach(name -> set(name, null));
        } else {
            set(DcsSection.FORMER, file.dcsSections().getLast().name());
        }
    }

    private void set(String setting, @Nullable Object value) {
        set(List.of(setting.split("\\.", -1)), value);
    }

    @SuppressWarnings("NullAway") // a null is a value here
    private void set(List<String> path, @Nullable Object value) {
        document = Maps.with(document, path, value instanceof Path ? value.toString() : value);
    }
}
