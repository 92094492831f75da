package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Responses in a form that can be compared between brokers: without times, addresses and objects of
 * other tests, and with sorted lists.
 */
final class NormalizedResponses {
  /** Fields that say when, where or how fast, which no two servers have in common. */
  private static final Set<String> INCIDENTAL =
      Set.of(
          "throttleTimeMs",
          "host",
          "port",
          "clientHost",
          "clusterId",
          "logDir",
          "totalBytes",
          "usableBytes",
          "partitionSize",
          "finalizedFeaturesEpoch",
          "groupEpoch",
          "assignmentEpoch",
          "transactionStartTimeMs",
          "issueTimestampMs",
          "expiryTimestampMs",
          "maxTimestampMs",
          "lastTimestamp",
          "lastFetchTimestamp",
          "lastCaughtUpTimestamp");

  /** How the names of all scenarios begin, so that one scenario can tell the others' apart. */
  private static final Pattern SCENARIO_NAME =
      Pattern.compile("(?:User:)?(s[0-9]+[-._].*)", Pattern.DOTALL);

  private static final long CLOCK_RANGE_MS = Duration.ofDays(1).toMillis();

  private NormalizedResponses() {}

  static JsonNode comparable(JsonNode answer, Names names) {
    if (answer.isObject()) {
      ObjectNode kept = JsonNodeFactory.instance.objectNode();
      answer
          .properties()
          .forEach(field -> {
            if (!INCIDENTAL.contains(field.getKey())) {
              kept.set(field.getKey(), comparable(field.getValue(), names));
            }
          });
      return kept;
    }
    if (answer.isArray()) {
      List<JsonNode> kept = new ArrayList<>();
      for (JsonNode element : answer) {
        if (!isForeign(element, names) && !saysNothing(element)) {
          kept.add(comparable(element, names));
        }
      }
      kept.sort(
          Comparator.comparing(NormalizedResponses::identity).thenComparing(JsonNode::toString));
      ArrayNode sorted = JsonNodeFactory.instance.arrayNode();
      return sorted.addAll(kept);
    }
    return isNow(answer) ? new TextNode("now") : answer;
  }

  /** Whether a server has read this number from its clock: records of scenarios are older. */
  private static boolean isNow(JsonNode value) {
    return value.isNumber()
        && Math.abs(value.longValue() - System.currentTimeMillis()) < CLOCK_RANGE_MS;
  }

  /** Whether the element is about a topic, group, transactional id or user of another scenario. */
  private static boolean isForeign(JsonNode element, Names names) {
    JsonNode acls = element.path("acls");
    if (!acls.isEmpty() && acls.valueStream().allMatch(acl -> isForeign(acl, names))) {
      return true;
    }
    for (JsonNode value : element) {
      Matcher name = SCENARIO_NAME.matcher(value.isTextual() ? value.textValue() : "");
      if (name.matches() && !names.include(name.group(1))) {
        return true;
      }
    }
    return false;
  }

  /** Whether the element only repeats the name of a topic without requested partitions. */
  private static boolean saysNothing(JsonNode element) {
    boolean hasList = false;
    for (JsonNode value : element) {
      if (!value.isTextual() && !(value.isArray() && value.isEmpty())) {
        return false;
      }
      hasList |= value.isArray();
    }
    return hasList;
  }

  /** The key of an element in a list. */
  static String identity(JsonNode element) {
    if (element.isValueNode()) {
      return element.toString();
    }
    StringBuilder identity = new StringBuilder();
    for (String field :
        List.of(
            "name",
            "topicName",
            "topic",
            "groupId",
            "transactionalId",
            "user",
            "resourceType",
            "resourceName",
            "key",
            "apiKey",
            "partitionIndex",
            "partition",
            "index",
            "partitionId")) {
      if (element.has(field)) {
        identity.append(element.get(field)).append(' ');
      }
    }
    // Where topics have names, an id of their own adds nothing.
    return identity.length() > 0 ? identity.toString() : element.path("topicId").toString();
  }
}
