package dev.ritsem.tool.plan;

import java.util.LinkedHashMap;
import java.util.Map;

/** The quotas of a user: their names in files, and those in Kafka's protocol. */
final class QuotaNames {
  private static final Map<String, String> IN_KAFKA = new LinkedHashMap<>();

  static {
    IN_KAFKA.put("producerByteRate", "producer_byte_rate");
    IN_KAFKA.put("consumerByteRate", "consumer_byte_rate");
    IN_KAFKA.put("requestPercentage", "request_percentage");
    IN_KAFKA.put("controllerMutationRate", "controller_mutation_rate");
  }

  private QuotaNames() {}

  /** The names in Kafka's protocol by those in files. */
  static Map<String, String> inKafka() {
    return IN_KAFKA;
  }

  /** The name in files of one in Kafka's protocol. */
  static String inFiles(String name) {
    return IN_KAFKA.entrySet().stream()
        .filter(known -> known.getValue().equals(name))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(name);
  }
}
