package dev.ritsem.wire.transport;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The versions of each API that a broker serves, and the choice among them. */
final class AgreedVersions {
  private record Range(short lowest, short highest) {}

  private final Map<Short, Range> served = new TreeMap<>();

  AgreedVersions(ApiVersionsResponseData answer) {
    answer
        .apiKeys()
        .forEach(api -> served.put(api.apiKey(), new Range(api.minVersion(), api.maxVersion())));
  }

  /**
   * The highest version that both ends speak.
   *
   * @param allowed that is not above this one
   * @throws UnsupportedVersionException if there is none
   */
  short best(ApiKeys api, short allowed) {
    Range range = served.get(api.id);
    if (range == null) {
      throw new UnsupportedVersionException("The broker does not support " + api + adviceFor(api));
    }
    short highest = (short) Math.min(range.highest(), allowed);
    if (highest < range.lowest() || highest < api.oldestVersion()) {
      throw new UnsupportedVersionException(
          "The broker supports %s versions %s to %s, but this client supports %s to %s"
              .formatted(api, range.lowest(), range.highest(), api.oldestVersion(), allowed));
    }
    return highest;
  }

  private static String adviceFor(ApiKeys api) {
    return switch (api) {
      case CONSUMER_GROUP_HEARTBEAT ->
          ". Consumer groups need Ritsem or Apache Kafka 4.0 or later (KIP-848); with an older cluster, assign partitions manually";
      case SHARE_GROUP_HEARTBEAT ->
          ". Share groups need Ritsem or Apache Kafka 4.2 or later (KIP-932)";
      default -> "";
    };
  }
}
