package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.HashMap;
import java.util.Map;

/**
 * A produce request that is sent again as a producer does it: only for the partitions with a
 * retriable error. The others would get a second batch, or the answer for a duplicate.
 *
 * @param response to the first request
 */
record ProduceRetry(JsonNode response) {
  /** What is left of the first request. */
  JsonNode request(JsonNode first) {
    Map<String, JsonNode> results = byPartition(response);
    JsonNode rest = first.deepCopy();
    for (JsonNode topic : rest.path("topicData")) {
      ((ArrayNode) topic.get("partitionData"))
          .removeIf(partition -> {
            JsonNode result = results.get(key(topic, partition));
            return result != null && !PassingErrors.areIn(result);
          });
    }
    return rest;
  }

  /** The first response, with the results of the second in place of the retriable errors. */
  JsonNode completedBy(JsonNode second) {
    if (!second.isObject()) {
      return second;
    }
    Map<String, JsonNode> results = byPartition(second);
    JsonNode whole = response.deepCopy();
    for (JsonNode topic : whole.path("responses")) {
      ArrayNode partitions = (ArrayNode) topic.get("partitionResponses");
      for (int i = 0; i < partitions.size(); i++) {
        partitions.set(i, results.getOrDefault(key(topic, partitions.get(i)), partitions.get(i)));
      }
    }
    return whole;
  }

  private static Map<String, JsonNode> byPartition(JsonNode response) {
    Map<String, JsonNode> results = new HashMap<>();
    for (JsonNode topic : response.path("responses")) {
      topic.path("partitionResponses").forEach(result -> results.put(key(topic, result), result));
    }
    return results;
  }

  private static String key(JsonNode topic, JsonNode partition) {
    return NormalizedResponses.identity(topic) + NormalizedResponses.identity(partition);
  }
}
