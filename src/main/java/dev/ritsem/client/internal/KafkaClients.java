package dev.ritsem.client.internal;

import dev.ritsem.base.config.SettingsException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * The version of kafka-clients on the application's class path, which can be as old as 3.3. The
 * artifact {@code ritsem-client} uses its public types only, and has a private copy of the internal
 * ones.
 */
public final class KafkaClients {
  /** Whether deserializers accept buffers (KIP-863, since 3.6). */
  public static final boolean DESERIALIZES_BUFFERS =
      Arrays.stream(Deserializer.class.getMethods())
          .anyMatch(method -> Arrays.asList(method.getParameterTypes()).contains(ByteBuffer.class));

  /** Whether a deserialization error can carry its record (KIP-1036, since 3.8). */
  public static final boolean ERRORS_CARRY_RECORDS =
      has("org.apache.kafka.common.errors.RecordDeserializationException")
          && Arrays.stream(RecordDeserializationException.class.getMethods())
              .anyMatch(method -> method.getName().equals("origin"));

  /** Whether it is 4.2 or later, which completed the types of share groups. */
  private static final boolean IS_CURRENT =
      has("org.apache.kafka.clients.consumer.AcknowledgeType")
          && Arrays.stream(AcknowledgeType.values()).anyMatch(type -> type.name().equals("RENEW"));

  private static final boolean IS_SUPPORTED = has("org.apache.kafka.clients.admin.QuorumInfo");

  private KafkaClients() {}

  /** Checks that the application has the types of kafka-clients 3.3. */
  public static void requireSupported() {
    if (!IS_SUPPORTED) {
      throw new SettingsException(
          "Ritsem needs kafka-clients 3.3 or later on the class path. Declare a newer version in your build");
    }
  }

  private static boolean has(String type) {
    return KafkaException.class.getResource("/" + type.replace('.', '/') + ".class") != null;
  }

  /**
   * Checks that the application has the types of kafka-clients 4.2.
   *
   * @param feature what needs them
   * @throws SettingsException if its version is older
   */
  public static void requireCurrent(String feature) {
    if (!IS_CURRENT) {
      throw new SettingsException(
          feature
              + " needs kafka-clients 4.2 or later on the class path. With Spring Boot, set the property kafka.version");
    }
  }

  /** Checks that the application has the types that describe a streams group. */
  public static void requireStreamsGroups() {
    if (!has("org.apache.kafka.clients.admin.StreamsGroupTopologyDescription")) {
      throw new SettingsException(
          "Describing streams groups needs kafka-clients 4.4 or later on the class path");
    }
  }

  /**
   * The same error as an instance of the application's class. The artifact has private copies of
   * the errors that are newer than 3.3, which applications cannot catch by their type.
   */
  public static RuntimeException withPublicType(RuntimeException error) {
    String name = "org.apache.kafka.common.errors." + error.getClass().getSimpleName();
    if (!(error instanceof KafkaException)
        || error.getClass().getName().equals(name)
        || !has(name)) {
      return error;
    }
    try {
      return Class.forName(name)
          .asSubclass(RuntimeException.class)
          .getConstructor(String.class)
          .newInstance(error.getMessage());
    } catch (ReflectiveOperationException e) {
      error.addSuppressed(e);
      return error;
    }
  }
}
