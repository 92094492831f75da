package dev.ritsem.broker.server.handler.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.controller.ElectionSettings;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.AllowedOperations;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DeleteTopicsHandlerTest {
  private static final short FIRST_VERSION_WITH_DISABLED = 3;
  private static final short FIRST_VERSION_WITH_MESSAGES = 5;
  private static final short FIRST_VERSION_WITH_IDS = 6;

  private final CoreController controller = CoreController.ofBrokers(1);
  private final DeleteTopicsHandler handler =
      new DeleteTopicsHandler(controller, controller.publisher());

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.DELETE_TOPICS);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void deletesByName(short version) {
    Uuid id = create("a");

    DeleteTopicsResponseData response = call(version, byName(version, "a", "b"));

    DeletableTopicResult deleted = response.responses().find("a");
    assertThat(deleted.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(deleted.topicId()).isEqualTo(version < FIRST_VERSION_WITH_IDS ? Uuid.ZERO_UUID : id);
    DeletableTopicResult unknown = response.responses().find("b");
    assertThat(unknown.errorCode()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(unknown.errorMessage() != null).isEqualTo(version >= FIRST_VERSION_WITH_MESSAGES);
    assertThat(TopicsImage.of(controller.image()).find("a")).isNull();
  }

  @Test
  void deletesById() {
    Uuid id = create("a");
    Uuid unknown = new Uuid(7, 7);

    DeleteTopicsResponseData response =
        call(
            6,
            new DeleteTopicsRequestData()
                .setTimeoutMs(1_000)
                .setTopics(
                    List.of(
                        new DeleteTopicState().setTopicId(id),
                        new DeleteTopicState().setTopicId(unknown))));

    assertThat(response.responses())
        .extracting(
            DeletableTopicResult::name,
            DeletableTopicResult::topicId,
            DeletableTopicResult::errorCode)
        .containsExactly(
            tuple("a", id, ErrorCode.NONE.code()),
            tuple(null, unknown, ErrorCode.UNKNOWN_TOPIC_ID.code()));
  }

  @Test
  void rejectsARequestWithoutTopics() {
    DeleteTopicsResponseData response =
        call(
            6,
            new DeleteTopicsRequestData()
                .setTimeoutMs(1_000)
                .setTopics(List.of(new DeleteTopicState())));

    assertThat(response.responses().iterator().next().errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void disabledDeletionIsReportedWithTheErrorOfEachVersion(short version) {
    CoreController fixed =
        new CoreController(
            new ControllerSettings(
                1, 1, false, 86_400_000, 2 << 20, 1_000, ElectionSettings.of(Settings.defaults())),
            Settings.defaults());

    DeleteTopicsResponseData response =
        HandlerCalls.call(
            new DeleteTopicsHandler(fixed, new ImagePublisher()),
            version,
            byName(version, "a"),
            DeleteTopicsResponseData.class);

    assertThat(response.responses().find("a").errorCode())
        .isEqualTo(
            (version < FIRST_VERSION_WITH_DISABLED
                    ? ErrorCode.INVALID_REQUEST
                    : ErrorCode.TOPIC_DELETION_DISABLED)
                .code());
  }

  @Test
  void aTopicThatOnlyTheControllerKnowsYetNeedsThePermissionToDeleteIt() {
    Uuid id = create("a");
    DeleteTopicsHandler behind = new DeleteTopicsHandler(controller, new ImagePublisher());
    SomeConnection reader =
        new SomeConnection(
            "PLAINTEXT", null, RequestServices.NONE.with(new AllowedOperations("DESCRIBE a")));

    for (DeleteTopicState topic :
        List.of(new DeleteTopicState().setName("a"), new DeleteTopicState().setTopicId(id))) {
      DeleteTopicsRequestData request =
          new DeleteTopicsRequestData().setTimeoutMs(1_000).setTopics(List.of(topic));
      assertThat(
              ((DeleteTopicsResponseData) HandlerCalls.respond(behind, 6, request, reader))
                  .responses())
          .extracting(result -> ErrorCode.of(result.errorCode()))
          .containsAnyOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID);
    }
    assertThat(TopicsImage.of(controller.image()).find("a")).isNotNull();
  }

  private Uuid create(String name) {
    var id = controller.create(NewTopic.withDefaults(name)).id();
    return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
  }

  private static DeleteTopicsRequestData byName(short version, String... names) {
    DeleteTopicsRequestData request = new DeleteTopicsRequestData().setTimeoutMs(1_000);
    return version < FIRST_VERSION_WITH_IDS
        ? request.setTopicNames(List.of(names))
        : request.setTopics(
            Arrays.stream(names).map(name -> new DeleteTopicState().setName(name)).toList());
  }

  private DeleteTopicsResponseData call(int version, DeleteTopicsRequestData request) {
    return HandlerCalls.call(handler, version, request, DeleteTopicsResponseData.class);
  }
}
