package dev.ritsem.node.internal.akka;

import static java.util.Map.entry;

import akka.actor.ExtendedActorSystem;
import akka.serialization.SerializationSetup;
import akka.serialization.Serializer;
import akka.serialization.SerializerDetails;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.ritsem.broker.akkainternal.RemoteMessages;
import dev.ritsem.node.internal.akka.GuardedSerializer.Check;
import java.lang.reflect.Constructor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The allow list of Akka's serializers. The sender of a message chooses its serializer, so each one
 * in the actor system can be reached from the network, and some read files or create actors. All
 * that are not listed here are disabled, whichever library brings them.
 */
final class SerializersInUse {
  private static final String SERIALIZERS = "akka.actor.serializers";
  private static final String BINDINGS = "akka.actor.serialization-bindings";

  /** Akka's name for a disabled serializer. */
  private static final String NONE = "none";

  /** These do nothing but read a value. */
  private static final Set<String> HARMLESS =
      Set.of(
          "bytes",
          "primitive-long",
          "primitive-int",
          "primitive-string",
          "primitive-bytestring",
          "primitive-boolean",
          "typed-misc");

  /** Those of a node in a cluster. Sharding runs within each node, but computes digests. */
  private static final Map<String, Check> GUARDED =
      Map.ofEntries(
          entry("artery", RemoteMessages::checkArtery),
          entry("akka-system-msg", RemoteMessages::checkSystem),
          entry("akka-misc", RemoteMessages::checkMiscellaneous),
          entry("akka-cluster", RemoteMessages::checkCluster),
          entry("akka-containers", RemoteMessages::checkSelection),
          entry("typed-misc", RemoteMessages::checkReference),
          entry("akka-singleton", Check.ANY),
          entry("akka-sharding", Check.NONE),
          entry("akka-data-replication", Check.NONE),
          entry("akka-replicated-data", Check.NONE));

  private SerializersInUse() {}

  /**
   * Disables all but the harmless ones; {@link #guarded} brings back those of a cluster.
   *
   * @param reference Akka's own defaults
   * @param alone whether nothing is sent to other nodes
   */
  static Config of(Config reference, boolean alone) {
    Map<String, Object> serializers = new HashMap<>();
    for (String name : reference.getObject(SERIALIZERS).keySet()) {
      if (!HARMLESS.contains(name)) {
        serializers.put(name, UnusedSerializer.class.getName());
      }
    }
    Map<String, Object> bindings = new HashMap<>();
    reference
        .getObject(BINDINGS)
        .unwrapped()
        .forEach((className, name) -> {
          if (serializers.containsKey(name.toString())
              && (alone || !GUARDED.containsKey(name.toString()))) {
            bindings.put(className, NONE);
          }
        });
    return ConfigValueFactory.fromMap(serializers)
        .atPath(SERIALIZERS)
        .withFallback(ConfigValueFactory.fromMap(bindings).atPath(BINDINGS));
  }

  /**
   * The serializers of a node in a cluster. They take the places of those with the same names. The
   * harmless ones are wrapped too: unless a serializer takes its manifest as a string, Akka loads
   * it as a class, and the class loader keeps every name that it was asked for.
   */
  static SerializationSetup guarded(Config reference) {
    Map<String, Check> checks = new HashMap<>(GUARDED);
    HARMLESS.forEach(name -> checks.putIfAbsent(name, Check.ANY));
    return SerializationSetup.create(system ->
        checks.entrySet().stream()
            .map(one ->
                SerializerDetails.create(
                    one.getKey(),
                    new GuardedSerializer(
                        create(reference.getConfig(SERIALIZERS).getString(one.getKey()), system),
                        one.getValue()),
                    List.of()))
            .toList());
  }

  private static Serializer create(String className, ExtendedActorSystem system) {
    try {
      Constructor<? extends Serializer> constructor =
          Class.forName(className)
              .asSubclass(Serializer.class)
              .getConstructor(ExtendedActorSystem.class);
      return constructor.newInstance(system);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + className, e);
    }
  }
}
