package dev.ritsem.broker.server.handler.group;

import dev.ritsem.broker.server.RequestContext;
import java.net.InetAddress;

/** The client's id and address, as groups store them with their members. */
record GroupClientInfo(String id, String host) {
  /** The address of a client in the same JVM. */
  private static final String SAME_JVM = "/127.0.0.1";

  static GroupClientInfo of(RequestContext context) {
    String id = context.clientId();
    InetAddress address = context.connection().remoteAddress();
    return new GroupClientInfo(
        id == null ? "" : id, address == null ? SAME_JVM : "/" + address.getHostAddress());
  }
}
