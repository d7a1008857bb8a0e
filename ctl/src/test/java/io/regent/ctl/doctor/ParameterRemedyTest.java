package io.regent.ctl.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cluster.doctor.DoctorReport;
import io.regent.dcs.MemberName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Advice changes a parameter in the place that takes precedence. */
class ParameterRemedyTest {

    private static final String FSYNC = "postgresql.parameters.fsync";

    @Test
    void a_value_from_alter_system_is_reset() {
        assertThat(advice(new Patient(), Patient.PG_2, "postgresql.auto.conf"))
                .contains("on pg-2, where /data/postgresql.auto.conf", "ALTER SYSTEM RESET fsync;");
    }

    @Test
    void the_local_file_overrides_the_dynamic_configuration() {
        var patient =
                new Patient().file("postgresql.parameters_primary.fsync", false).shared(FSYNC, false);

        assertThat(advice(patient, Patient.PG_1, "postgresql.conf"))
                .contains("in /etc/regent/regent.yml of pg-1", "parameters_primary:", "reload demo")
                .doesNotContain("edit-config");
    }

    @Test
    void a_generated_value_that_the_dynamic_configuration_lacks_is_in_that_members_file() {
        assertThat(advice(new Patient().shared(FSYNC, true), Patient.PG_2, "postgresql.conf"))
                .contains("in the configuration of pg-2")
                .doesNotContain("edit-config");
    }

    @Test
    void everything_else_is_changed_in_the_dynamic_configuration() {
        assertThat(List.of(
                        advice(new Patient().shared(FSYNC, false), Patient.PG_2, "postgresql.conf"),
                        advice(new Patient(), Patient.PG_2, "postgresql.base.conf")))
                .allSatisfy(text -> assertThat(text)
                        .contains("edit-config demo -s " + FSYNC + "=on")
                        .doesNotContain("reload"));
    }

    private static String advice(Patient patient, MemberName member, String file) {
        patient.setting(member, "fsync", "off").parameterFile(member, "fsync", "/data/" + file);
        return new DoctorReport("demo", Diagnosis.of(patient.seen())).text();
    }
}
