package io.regent.dcs.zookeeper;

import io.regent.dcs.Versioned;
import io.regent.dcs.adapter.OwnedKey;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetDataResponse;

/**
 * A node as a server shows it. Its revision is the change that wrote it last, which no other change has ever had, while its version
 * begins anew when the node does.
 */
record ZooKeeperNode(String value, Stat stat) {

    static ZooKeeperNode of(GetDataResponse found) {
        byte[] data = found.getData();
        return new ZooKeeperNode(data == null ? "" : new String(data, StandardCharsets.UTF_8), found.getStat());
    }

    OwnedKey owned() {
        return new OwnedKey(value, stat.getMzxid(), owner());
    }

    Versioned<String> versioned() {
        return new Versioned<>(value, stat.getMzxid());
    }

    /** The session that the node ends with. */
    Optional<String> owner() {
        return Optional.of(stat.getEphemeralOwner())
                .filter(session -> session != 0)
                .map(ZooKeeperSession::nameOf);
    }
}
