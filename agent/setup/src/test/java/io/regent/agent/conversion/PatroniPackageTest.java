package io.regent.agent.conversion;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.DocumentPatch;
import io.regent.settings.Maps;
import io.regent.settings.yaml.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A converted member needs nothing from Debian's package of Patroni. */
class PatroniPackageTest {

    @Test
    void debians_scripts_give_way_and_the_operators_methods_stay() {
        Map<String, Object> file = document("""
                bootstrap:
                  method: pg_createcluster
                  pg_createcluster: {command: /usr/share/patroni/pg_createcluster_patroni}
                  dcs: {ttl: 30}
                postgresql:
                  data_dir: /data
                  create_replica_method: [mine, pg_clonecluster, basebackup]
                  mine: {command: /usr/local/bin/clone}
                  pg_clonecluster: {command: /usr/share/patroni/pg_clonecluster_patroni}
                """);

        for (var setting : PatroniPackage.withoutScripts(file).entrySet()) {
            file = DocumentPatch.set(file, setting.getKey(), setting.getValue().orElse(null));
        }

        assertThat(file).isEqualTo(document("""
                bootstrap:
                  dcs: {ttl: 30}
                postgresql:
                  data_dir: /data
                  create_replica_methods: [mine, basebackup]
                  mine: {command: /usr/local/bin/clone}
                """));
        assertThat(PatroniPackage.withoutScripts(file)).isEmpty();
    }

    @Test
    void only_a_service_from_patronis_template_needs_a_copy_of_it(@TempDir Path root) throws IOException {
        Path template =
                Files.createDirectories(root.resolve("lib/systemd/system")).resolve("patroni@.service");
        Path own = Files.createDirectories(root.resolve("etc/systemd/system")).resolve("patroni@15-a.service");
        Files.writeString(template, "Description=Patroni instance %i");
        assertThat(PatroniPackage.unitCommand(root, "patroni@15-a")).contains("cp " + template + " " + own);
        assertThat(PatroniPackage.unitCommand(root, "regent")).isEmpty();

        Files.createFile(own);
        assertThat(PatroniPackage.unitCommand(root, "patroni@15-a")).isEmpty();

        Files.writeString(template, "Description=Regent in Patroni's place");
        assertThat(PatroniPackage.unitCommand(root, "patroni@15-b")).isEmpty();
    }

    private static Map<String, Object> document(String yaml) {
        return Yaml.read(yaml).value() instanceof Map<?, ?> map ? Maps.withTextKeys(map) : Map.of();
    }
}
