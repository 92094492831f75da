package dev.ritsem.node.internal.akka;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Disables the serializers that a node does not use. Akka creates all serializers of its libraries
 * at the start, which costs time and memory; a node alone needs none of those for remoting and
 * clustering.
 */
public final class SerializersInUse {
  private static final String SERIALIZERS = "akka.actor.serializers";
  private static final String BINDINGS = "akka.actor.serialization-bindings";

  /** Akka's name for a disabled serializer. */
  private static final String NONE = "none";

  private static final List<String> BETWEEN_NODES = List.of("akka.remote.", "akka.cluster.");

  private static final List<String> NOBODYS =
      List.of(
          "akka.cluster.client.",
          "akka.cluster.pubsub.",
          "akka.cluster.typed.internal.delivery.",
          "akka.persistence.typed.",
          "akka.stream.");

  private SerializersInUse() {}

  /**
   * Switches off what a node does not need.
   *
   * @param reference Akka's own defaults
   * @param alone whether nothing is sent to other nodes
   */
  static Config of(Config reference, boolean alone) {
    Set<String> unused = new HashSet<>();
    Map<String, Object> serializers = new HashMap<>();
    reference
        .getConfig(SERIALIZERS)
        .root()
        .forEach(
            (name, type) -> {
              String className = String.valueOf(type.unwrapped());
              if (NOBODYS.stream().anyMatch(className::startsWith)
                  || (alone && BETWEEN_NODES.stream().anyMatch(className::startsWith))) {
                unused.add(name);
                serializers.put(name, UnusedSerializer.class.getName());
              }
            });
    Map<String, Object> bindings = new HashMap<>();
    reference
        .getConfig(BINDINGS)
        .root()
        .forEach(
            (className, serializer) -> {
              if (unused.contains(String.valueOf(serializer.unwrapped()))) {
                bindings.put(className, NONE);
              }
            });
    return ConfigValueFactory.fromMap(serializers)
        .atPath(SERIALIZERS)
        .withFallback(ConfigValueFactory.fromMap(bindings).atPath(BINDINGS));
  }
}
