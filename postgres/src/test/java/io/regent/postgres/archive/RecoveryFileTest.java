package io.regent.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.postgres.BackupRepository;
import io.regent.postgres.BackupSecrets;
import io.regent.postgres.PgBackRestOptions;
import io.regent.postgres.directory.FileMoves;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryFileTest {

    /** Operators keep this format for years, so every later release must read it. */
    private static final String FIRST_FORMAT = """
            # Regent's recovery file. It contains secrets: keep a copy in a safe place outside the cluster.
            # Restore with Regent:  regent init --restore --recovery-file THIS_FILE
            # Or with pgBackRest:   pgbackrest --config=THIS_FILE info

            [global]
            log-level-file=off
            repo1-type=s3
            repo1-s3-bucket=acme
            repo1-path=/main
            repo1-s3-region=us-east-1
            repo1-s3-endpoint=store
            repo1-s3-uri-style=path
            repo1-storage-ca-file=/etc/ca.pem
            repo1-cipher-type=aes-256-cbc
            repo2-cipher-type=aes-256-cbc
            repo2-path=/second
            repo1-cipher-pass=open sesame
            repo1-s3-key=id
            repo1-s3-key-secret=hush=
            repo2-cipher-pass=open sesame

            [regent:recovery]
            format=1
            repository=s3://acme/main?endpoint=store&ca_file=/etc/ca.pem
            cluster=shop
            stanza=main
            locale=de_DE.UTF-8
            tablespace=/srv/fast disk
            ca=-----BEGIN CERTIFICATE-----
            ca=AAA=
            ca=-----END CERTIFICATE-----
            id=3910-a33b-7d50
            """;

    private final RecoveryFile file = new RecoveryFile(
            "shop",
            "main",
            BackupRepository.parse("s3://acme/main?endpoint=store&ca_file=/etc/ca.pem")
                    .orElseThrow(),
            PgBackRestOptions.parse(true, "repo2-path=/second\nprocess-max=4"),
            BackupSecrets.in(Map.of(
                    "PGBACKREST_REPO1_CIPHER_PASS", "open sesame",
                    "AWS_ACCESS_KEY_ID", "id",
                    "AWS_SECRET_ACCESS_KEY", "hush=")),
            "-----BEGIN CERTIFICATE-----\r\nAAA=\r\n-----END CERTIFICATE-----\r\n",
            List.of("C", "de_DE.UTF-8", "C.utf8"),
            List.of("/srv/fast disk", "/srv/x\nrepository=/other"));

    @Test
    void it_is_written_and_read_in_the_first_format() {
        assertThat(file.text()).isEqualTo(FIRST_FORMAT);
        assertThat(RecoveryFile.parse(FIRST_FORMAT)).isEqualTo(file);
        assertThat(RecoveryFile.parse(FIRST_FORMAT.replace("\n", "\r\n"))).isEqualTo(file);
        assertThat(file.toString()).doesNotContain("sesame", "hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            acme        | other       | true
            hush=       | word        | true
            de_DE       | fr_FR       | true
            fast disk   | slow        | true
            AAA=        | BBB=        | true
            /second     | /third      | true
            /etc/ca.pem | /srv/ca.pem | false
            """)
    void the_id_changes_when_a_copy_is_outdated(String before, String after, boolean isOutdated) {
        String id = RecoveryFile.parse(FIRST_FORMAT.replace(before, after)).id();

        assertThat(!id.equals(file.id())).isEqualTo(isOutdated);
    }

    @Test
    void the_file_of_another_repository_is_kept(@TempDir Path secrets) throws IOException {
        Path path = secrets.resolve(RecoveryFile.NAME);
        Path kept = secrets.resolve("backup.recovery.old-3910-a33b-7d50");
        RecoveryFile moved =
                RecoveryFile.parse(FIRST_FORMAT.replace("acme", "other").replace("hush=", "word"));

        file.writeTo(path);
        moved.writeTo(path);
        moved.writeTo(path);

        assertThat(FileMoves.entries(secrets)).containsExactly(path, kept);
        assertThat(path).hasContent(moved.text());
        assertThat(kept).hasContent(FIRST_FORMAT);
        assertThat(Files.getPosixFilePermissions(kept)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @ParameterizedTest
    @CsvSource({"hush=, word", "/etc/ca.pem, /srv/ca.pem", "[regent:recovery], damaged"})
    void any_other_file_is_replaced(String before, String after, @TempDir Path secrets) throws IOException {
        Path path = Files.writeString(secrets.resolve(RecoveryFile.NAME), FIRST_FORMAT.replace(before, after));

        file.writeTo(path);

        assertThat(FileMoves.entries(secrets)).containsExactly(path);
        assertThat(path).hasContent(FIRST_FORMAT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [regent:recovery] | #            | lacks the section
            format=1          | format=2     | a later release
            id=               | #            | lacks the line id=
            repo2-path        | repo2-host   | repo2-host is not allowed
            """)
    void another_file_is_refused_without_showing_a_secret(String before, String after, String reason) {
        assertThatThrownBy(() -> RecoveryFile.parse(FIRST_FORMAT.replace(before, after)))
                .hasMessageContaining(reason)
                .hasMessageNotContainingAny("sesame", "hush");
    }

    @Test
    void a_secret_cannot_add_a_line() {
        assertThatThrownBy(() -> BackupSecrets.in(Map.of("PGBACKREST_REPO2_S3_KEY", "hush\nrepo1-path=/x")))
                .hasMessageContaining("PGBACKREST_REPO2_S3_KEY")
                .hasMessageNotContaining("hush");
    }
}
