package dev.ritsem.client.internal.persistence;

import akka.actor.ActorSystem;
import akka.serialization.Serializer;
import com.typesafe.config.Config;
import dev.ritsem.base.config.SettingsException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.SerializationException;

/**
 * The serializers that a record may choose: the application's own, and those of Akka that only read
 * data. A user who can write to the topic must not reach the others, which serve remoting.
 */
final class TrustedSerializers {
  private static final String AKKA = "akka.";

  /**
   * Plain values, Jackson, and Java serialization, which is off unless the application wants it.
   */
  private static final String AKKAS_PLAIN = "akka.serialization.";

  private static final Set<String> AKKAS_FOR_EVENTS =
      Set.of(
          "akka.remote.serialization.ProtobufSerializer",
          "akka.persistence.serialization.FilteredPayloadSerializer");

  /** By class name. */
  private final Set<String> added = new HashSet<>();

  /**
   * @param names of further ones, as in {@code akka.actor.serializers}
   */
  TrustedSerializers(ActorSystem system, List<String> names) {
    Config known = system.settings().config().getConfig("akka.actor.serializers");
    for (String name : names) {
      if (!known.hasPath(name)) {
        throw new SettingsException(
            "trusted-serializers names %s, which is not in akka.actor.serializers".formatted(name));
      }
      added.add(known.getString(name));
    }
  }

  /** Throws a {@link SerializationException} unless the serializer is trusted. */
  void require(Serializer serializer) {
    String type = serializer.getClass().getName();
    if (type.startsWith(AKKA)
        && !type.startsWith(AKKAS_PLAIN)
        && !AKKAS_FOR_EVENTS.contains(type)
        && !added.contains(type)) {
      throw new SerializationException(
          "The journal does not use %s. If you trust everyone who can write to its topics, add the serializer's name to ritsem.persistence.trusted-serializers"
              .formatted(type));
    }
  }
}
