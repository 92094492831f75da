package dev.ritsem.service.rest.consume;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.EqualHashes;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.wire.schema.UntrustedJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** The bodies of requests to consumers, in the form of REST Proxy v2. */
public record ConsumerBody(JsonNode json) {
  /** Enough for the offsets of all partitions. Each token takes up to 100 bytes in the tree. */
  private static final int TOKENS_MAX = 50_000;

  private static final JsonMapper JSON =
      new JsonMapper(
          UntrustedJson.factory()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxTokenCount(TOKENS_MAX).build())
              .build());

  /** Formats whose records have schemas; each record names its own. */
  private static final Set<String> WITH_SCHEMAS = Set.of("avro", "jsonschema", "protobuf");

  private static final int PATTERN_CHARACTERS_MAX = 1_000;

  /** A consumer keeps its topics and partitions. */
  static final int TOPICS_MAX = 1_000;

  static final int PARTITIONS_MAX = 2_000;

  /**
   * Reads a body.
   *
   * @param text empty if there is none
   */
  public static ConsumerBody parse(String text) {
    try {
      JsonNode json = JSON.readTree(text.isBlank() ? "{}" : text);
      if (json.isObject()) {
        return new ConsumerBody(json);
      }
    } catch (JsonProcessingException e) {
      throw HttpException.badRequest("the body is not JSON: " + e.getOriginalMessage());
    }
    throw HttpException.badRequest("the body must be a JSON object");
  }

  /** The name of a new consumer, if the client gives it one. */
  public Optional<String> name() {
    return Optional.of(json.path("name").asText()).filter(name -> !name.isEmpty());
  }

  /** How a new consumer works. Both of the names that proxies have for its commits are known. */
  HttpConsumer.Options options() {
    String format = LetterCase.lower(json.path("format").asText("binary"));
    String start = json.path("auto.offset.reset").asText("latest");
    if (!start.equals("earliest") && !start.equals("latest")) {
      throw HttpException.badRequest("auto.offset.reset must be earliest or latest, not " + start);
    }
    JsonNode commits = json.path("auto.commit.enable");
    boolean withSchemas = WITH_SCHEMAS.contains(format);
    return new HttpConsumer.Options(
        EmbeddedFormat.typeOf(format),
        withSchemas ? EmbeddedFormat.JSON : EmbeddedFormat.named(format),
        withSchemas,
        start.equals("earliest"),
        (commits.isMissingNode() ? json.path("enable.auto.commit") : commits).asBoolean(true));
  }

  /** The topics of a subscription; empty if it has a pattern. */
  Set<String> topics() {
    Set<String> topics = new HashSet<>();
    items("topics", TOPICS_MAX).forEach(topic -> topics.add(topicName(topic)));
    return topics;
  }

  private JsonNode items(String name, int max) {
    JsonNode items = json.path(name);
    if (items.size() > max) {
      throw HttpException.badRequest(
          String.format(
              Locale.ROOT,
              "a request can contain at most %,d %s, but has %,d",
              max,
              name,
              items.size()));
    }
    return items;
  }

  private static String topicName(JsonNode name) {
    if (!Topic.isValid(name.asText())) {
      throw HttpException.badRequest(
          "a topic name must consist of at most 249 letters, digits, dots, underscores and hyphens");
    }
    return name.asText();
  }

  /** The pattern of a subscription. Whether it is valid is found out by its use. */
  String pattern() {
    String text = json.path("topic_pattern").asText();
    if (text.isEmpty() || text.length() > PATTERN_CHARACTERS_MAX) {
      throw HttpException.badRequest(
          String.format(
              Locale.ROOT,
              "a subscription requires either topics or a topic_pattern of at most %,d characters",
              PATTERN_CHARACTERS_MAX));
    }
    return text;
  }

  Set<TopicPartition> partitions() {
    Set<TopicPartition> partitions = new HashSet<>();
    EqualHashes hashes = new EqualHashes();
    items("partitions", PARTITIONS_MAX).forEach(one -> partitions.add(partition(one, hashes)));
    return partitions;
  }

  /** The offsets to read next. */
  Map<TopicPartition, Long> positions() {
    return offsets(0);
  }

  /** The offsets to commit: each follows the last handled record, which the body names. */
  Map<TopicPartition, Long> commits() {
    return offsets(1);
  }

  private Map<TopicPartition, Long> offsets(int added) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    EqualHashes hashes = new EqualHashes();
    for (JsonNode one : items("offsets", PARTITIONS_MAX)) {
      JsonNode offset = one.path("offset");
      if (!offset.canConvertToLong() || offset.asLong() + added < 0) {
        throw HttpException.badRequest(
            "an offset must be an integer of at least %s, not %s".formatted(-added, offset));
      }
      offsets.put(partition(one, hashes), offset.asLong() + added);
    }
    return offsets;
  }

  private static TopicPartition partition(JsonNode one, EqualHashes hashes) {
    JsonNode partition = one.path("partition");
    if (!one.path("topic").isTextual() || !partition.canConvertToInt() || partition.asInt() < 0) {
      throw HttpException.badRequest(
          "a partition must have the form {\"topic\":\"rides\",\"partition\":0}, not " + one);
    }
    TopicPartition named = new TopicPartition(topicName(one.path("topic")), partition.asInt());
    hashes.add(named.topic());
    hashes.add(named);
    return named;
  }
}
