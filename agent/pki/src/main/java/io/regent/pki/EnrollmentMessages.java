package io.regent.pki;

import java.util.Map;

/** The bodies of {@code POST /enroll}. A request also has the fields of {@link Order} and, except for a renewal, of {@link Applicant}. */
interface EnrollmentMessages {

    record Order(String order) {}

    record Preview(String token, Map<String, Object> details) {}

    record Previewed(Map<String, Object> document) {}

    record Join(String token, Map<String, Object> details, String csr) {}

    record Joined(String certificate, PkiState state, Contacts contacts, Map<String, Object> document) {}

    record Withdraw(String token, String csr) {}

    record Withdrawn() {}

    record Renew(String key) {}

    record Renewed(String certificate) {}
}
