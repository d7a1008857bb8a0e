package io.regent.it;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.regent.dcs.DcsBackend;
import io.regent.postgres.HbaLine;
import io.regent.postgres.os.DurableFile;
import io.regent.postgres.os.ShellWords;
import io.regent.postgres.os.Subprocess;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateFactory;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may import whom: the arrows of the design, which Maven's module graph alone cannot draw. */
class ArchitectureTest {

    private static final ImportOption PRODUCTION = location -> !location.contains("/test-classes/")
            && !location.contains("-tests.jar")
            && !location.contains("/io/regent/it/");

    static final JavaClasses REGENT =
            new ClassFileImporter().withImportOption(PRODUCTION).importPackages("io.regent");

    private static final String EMBEDDED = "io.regent.dcs.raft..";

    /** No I/O, no logger, no threads: same input, same output. */
    private static final String[] PURE = {
        "io.regent.postgres.wal",
        "io.regent.postgres.parameters",
        "io.regent.dcs.backup",
        "io.regent.cluster..",
        "io.regent.dcs.wire",
        "io.regent.dcs.raft.voters",
        "io.regent.agent.forecast",
        "io.regent.transport.json",
        "io.regent.dcs.raft.keys",
        "io.regent.restapi.health",
        "io.regent.restapi.status",
        "io.regent.restapi.summary",
        "io.regent.restapi.metrics",
        "io.regent.agent.decision..",
        "io.regent.agent.view",
        "io.regent.ctl.output",
        "io.regent.dcs.operation",
        "io.regent.operation..",
        "io.regent.agent.restore.plan",
        "io.regent.agent.[backup|restore|upgrade].operation",
        "io.regent.ctl.doctor",
        "io.regent.ctl.doctor.observation",
        "io.regent.ctl.usage",
    };

    /** What a turn knows, and what it makes of that. */
    private static final String[] DECISION = {"io.regent.agent.decision..", "io.regent.agent.view"};

    /** Where time may be asked for and things may be waited for, beside the stores. Everything else is handed the time. */
    private static final String[] CLOCKS = {
        "io.regent.dcs",
        "io.regent.dcs.adapter..",
        "io.regent.transport.http",
        "io.regent.transport.net",
        "io.regent.postgres.server..",
        "io.regent.postgres.sql..",
        "io.regent.postgres.local..",
        "io.regent.postgres.discarded..",
        "io.regent.postgres.repair..",
        "io.regent.restapi",
        "io.regent.restapi.client..",
        "io.regent.restapi.operations..",
        "io.regent.agent",
        "io.regent.agent.observation..",
        "io.regent.agent.execution..",
        "io.regent.agent.fence..",
        "io.regent.agent.setup",
        "io.regent.agent.member..",
        "io.regent.agent.journal..",
        "io.regent.ctl",
        "io.regent.ctl.[command|backup|restore]",
        "io.regent.ctl.patroni",
    };

    /** Each is a module in {@code agent/}. */
    private static final String FEATURES = "io.regent.agent.[backup|restore|upgrade|routing|citus]..";

    /** The programs, which put core and features together. Whatever is neither listed here nor a feature is core. */
    private static final String[] PROGRAMS = {
        "io.regent.agent",
        "io.regent.agent.[validation|certificates|setup|adoption|generation|recovery|leave|conversion]",
        "io.regent.ctl..",
    };

    @Test
    void the_core_uses_no_feature_and_no_program() {
        DescribedPredicate<JavaClass> outside =
                resideInAnyPackage(existing(FEATURES)).or(resideInAnyPackage(existing(PROGRAMS)));

        check(noClasses().that(not(outside)).should().dependOnClassesThat(outside), 100, FEATURES);
    }

    static Stream<Arguments> arrows() {
        return Stream.of(
                arrow("io.regent.postgres..", 20),
                arrow("io.regent.watchdog..", 2),
                arrow("io.regent.transport..", 20, "io.regent.postgres.tls", "io.regent.postgres.wal"),
                arrow("io.regent.dcs..", 30, "io.regent.transport..", "io.regent.postgres.wal"),
                arrow(
                        "io.regent.cluster..",
                        20,
                        "io.regent.dcs",
                        "io.regent.dcs.[backup|operation]",
                        "io.regent.postgres",
                        "io.regent.postgres.wal"),
                arrow(
                        "io.regent.settings..",
                        20,
                        "io.regent.cluster",
                        "io.regent.dcs",
                        "io.regent.postgres",
                        "io.regent.postgres.sql.survey",
                        "io.regent.postgres.wal",
                        "io.regent.restapi",
                        "io.regent.restapi.client",
                        "io.regent.watchdog"),
                arrow(
                        "io.regent.restapi..",
                        20,
                        "io.regent.cluster..",
                        "io.regent.dcs",
                        "io.regent.dcs.[audit|backup|operation|wire]",
                        "io.regent.transport..",
                        "io.regent.postgres",
                        "io.regent.postgres.wal"),
                arrow(
                        "io.regent.agent.view",
                        20,
                        "io.regent.cluster",
                        "io.regent.dcs",
                        "io.regent.postgres",
                        "io.regent.postgres.wal",
                        "io.regent.settings",
                        "io.regent.watchdog"),
                arrow(
                        "io.regent.agent.decision..",
                        30,
                        "io.regent.cluster",
                        "io.regent.agent.view",
                        "io.regent.dcs",
                        "io.regent.dcs.operation",
                        "io.regent.postgres",
                        "io.regent.postgres.wal",
                        "io.regent.settings",
                        "io.regent.watchdog"),
                arrow(
                        "io.regent.agent.cycle..",
                        3,
                        "io.regent.agent.decision..",
                        "io.regent.agent.view",
                        "io.regent.dcs",
                        "io.regent.postgres",
                        "io.regent.postgres.wal",
                        "io.regent.settings",
                        "io.regent.watchdog"),
                arrow(
                        "io.regent.operation..",
                        20,
                        "io.regent.cluster",
                        "io.regent.dcs",
                        "io.regent.dcs.[operation|wire]",
                        "io.regent.transport.json",
                        "io.regent.settings..",
                        "io.regent.restapi.[client|summary]",
                        "io.regent.postgres",
                        "io.regent.postgres.[catalogue|wal]"),
                // regentctl loads these, and has no daemon on its class path
                arrow(
                        "io.regent.agent.[backup|restore|upgrade].operation",
                        15,
                        "io.regent.agent.restore.plan",
                        "io.regent.operation..",
                        "io.regent.cluster",
                        "io.regent.dcs",
                        "io.regent.dcs.operation",
                        "io.regent.settings",
                        "io.regent.restapi.[client|summary]",
                        "io.regent.postgres",
                        "io.regent.postgres.wal"),
                arrow("io.regent.agent.restore.plan", 5, "io.regent.postgres", "io.regent.postgres.wal"),
                // like the module postgres, these know one server and no cluster
                arrow(
                        "io.regent.agent.[backup|restore|upgrade|citus].tool",
                        60,
                        "io.regent.agent.restore.plan",
                        "io.regent.postgres.."),
                arrow(
                        "io.regent.agent.[setup|adoption|generation]",
                        40,
                        "io.regent.agent.[backup|restore].tool",
                        "io.regent.cluster",
                        "io.regent.dcs..",
                        "io.regent.pki",
                        "io.regent.postgres..",
                        "io.regent.restapi..",
                        "io.regent.settings..",
                        "io.regent.transport.."),
                arrow("io.regent.pki..", 20, "io.regent.dcs", "io.regent.transport..", "io.regent.postgres.directory"),
                arrow(
                        "io.regent.ctl..",
                        10,
                        "io.regent.cluster..",
                        "io.regent.agent.[forecast|trace]",
                        "io.regent.agent.[backup|restore|upgrade].operation",
                        "io.regent.agent.restore.plan",
                        "io.regent.pki",
                        "io.regent.operation..",
                        "io.regent.dcs..",
                        "io.regent.transport..",
                        "io.regent.settings..",
                        "io.regent.restapi.client..",
                        "io.regent.restapi.summary",
                        "io.regent.postgres",
                        "io.regent.postgres.catalogue",
                        "io.regent.postgres.wal",
                        "io.regent.postgres.sql.."));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("arrows")
    void a_module_uses_only_what_the_design_lets_it_use(String module, int atLeast, String[] allowed) {
        check(
                classes()
                        .that()
                        .resideInAPackage(module)
                        .should()
                        .onlyDependOnClassesThat(
                                resideInAnyPackage(existing(allowed)).or(not(resideInAPackage("io.regent..")))),
                atLeast,
                module);
    }

    /** Client libraries stay behind the adapter that translates them. */
    static Stream<Arguments> libraries() {
        return Stream.of(
                library("io.etcd..", "io.regent.dcs.etcd3.."),
                library("io.grpc..", "io.regent.dcs.etcd3.."),
                library("io.netty..", "io.regent.dcs.etcd3.."),
                library("org.apache.ratis..", "io.regent.dcs.raft.member"),
                library("org.apache.hc..", "io.regent.transport.http"),
                library("org.bouncycastle..", "io.regent.pki", "io.regent.transport.pem", "io.regent.dcs.raft.link"),
                library("software.amazon..", "io.regent.ctl.patroni"),
                library("inet.ipaddr..", "io.regent.postgres"),
                library("io.airlift..", "io.regent.agent.restore.tool"),
                library("com.github.difflib..", "io.regent.ctl.output"),
                library("io.undertow..", "io.regent.restapi.."),
                library("picocli..", "io.regent.ctl.usage..", "io.regent.agent", "io.regent.agent.[setup|leave]"),
                library(
                        "org.snakeyaml..",
                        "io.regent.settings..",
                        "io.regent.ctl.output..",
                        "io.regent.dcs.kubernetes"),
                library("org.postgresql..", "io.regent.postgres.."),
                library("java.sql..", "io.regent.postgres..", "io.regent.agent.[backup|restore|upgrade|citus].tool"),
                library(
                        "com.sun.jna..",
                        "io.regent.postgres.os",
                        "io.regent.postgres.server..",
                        "io.regent.watchdog.linux..",
                        "io.regent.agent.."),
                library("ch.qos.logback..", "io.regent.agent.."));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("libraries")
    void a_client_library_is_known_to_its_adapter_only(String library, String[] adapters) {
        assertThat(REGENT.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
                .map(Dependency::getTargetClass)
                .as("uses of " + library)
                .anyMatch(resideInAPackage(library));
        check(
                noClasses()
                        .that()
                        .resideOutsideOfPackages(existing(adapters))
                        .should()
                        .dependOnClassesThat(resideInAPackage(library)),
                50,
                "io.regent..");
    }

    /** A signature only tests whether two keys are a pair, and a derivation is one call of the JDK's HKDF or PBKDF2. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            javax.crypto.Mac|org.bouncycastle.crypto.(macs|generators|signers|digests)..*;
            org.bouncycastle.asn1.ASN1(InputStream|StreamParser|Primitive|Sequence|Set|TaggedObject);
            java.security.Signature;               Keys TlsIdentity
            javax.crypto.(KDF|SecretKeyFactory);   BundleTransfer CachedPbkdf2 PasswordIdentity RunningHosts
            """)
    void no_class_parses_asn1_or_builds_a_key_derivation_or_a_request_signature(
            String primitives, @Nullable String users) {
        assertThat(REGENT.stream()
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .filter(use -> use.getTargetClass().getName().matches(primitives))
                        .map(use -> use.getOriginClass().getSimpleName())
                        .distinct())
                .containsExactlyInAnyOrder(users == null ? new String[0] : users.split(" "));
    }

    @Test
    void the_decision_depends_on_values_and_the_language_only() {
        check(
                classes()
                        .that()
                        .resideInAnyPackage(existing(DECISION))
                        .should()
                        .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.regent..",
                                "java.lang..",
                                "java.time..",
                                "java.util",
                                "java.util.function",
                                "java.util.stream",
                                "org.jspecify.annotations")),
                30,
                "io.regent.agent.decision..");
    }

    @Test
    void the_decision_uses_no_port() {
        check(
                noClasses()
                        .that()
                        .resideInAnyPackage(existing(DECISION))
                        .should()
                        .dependOnClassesThat(describe(
                                "are ports",
                                type -> type.getPackageName().matches("io\\.regent\\.(dcs|postgres|watchdog)")
                                        && type.isInterface()
                                        && !isSealed(type))),
                30,
                "io.regent.agent.decision..");
    }

    @ParameterizedTest
    @MethodSource("purePackages")
    void a_pure_package_does_no_input_or_output(String pure) {
        DescribedPredicate<JavaClass> outside = resideInAnyPackage(
                        "java.io..", "java.nio..", "java.net..", "java.sql..", "java.util.concurrent..", "org.slf4j..")
                .and(not(type(IOException.class)))
                .and(not(type(UncheckedIOException.class)))
                .and(not(resideInAPackage("java.nio.charset..")))
                .and(not(type(URLDecoder.class)))
                .and(not(type(URLEncoder.class)))
                .and(not(type(Serializable.class)));
        check(noClasses().that().resideInAPackage(pure).should().dependOnClassesThat(outside), 1, pure);
    }

    static Stream<String> purePackages() {
        return Stream.of(PURE);
    }

    @Test
    void time_and_chance_come_from_named_places() {
        check(
                noClasses()
                        .that()
                        .resideOutsideOfPackages(Stream.concat(Stream.of(existing(CLOCKS)), stores())
                                .toArray(String[]::new))
                        .should()
                        .callMethod(System.class, "nanoTime")
                        .orShould()
                        .callMethod(System.class, "currentTimeMillis")
                        .orShould()
                        .callMethod(Instant.class, "now")
                        .orShould()
                        .callMethod(LocalDateTime.class, "now")
                        .orShould()
                        .callMethod(OffsetDateTime.class, "now")
                        .orShould()
                        .callMethod(ZonedDateTime.class, "now")
                        .orShould()
                        .callMethod(Clock.class, "systemUTC")
                        .orShould()
                        .callConstructor(Random.class),
                50,
                "io.regent..");
    }

    @Test
    void certificates_are_decoded_in_one_place() {
        check(
                noClasses()
                        .that()
                        .resideOutsideOfPackages(existing("io.regent.transport.pem"))
                        .should()
                        .dependOnClassesThat(type(CertificateFactory.class)),
                50,
                "io.regent..");
    }

    @Test
    void processes_are_started_in_one_place() {
        assertThat(users(ProcessBuilder.class, "start|startPipeline")).containsExactly(Subprocess.class.getName());
        assertThat(users(Runtime.class, "exec")).isEmpty();
    }

    @Test
    void files_are_synced_in_one_place() {
        assertThat(users(FileChannel.class, "force")).containsExactly(DurableFile.class.getName());
        assertThat(users(FileDescriptor.class, "sync")).isEmpty();
        assertThat(users(StandardOpenOption.class, "D?SYNC")).isEmpty();
    }

    /** The classes that call, refer to or read a member of the owner whose name matches. */
    private static Stream<String> users(Class<?> owner, String member) {
        return REGENT.stream()
                .filter(type -> type.getAccessesFromSelf().stream()
                        .anyMatch(access -> access.getTargetOwner().isEquivalentTo(owner)
                                && access.getName().matches(member)))
                .map(JavaClass::getName);
    }

    @Test
    void words_are_quoted_for_a_shell_in_one_place() {
        assertThat(REGENT.stream().filter(type -> hasConstant(type, "'\\''")).map(JavaClass::getName))
                .containsExactly(ShellWords.class.getName());
    }

    /** Looks for the regular expression that every tokenizer of these files needs: a quoted part, or something else. */
    @Test
    void pg_hba_lines_are_split_in_one_place() {
        assertThat(REGENT.stream()
                        .filter(type -> hasConstant(type, "(?:\"[^\"]*\"|"))
                        .map(JavaClass::getName))
                .containsExactly(HbaLine.class.getName());
    }

    private static boolean hasConstant(JavaClass type, String text) {
        try (var classFile = type.getSource().orElseThrow().getUri().toURL().openStream()) {
            return new String(classFile.readAllBytes(), StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void nobody_sleeps() {
        check(noClasses().should().callMethod(Thread.class, "sleep", long.class), 50, "io.regent..");
    }

    @Test
    void only_programs_print() {
        check(
                noClasses()
                        .that()
                        .resideOutsideOfPackages(existing("io.regent.ctl..", "io.regent.agent"))
                        .should()
                        .accessField(System.class, "out")
                        .orShould()
                        .accessField(System.class, "err"),
                50,
                "io.regent..");
    }

    /** The packages of all stores. */
    private static Stream<String> stores() {
        return REGENT.that(assignableTo(DcsBackend.class)).stream()
                .filter(type -> !type.isInterface())
                .map(type -> type.getPackageName() + "..")
                .distinct();
    }

    static Stream<String> adapters() {
        return stores().filter(store -> !store.equals(EMBEDDED));
    }

    @ParameterizedTest
    @MethodSource("adapters")
    void an_adapter_is_imported_by_nobody(String adapter) {
        check(
                noClasses()
                        .that()
                        .resideOutsideOfPackage(adapter)
                        .should()
                        .dependOnClassesThat(resideInAPackage(adapter)),
                50,
                "io.regent..");
    }

    @Test
    void the_embedded_dcs_is_known_to_those_only_who_look_after_it() {
        check(
                noClasses()
                        .that()
                        .resideOutsideOfPackages(existing(EMBEDDED, "io.regent.ctl..", "io.regent.agent.setup"))
                        .should()
                        .dependOnClassesThat(resideInAPackage(EMBEDDED)),
                50,
                "io.regent..");
    }

    @Test
    void packages_are_free_of_cycles() {
        check(slices().matching("io.regent.(**)").should().beFreeOfCycles(), 50, "io.regent..");
    }

    @Test
    void every_package_is_null_marked() {
        var packages = REGENT.stream()
                .map(JavaClass::getPackage)
                .filter(found -> !found.getClasses().isEmpty())
                .distinct()
                .toList();

        assertThat(packages).hasSizeGreaterThan(2);
        assertThat(packages)
                .allSatisfy(found -> assertThat(found.isAnnotatedWith(NullMarked.class))
                        .as(found.getName())
                        .isTrue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.regent.agent.decison..", "io.regent.agent.[setup|adoptoin]"})
    void a_rule_on_a_misspelt_package_fails(String misspelt) {
        assertThatThrownBy(
                        () -> a_module_uses_only_what_the_design_lets_it_use(misspelt, 0, new String[] {"io.regent.."}))
                .hasMessageContaining("packages without classes");
    }

    /** A rule that looks at nothing proves nothing, so each says how many classes it must have seen. */
    private static void check(ArchRule rule, int atLeast, String seen) {
        assertThat(REGENT.that(resideInAnyPackage(existing(seen))).size())
                .as("classes in " + seen)
                .isGreaterThanOrEqualTo(atLeast);
        rule.check(REGENT);
    }

    /** Returns the patterns, and fails if one of them, or one of its alternatives, matches no class. */
    private static String[] existing(String... patterns) {
        assertThat(Stream.of(patterns).flatMap(ArchitectureTest::alternatives))
                .as("packages without classes")
                .filteredOn(pattern -> REGENT.that(resideInAPackage(pattern)).isEmpty())
                .isEmpty();
        return patterns;
    }

    /** {@code a.[b|c]} stands for {@code a.b} and {@code a.c}. */
    private static Stream<String> alternatives(String pattern) {
        String[] parts = pattern.split("[\\[\\]]", -1);
        return parts.length == 1
                ? Stream.of(pattern)
                : Stream.of(parts[1].split("\\|", -1)).map(name -> parts[0] + name + parts[2]);
    }

    private static boolean isSealed(JavaClass type) {
        return type.reflect().isSealed();
    }

    private static Arguments arrow(String module, int atLeast, String... allowed) {
        return Arguments.of(
                module,
                atLeast,
                Stream.concat(
                                Stream.of(module, "io.regent.postgres.error", "io.regent.postgres.os"),
                                Stream.of(allowed))
                        .toArray(String[]::new));
    }

    private static Arguments library(String library, String... adapters) {
        return Arguments.of(library, adapters);
    }
}
