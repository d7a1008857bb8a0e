package io.regent.pki;

import io.regent.dcs.HostPort;
import io.regent.pki.EnrollmentMessages.Join;
import io.regent.pki.EnrollmentMessages.Joined;
import io.regent.pki.EnrollmentMessages.Order;
import io.regent.pki.EnrollmentMessages.Preview;
import io.regent.pki.EnrollmentMessages.Previewed;
import io.regent.pki.EnrollmentMessages.Withdraw;
import io.regent.pki.EnrollmentMessages.Withdrawn;
import java.util.List;
import java.util.Map;

/** The joining host's side of {@link Enrollment}. Its private key is created here and never sent. */
public record EnrollmentClient(HostPort member, JoinToken token, Applicant host) {
    /** Checks the CA, the token and the name, and returns the join document without secrets. Changes nothing. */
    public Map<String, Object> preview(Map<String, Object> details) {
        return route().send(Previewed.class, new Order("preview"), host, new Preview(token.text(), details))
                .document();
    }

    /** Spends the token, writes the files, and returns the join document. It can be repeated while the directory keeps its key. */
    public Map<String, Object> enroll(PkiDirectory directory, Map<String, Object> details) {
        directory.createKey();
        var join = new Join(token.text(), details, directory.signingRequest(host.name()));
        Joined response = route().send(Joined.class, new Order("join"), host, join);
        directory.saveCertificate(response.certificate());
        if (host.witness()) {
            directory.save(response.contacts());
        }
        directory.save(response.state());
        return response.document();
    }

    /** Undoes {@link #enroll}, if it took effect: frees the name and revokes the certificate. The token stays spent. */
    public void withdraw(PkiDirectory directory) {
        var withdraw = new Withdraw(token.text(), directory.signingRequest(host.name()));
        route().send(Withdrawn.class, new Order("withdraw"), host, withdraw);
    }

    private EnrollmentRoute route() {
        return new EnrollmentRoute(member, List.of(token.pin()));
    }
}
