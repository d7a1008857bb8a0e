package io.regent.settings;

import static io.regent.settings.GivenSettings.loaded;
import static io.regent.settings.GivenSettings.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.settings.VipSettings.AddressSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VipSettingsTest {

    @Test
    void without_the_section_there_is_no_address() {
        assertThat(settings("").vip()).isEqualTo(VipSettings.NONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "['10.0.0.100/24', 'fd00::100/64']",
                "'10.0.0.100/24,fd00::100/64'",
                "' 10.0.0.100/24 , fd00::100/64 '"
            })
    void addresses_of_both_kinds_are_a_list_or_a_text(String addresses) {
        AddressSet leader = settings("vip: {interface: eth0, address: " + addresses + "}")
                .vip()
                .leader()
                .orElseThrow();

        assertThat(leader.networkInterface()).isEqualTo("eth0");
        assertThat(leader.addresses())
                .extracting(Object::toString)
                .containsExactly("10.0.0.100/24", "fd00:0:0:0:0:0:0:100/64");
    }

    @Test
    void the_address_of_a_standby_is_on_the_same_interface_unless_it_has_one() {
        assertThat(replicaInterface("{address: 10.0.0.101/24}")).contains("eth0");
        assertThat(replicaInterface("{address: 10.0.0.101/24, interface: eth1}"))
                .contains("eth1");
    }

    private static Optional<String> replicaInterface(String replica) {
        return settings("vip: {address: 10.0.0.100/24, interface: eth0, replica: " + replica + "}")
                .vip()
                .replica()
                .map(AddressSet::networkInterface);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {address: 10.0.0.100, interface: eth0}          | vip.address: '10.0.0.100' is not allowed, it must be a unicast IP address
                    {address: db.example.org/24, interface: eth0}   | vip.address: 'db.example.org/24' is not allowed
                    {address: 10.0.0.100/33, interface: eth0}       | vip.address: '10.0.0.100/33' is not allowed
                    {address: 127.0.0.1/8, interface: eth0}         | vip.address: '127.0.0.1/8' is not allowed
                    {address: 224.0.0.1/24, interface: eth0}        | vip.address: '224.0.0.1/24' is not allowed
                    {address: 10.0.0.100/24}                        | vip.interface: is missing, it must be the network interface
                    {interface: eth0}                               | vip.address: is missing
                    {address: 10.0.0.100/24, interface: 'eth0:1'}   | vip.interface: 'eth0:1' is not allowed, it must be the name of a network interface
                    {address: 10.0.0.11/24, interface: eth0}        | postgresql.connect_address: 10.0.0.11:5432 is not allowed, it must be a permanent address of this host
                    {address: 10.0.0.9/24, interface: eth0, replica: {address: 10.0.0.9/24}} | vip: lists the same virtual IP twice
                    """)
    void what_cannot_be_is_refused_and_said(String section, String problem) {
        assertThatThrownBy(() -> settings("vip: " + section))
                .isInstanceOfSatisfying(
                        InvalidSettings.class,
                        e -> assertThat(e.faults())
                                .extracting(Object::toString)
                                .anyMatch(fault -> fault.startsWith(problem)));
    }

    @ParameterizedTest
    @CsvSource({
        "'*:5432', true",
        "'0.0.0.0:5432', true",
        "'10.0.0.11,10.0.0.100:5432', true",
        "'10.0.0.11:5432', false",
        "'[::]:5432', false"
    })
    void a_server_that_does_not_listen_there_is_warned_about(String listen, boolean listens) {
        var warnings = loaded("{vip: {address: 10.0.0.100/24, interface: eth0}, postgresql: {listen: '%s'}}"
                        .formatted(listen))
                .warnings();

        assertThat(warnings.stream().noneMatch(warning -> warning.contains("the virtual IP 10.0.0.100")))
                .as(warnings.toString())
                .isEqualTo(listens);
    }
}
