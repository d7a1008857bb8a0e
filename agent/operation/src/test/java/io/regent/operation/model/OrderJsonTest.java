package io.regent.operation.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.dcs.MemberName;
import io.regent.postgres.restore.plan.RestoreTarget;
import io.regent.postgres.wal.Timeline;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class OrderJsonTest {

    static Stream<Order> orders() {
        return Stream.of(
                new Order.StartRestore(
                        new RestoreTarget.RestorePoint("zwei; 'ü'"),
                        Optional.of(new Timeline(3)),
                        Optional.of(new MemberName("pg-2")),
                        true,
                        Order.AfterCheck.ASK),
                new Order.StartRollout(
                        List.of("work_mem=8MB"), Optional.of("0.3.0"), true, Optional.of(List.of("settings"))),
                new Order.RemoveOldData("20270103-140500"),
                Order.OnRestore.CONFIRM,
                Order.OnRollout.ABORT);
    }

    @ParameterizedTest
    @MethodSource("orders")
    void an_agent_reads_the_order_that_regentctl_has_sent(Order order) {
        var sent = new Submission(
                order, "1", "ann@db1", Optional.of(""), Duration.ofSeconds(7), ZoneId.of("Europe/Berlin"));

        assertThat(parse(Json.compact(OrderJson.of(sent)))).isEqualTo(sent);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "order":"begin"                                               | order: "begin" is not allowed
            "order":"confirm"                                             | after: is missing
            "order":"abort","timeout":0                                   | timeout: 0 is not allowed
            "order":"abort","zone":"Mars"                                 | zone: "Mars" is not allowed
            "order":"start","then":"ask","target":"noon"                  | target: "noon" is not allowed
            "order":"start","then":"ask","target":"latest","beside":"yes" | beside: "yes" is not allowed
            "order":"start","then":"ask","target":"latest","besides":true | besides: unknown field
            """)
    void an_invalid_field_is_named(String fields, String message) {
        assertThatThrownBy(() -> parse("{\"operation\":\"restore\",%s}".formatted(fields)))
                .hasMessageStartingWith(message);
    }

    private static Submission parse(String body) {
        return OrderJson.parse(Json.parseObject(body).orElseThrow(), "default", "api");
    }
}
