package dev.ritsem.node.internal.feature;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.forwarding.UserResponses;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.registryclient.SchemaSettings;
import dev.ritsem.wire.routing.BrokerClient;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** The schemas of the records that a node shows. */
final class NodeSchemas {
  /** How long readers of records wait for schemas. */
  private static final Duration WAIT = Duration.ofSeconds(3);

  private NodeSchemas() {}

  /**
   * The decoder of each reader: with the registry of the settings, else with that of the cluster,
   * which checks the reader's permissions.
   */
  static Function<RequestAccess, SchemaDecoder> decoders(
      NodeContext node, UserResponses responses) {
    long cacheBytes = MemoryArea.SCHEMA_CACHE.bytes(node.settings());
    Optional<SchemaDecoder> other =
        SchemaDecoder.of(
            SchemaSettings.given(node.settings()), cacheBytes, node.memory(), node.clock());
    if (other.isPresent()) {
      return user -> other.get().forAccount(user.account());
    }
    BrokerClient brokers = node.cluster().brokers();
    BrokerId self = node.nodeId();
    SchemaDecoder all =
        SchemaDecoder.of(
            new RemoteRegistry(brokers, self), WAIT, cacheBytes, node.memory(), node.clock());
    return user -> {
      SchemaDecoder own = all.forAccount(user.account());
      return user.isControlled()
          ? own.forReader(
              new RemoteRegistry(responses.brokersOf(brokers, self, user, "http"), self),
              node.clock())
          : own;
    };
  }
}
