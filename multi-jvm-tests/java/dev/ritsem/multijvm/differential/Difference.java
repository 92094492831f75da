package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One field that the two answers to one request do not have in common.
 *
 * @param api name of the API
 * @param field path of the field without positions in arrays; empty for the answer as a whole
 * @param kafka value in Apache Kafka's answer, as JSON; {@code nothing} if the field is missing
 * @param ritsem value in Ritsem's answer
 */
record Difference(String api, String field, String kafka, String ritsem) {
  private static final String NOTHING = "nothing";
  private static final String UNKNOWN_SERVER_ERROR = "-1";

  /** All differences between two answers, in the order of the fields. */
  static List<Difference> between(String api, JsonNode kafka, JsonNode ritsem) {
    List<Difference> found = new ArrayList<>();
    compare(api, "", kafka, ritsem, found);
    return found;
  }

  private static void compare(
      String api, String path, JsonNode kafka, JsonNode ritsem, List<Difference> found) {
    if (kafka.isObject() && ritsem.isObject()) {
      Set<String> names = new LinkedHashSet<>();
      kafka.fieldNames().forEachRemaining(names::add);
      ritsem.fieldNames().forEachRemaining(names::add);
      for (String name : names) {
        compare(
            api,
            (path.isEmpty() ? name : path + "." + name) + qualifier(name, kafka, ritsem),
            kafka.path(name),
            ritsem.path(name),
            found);
      }
    } else if (kafka.isArray() && ritsem.isArray()) {
      Map<String, JsonNode> left = byIdentity(kafka);
      Map<String, JsonNode> right = byIdentity(ritsem);
      Set<String> identities = new LinkedHashSet<>(left.keySet());
      identities.addAll(right.keySet());
      for (String identity : identities) {
        JsonNode one = left.getOrDefault(identity, MissingNode.getInstance());
        JsonNode other = right.getOrDefault(identity, MissingNode.getInstance());
        compare(api, path + label(path, one.isMissingNode() ? other : one), one, other, found);
      }
    } else if (!kafka.equals(ritsem)) {
      found.add(new Difference(api, path, text(kafka), text(ritsem)));
    }
  }

  /** Aborted transactions matter only where there are records, so the two cases are two fields. */
  private static String qualifier(String name, JsonNode kafka, JsonNode ritsem) {
    return name.equals("abortedTransactions")
            && kafka.path("records").isEmpty()
            && ritsem.path("records").isEmpty()
        ? "(without records)"
        : "";
  }

  /** The elements of a list by their key; a repeated key gets a number. */
  private static Map<String, JsonNode> byIdentity(JsonNode list) {
    Map<String, JsonNode> elements = new LinkedHashMap<>();
    for (JsonNode element : list) {
      String identity = NormalizedResponses.identity(element);
      int again = 1;
      while (elements.putIfAbsent(identity + " #" + again, element) != null) {
        again++;
      }
    }
    return elements;
  }

  /** Each API, kind of resource, setting and feature is a separate field. */
  private static String label(String path, JsonNode element) {
    if (element.has("apiKey")) {
      return "(" + ApiKeys.forId(element.get("apiKey").intValue()).messageType.name + ")";
    }
    if (element.has("resourceType")) {
      byte type = (byte) element.get("resourceType").intValue();
      return "(" + ConfigResource.Type.forId(type).name().toLowerCase(Locale.ROOT) + ")";
    }
    boolean isNamed = path.endsWith("configs") || path.endsWith("Features");
    return isNamed ? "(" + element.path("name").asText() + ")" : "";
  }

  /**
   * Whether the servers did different things, and did not only say the same thing differently. A
   * setting that only one of them has is no such thing.
   */
  boolean isInOutcome() {
    return field.isEmpty()
        || field.endsWith("rrorCode")
        || (!field.contains("configs(") && (kafka.equals(NOTHING) || ritsem.equals(NOTHING)));
  }

  /**
   * Whether Apache Kafka has failed with an unexpected error, which does not depend on the request.
   */
  boolean isFaultOfKafka() {
    return field.endsWith("rrorCode") && kafka.equals(UNKNOWN_SERVER_ERROR);
  }

  private static String text(JsonNode value) {
    return value instanceof MissingNode ? NOTHING : value.toString();
  }

  @Override
  public String toString() {
    return api + " " + field + ": Apache Kafka " + kafka + ", Ritsem " + ritsem;
  }
}
