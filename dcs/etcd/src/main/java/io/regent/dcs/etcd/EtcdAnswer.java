package io.regent.dcs.etcd;

import io.regent.dcs.WriteAnswer;
import io.regent.dcs.adapter.HttpReply;
import io.regent.transport.json.Json;
import java.util.Map;
import java.util.Optional;

/**
 * What etcd says to a request.
 *
 * @param error why it did nothing; 0 when it did what was asked
 * @param node the key or folder that was asked for; empty after an error
 * @param afterDoubt as in {@link HttpReply}
 */
record EtcdAnswer(int error, Optional<EtcdNode> node, boolean afterDoubt) {

    private static final int NONE = 0;
    private static final int NOT_FOUND = 100;
    private static final int NOT_EQUAL = 101;
    private static final int EXISTS = 105;
    /** Who asks is not let in, which a new password may change. */
    private static final int UNAUTHORIZED = 110;
    /** From here on it is not the request that is at fault. */
    private static final int FIRST_OF_RAFT = 300;

    /** Understands an answer; empty when it is none to the request: anything else is a fault of that server. */
    static Optional<EtcdAnswer> of(HttpReply reply) {
        Map<String, Object> fields = Json.parseObject(reply.body()).orElse(Map.of());
        if (fields.get("node") instanceof Map<?, ?> node) {
            return Optional.of(new EtcdAnswer(NONE, Optional.of(new EtcdNode(node)), reply.afterDoubt()));
        }
        return fields.get("errorCode") instanceof Integer code
                        && (code == NOT_FOUND || code == NOT_EQUAL || code == EXISTS)
                ? Optional.of(new EtcdAnswer(code, Optional.empty(), reply.afterDoubt()))
                : Optional.empty();
    }

    /** Why etcd would never do what was asked, as when a key is a folder; empty when it says no such thing. */
    static Optional<String> refusal(HttpReply reply) {
        Map<String, Object> fields = Json.parseObject(reply.body()).orElse(Map.of());
        return of(reply).isEmpty()
                        && fields.get("errorCode") instanceof Integer code
                        && code >= NOT_FOUND
                        && code < FIRST_OF_RAFT
                        && code != UNAUTHORIZED
                ? Optional.of("etcd: " + fields.get("message") + " (" + fields.get("cause") + ")")
                : Optional.empty();
    }

    boolean isDone() {
        return error == NONE;
    }

    /** Whether there is no such key. */
    boolean isNotFound() {
        return error == NOT_FOUND;
    }

    /** What became of a conditional write. */
    WriteAnswer written() {
        return node.<WriteAnswer>map(key -> new WriteAnswer.Done(key.changed()))
                .orElseGet(() -> WriteAnswer.refused(afterDoubt));
    }
}
