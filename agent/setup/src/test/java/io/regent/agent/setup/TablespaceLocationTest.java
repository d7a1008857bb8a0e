package io.regent.agent.setup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.postgres.os.OsUser;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check only looks at the paths. */
class TablespaceLocationTest {

    private final AgentUser user = new AgentUser(OsUser.nobody());

    @ParameterizedTest
    @ValueSource(strings = {"/etc/absent.d", "/srv/../etc/absent.d", "/usr/lib/absent/deeper", "/var/lib", "relative"})
    void a_location_among_the_directories_of_the_system_is_left_to_root(String location) {
        assertThatThrownBy(() -> TablespaceLocation.requireSafe(Path.of(location), user))
                .hasMessageContaining("install -d -o nobody -m 700 " + location);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mnt/fast/tablespace", "/ssd", "/etcetera/tablespace", "/var/tmp/absent/tablespace"})
    void a_volume_or_a_directory_open_to_the_user_is_accepted(String location) {
        assertThatCode(() -> TablespaceLocation.requireSafe(Path.of(location), user))
                .doesNotThrowAnyException();
    }
}
