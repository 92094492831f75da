package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one server has made up in one scenario: ids of topics, members and producers, epochs,
 * sessions. Puts them into requests in place of references, and references into answers in place of
 * them.
 */
final class ServerMemory {
  /** Top-level fields of answers that later requests have to repeat. */
  private static final List<String> LEARNT =
      List.of(
          "memberId", "generationId", "memberEpoch", "producerId", "producerEpoch", "sessionId");

  /** Fields with values that are valid on one server only. */
  private static final List<String> MADE_UP =
      List.of("topicId", "memberId", "leader", "producerId", "sessionId", "memberEpoch");

  private static final int SHORTEST_ID = 16;

  private final Map<String, JsonNode> values = new HashMap<>();

  /** The group or transactional ID of the last request. */
  private String lastOwner = "";

  /** The request as this server is to get it. */
  JsonNode resolve(JsonNode node) {
    if (Reference.isReference(node)) {
      return Reference.resolve(node, values);
    }
    if (node.isArray()) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      node.forEach(element -> copy.add(resolve(element)));
      return copy;
    }
    if (node.isObject()) {
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      node.properties().forEach(field -> copy.set(field.getKey(), resolve(field.getValue())));
      return RecordsText.isDescription(copy) ? RecordsText.build(copy) : copy;
    }
    return node;
  }

  /** Remembers what later steps refer to. */
  void learn(JsonNode request, JsonNode answer) {
    lastOwner = owner(request);
    for (String field : LEARNT) {
      JsonNode value = answer.path(field);
      if (!value.isNull() && !value.asText().isEmpty() && !value.asText().equals("-1")) {
        values.put(Reference.key(field, lastOwner), value);
      }
    }
    learnTopicIds(answer);
  }

  private void learnTopicIds(JsonNode answer) {
    JsonNode id = answer.path("topicId");
    JsonNode name = answer.has("name") ? answer.get("name") : answer.path("topicName");
    if (id.isTextual()
        && answer.path("errorCode").asInt() == 0
        && !name.asText().isEmpty()
        && !name.isNull()
        && !id.textValue().startsWith("AAAAAAAAAAAAAAAAAAAA")) {
      values.put(Reference.key("topicId", name.textValue()), id);
    }
    answer.forEach(this::learnTopicIds);
  }

  static String owner(JsonNode request) {
    for (String field : List.of("groupId", "transactionalId", "v3AndBelowTransactionalId")) {
      if (request.path(field).isTextual()) {
        return request.get(field).textValue();
      }
    }
    return "";
  }

  /** The answer with what this server made up replaced by names for it. */
  JsonNode generalise(JsonNode node) {
    return generalise("", node, lastOwner);
  }

  private JsonNode generalise(String field, JsonNode node, String owner) {
    if (node.isArray()) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      node.forEach(element -> copy.add(generalise(field, element, owner)));
      return copy;
    }
    if (node.isObject()) {
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      String inner = owner(node).isEmpty() ? owner : owner(node);
      node.properties()
          .forEach(
              each -> copy.set(each.getKey(), generalise(each.getKey(), each.getValue(), inner)));
      return copy;
    }
    if (node.isBinary() && field.equals("records")) {
      return generalise(
          "",
          RecordsText.describe(
              ((com.fasterxml.jackson.databind.node.BinaryNode) node).binaryValue()),
          owner);
    }
    if (node.isTextual()) {
      return new TextNode(named(node.textValue()));
    }
    if (MADE_UP.contains(field)) {
      // Two groups may have the same epoch by chance.
      String own = Reference.key(field, owner);
      if (values.containsKey(own) && values.get(own).asText().equals(node.asText())) {
        return new TextNode(own);
      }
      for (Map.Entry<String, JsonNode> known : values.entrySet()) {
        if (known.getKey().startsWith(field) && known.getValue().asText().equals(node.asText())) {
          return new TextNode(known.getKey());
        }
      }
    }
    return node;
  }

  private String named(String text) {
    String named = text;
    for (Map.Entry<String, JsonNode> known : values.entrySet()) {
      String id = known.getValue().asText();
      if (id.length() >= SHORTEST_ID && named.contains(id)) {
        named = named.replace(id, "<" + known.getKey() + ">");
      }
    }
    return named;
  }
}
