package dev.ritsem.broker.akkainternal;

import java.util.List;
import java.util.stream.Stream;

/** Akka's own actors that stay stopped if they stop, and without which a node cannot work. */
public final class SystemActors {
  /** Their paths, with wildcards. A node has only those that it uses. */
  public static final List<String> ESSENTIAL =
      Stream.of(
              "eventstream",
              "recoveryPermitter",
              "clusterCommandManager",
              "clusterEventBusListener",
              "clusterStateSubscriptions",
              "cluster/heartbeatReceiver",
              "cluster/core/daemon/heartbeatSender",
              "cluster/core/daemon/downingProvider",
              "cluster/core/daemon/downingProvider/resolver",
              "sharding/*",
              "*ShardCommandDelegator")
          .map(path -> "/system/" + path)
          .toList();

  private SystemActors() {}
}
