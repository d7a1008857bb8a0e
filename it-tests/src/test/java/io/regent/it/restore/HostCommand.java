package io.regent.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Shell;
import java.util.List;
import java.util.stream.Stream;

/** {@code regent} with options, typed on the host of a member. */
record HostCommand(Node node) {

    List<String> words(String... options) {
        return Stream.concat(
                        Stream.of(
                                Product.REGENT.agent().toString(),
                                node.configuration().toString()),
                        Stream.of(options))
                .toList();
    }

    String succeeds(String... options) {
        return Shell.runUnprivileged(words(options), ProcessCluster.environment(Product.REGENT))
                .orFail();
    }

    String refusal(String... options) {
        Shell.Result result = Shell.runUnprivileged(words(options), ProcessCluster.environment(Product.REGENT));
        assertThat(result.code()).as(result.output()).isEqualTo(1);
        return result.output();
    }
}
