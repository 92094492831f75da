package dev.ritsem.wire.protocol;

import java.util.Arrays;
import org.apache.kafka.clients.admin.ConfigEntry;

/**
 * Where the value of a config comes from, in the order of the ids in DescribeConfigs. The names are
 * those of {@link ConfigEntry.ConfigSource}.
 */
public enum WireConfigSource {
  UNKNOWN(0),
  DYNAMIC_TOPIC_CONFIG(1),
  DYNAMIC_BROKER_CONFIG(2),
  DYNAMIC_DEFAULT_BROKER_CONFIG(3),
  STATIC_BROKER_CONFIG(4),
  DEFAULT_CONFIG(5),
  DYNAMIC_BROKER_LOGGER_CONFIG(6),
  DYNAMIC_CLIENT_METRICS_CONFIG(7),
  DYNAMIC_GROUP_CONFIG(8);

  private final byte id;

  WireConfigSource(int id) {
    this.id = (byte) id;
  }

  /** The source with this id; UNKNOWN for one that is newer. */
  public static WireConfigSource forId(byte id) {
    return Arrays.stream(values()).filter(source -> source.id == id).findFirst().orElse(UNKNOWN);
  }

  public byte id() {
    return id;
  }

  /** Kafka's public constant; UNKNOWN if the application's kafka-clients is too old to have it. */
  public ConfigEntry.ConfigSource source() {
    return Arrays.stream(ConfigEntry.ConfigSource.values())
        .filter(source -> source.name().equals(name()))
        .findFirst()
        .orElse(ConfigEntry.ConfigSource.UNKNOWN);
  }
}
