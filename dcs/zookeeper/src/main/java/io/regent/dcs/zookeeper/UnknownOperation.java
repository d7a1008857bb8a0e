package io.regent.dcs.zookeeper;

import java.io.IOException;

/** A server is too old for what it was asked. It closes the connection after saying so. */
final class UnknownOperation extends IOException {

    private static final long serialVersionUID = 1L;

    UnknownOperation() {
        super("the ZooKeeper server does not support the operation");
    }
}
