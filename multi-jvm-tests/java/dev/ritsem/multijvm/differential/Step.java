package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One request of a scenario.
 *
 * @param body the request as JSON, with {@link Reference}s to values that the servers generate
 * @param user who sends it
 */
record Step(ApiKeys api, short version, JsonNode body, String user) {
  Step(ApiKeys api, short version, JsonNode body) {
    this(api, version, body, Users.ADMIN);
  }

  /**
   * The name under which differences are listed. A request that names the same resource twice has a
   * separate one, because Kafka's responses to it differ from API to API.
   */
  String name() {
    return api.messageType.name + (repeats(body) || createsCollidingTopics() ? " (repeated)" : "");
  }

  /** Names that differ only in periods and underscores count as one name. */
  private boolean createsCollidingTopics() {
    JsonNode topics = body.path("topics");
    return api == ApiKeys.CREATE_TOPICS
        && topics
                .valueStream()
                .map(topic -> topic.path("name").asText().replace('.', '_'))
                .distinct()
                .count()
            < topics.size();
  }

  private static boolean repeats(JsonNode node) {
    Set<String> identities = new HashSet<>();
    for (JsonNode inner : node) {
      if ((node.isArray() && !identities.add(NormalizedResponses.identity(inner)))
          || repeats(inner)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return user + " " + api.messageType.name + " v" + version + " " + body;
  }
}
