package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.routing.RecordRequests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The topics for records that groups have given up (KIP-1191). The broker writes with its own
 * permissions, so a topic must allow it by a setting and its name. Thread-safe; does not block.
 */
public final class DeadLetterTopics {
  private static final Duration CREATION_LIMIT = Duration.ofSeconds(10);
  private static final int TIMEOUT_MS = 5_000;

  public static final Setting<Boolean> AUTO_CREATE =
      Setting.ofBoolean("errors.deadletterqueue.auto.create.topics.enable")
          .defaultValue(false)
          .dynamic()
          .documentation("Whether missing dead-letter topics are created automatically.")
          .build();

  public static final Setting<String> PREFIX =
      Setting.ofString("errors.deadletterqueue.topic.name.prefix")
          .defaultValue("dlq.")
          .dynamic()
          .documentation("Required prefix of dead-letter topic names.")
          .build();

  private final ImagePublisher images;
  private final BrokerClient brokers;
  private final Controller controller;
  private final Supplier<Settings> settings;

  /**
   * @param settings as they are now
   */
  public DeadLetterTopics(
      ImagePublisher images,
      BrokerClient brokers,
      Controller controller,
      Supplier<Settings> settings) {
    this.images = images;
    this.brokers = brokers;
    this.controller = controller;
    this.settings = settings;
  }

  /** Whether the topic exists. */
  public boolean exists(String topic) {
    return find(topic) != null;
  }

  private @Nullable TopicImage find(String topic) {
    return TopicsImage.of(images.current()).find(topic);
  }

  /**
   * Why a topic can never take dead letters with the present settings; null if it can, perhaps
   * after {@link #create}.
   */
  public @Nullable String problem(String topic) {
    Settings now = settings.get();
    TopicImage image = find(topic);
    if (topic.isEmpty()) {
      return "the group has no dead-letter topic";
    }
    if (topic.startsWith("__") || !topic.startsWith(now.get(PREFIX))) {
      return "the name of topic %s does not start with %s".formatted(topic, now.get(PREFIX));
    }
    String ofTarget =
        DelayedDelivery.targetOf(topic)
            .map(this::find)
            .filter(DelayedDelivery::isOn)
            .map(target -> problem(target.name()))
            .orElse(null);
    if (ofTarget != null) {
      return "%s is a delay topic, and %s".formatted(topic, ofTarget);
    }
    if (image == null) {
      return now.get(AUTO_CREATE) ? null : "topic %s does not exist".formatted(topic);
    }
    return image.own(TopicSettings.DEAD_LETTERS)
        ? null
        : "topic %s does not have %s=true".formatted(topic, TopicSettings.DEAD_LETTERS.name());
  }

  /** Creates a topic that is missing; no error if it exists meanwhile. */
  public CompletionStage<ErrorCode> create(String topic) {
    NewTopic wanted =
        new NewTopic(
            topic,
            NewTopic.USE_DEFAULT,
            NewTopic.USE_DEFAULT,
            Map.of(
                TopicSettings.DEAD_LETTERS.name(),
                "true",
                TopicSettings.MESSAGE_TIMESTAMP_TYPE.name(),
                "CreateTime"));
    return controller
        .ask(new CreateTopics(List.of(wanted), false), CREATION_LIMIT)
        .thenApply(results -> results.get(0).error())
        .thenApply(error -> error == ErrorCode.TOPIC_ALREADY_EXISTS ? ErrorCode.NONE : error);
  }

  /**
   * Appends dead letters to the partition for those of a source partition.
   *
   * @param payer the account of the user whose group has given them up
   * @throws WireException if the topic or its leader is not there
   */
  public CompletionStage<Errors> append(
      String topic, int sourcePartition, ByteBuffer batch, String payer) {
    TopicImage target = find(topic);
    int partition = target == null ? 0 : sourcePartition % target.partitions().size();
    BrokerId leader = target == null ? null : target.leader(partition);
    if (target == null || leader == null) {
      throw new WireException(ErrorCode.LEADER_NOT_AVAILABLE, topic + " has no leader");
    }
    ProduceRequestData request =
        new RecordRequests(topic, WireIds.uuid(target.id()))
            .produce(Map.of(partition, batch), TIMEOUT_MS);
    PayerTag.add(request, payer);
    return brokers.send(leader, ApiKeys.PRODUCE, request).thenApply(DeadLetterTopics::errorOf);
  }

  private static Errors errorOf(ApiMessage response) {
    return Errors.forCode(RecordRequests.onlyResult((ProduceResponseData) response).errorCode());
  }

  /**
   * The headers of a dead letter.
   *
   * @param reason in a sentence
   */
  public static List<RecordHeader> headers(
      TopicPartition source, long offset, String groupId, int deliveryCount, String reason) {
    return List.of(
        header("topic", source.topic()),
        header("partition", String.valueOf(source.partition())),
        header("offset", String.valueOf(offset)),
        header("group", groupId),
        header("delivery.count", String.valueOf(deliveryCount)),
        header("message", reason));
  }

  private static RecordHeader header(String name, String value) {
    return new RecordHeader(
        "__dlq.errors." + name, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
  }
}
