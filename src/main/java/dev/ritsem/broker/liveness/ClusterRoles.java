package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;

/** The Akka Cluster roles of nodes. */
public final class ClusterRoles {
  /** The role of nodes that are or can be metadata voters; one of them runs the controller. */
  public static final String VOTER = "voter";

  private static final String BROKER = "broker-";

  private static final String HEARTBEATS = "heartbeats-";

  private ClusterRoles() {}

  /** The role of a voter that is no broker, and takes heartbeats at this port. */
  public static String heartbeatsAt(int port) {
    return HEARTBEATS + port;
  }

  /** The port in a member's roles. */
  public static OptionalInt heartbeatPort(Collection<String> roles) {
    return roles.stream()
        .filter(role -> role.startsWith(HEARTBEATS))
        .mapToInt(role -> Integer.parseInt(role.substring(HEARTBEATS.length())))
        .findFirst();
  }

  /** The role of the member with this broker id. */
  public static String broker(BrokerId id) {
    return BROKER + id;
  }

  /** The broker id in a member's roles. */
  public static Optional<BrokerId> broker(Collection<String> roles) {
    return roles.stream()
        .filter(role -> role.startsWith(BROKER))
        .map(role -> new BrokerId(Integer.parseInt(role.substring(BROKER.length()))))
        .findFirst();
  }
}
