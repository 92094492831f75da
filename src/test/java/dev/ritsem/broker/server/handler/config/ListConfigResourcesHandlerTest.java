package dev.ritsem.broker.server.handler.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterGroupConfigs;
import dev.ritsem.broker.metadata.config.GroupConfigAlteration;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.handler.HandlerCalls;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListConfigResourcesHandlerTest {
  private static final byte TOPIC = ConfigResource.Type.TOPIC.id();
  private static final byte BROKER = ConfigResource.Type.BROKER.id();
  private static final byte BROKER_LOGGER = ConfigResource.Type.BROKER_LOGGER.id();
  private static final byte GROUP = ConfigResource.Type.GROUP.id();

  private final CoreController controller = CoreController.ofBrokers(1);

  @BeforeEach
  void makeSomethingToList() {
    controller.create(new NewTopic("t", 1, 1, Map.of()));
    controller
        .ask(
            new AlterGroupConfigs(
                List.of(
                    new GroupConfigAlteration(
                        "g",
                        List.of(ConfigOperation.set("consumer.heartbeat.interval.ms", "6000")),
                        false)),
                false))
        .toCompletableFuture()
        .join();
  }

  @Test
  void listsTheRequestedTypes() {
    assertThat(call(1, GROUP).configResources())
        .extracting(
            ListConfigResourcesResponseData.ConfigResource::resourceType,
            ListConfigResourcesResponseData.ConfigResource::resourceName)
        .containsExactly(tuple(GROUP, "g"));
    assertThat(call(1, TOPIC, BROKER).configResources())
        .extracting(ListConfigResourcesResponseData.ConfigResource::resourceName)
        .containsExactlyInAnyOrder("t", "1");
  }

  @Test
  void listsAllTypesByDefault() {
    assertThat(call(1).configResources())
        .extracting(
            ListConfigResourcesResponseData.ConfigResource::resourceType,
            ListConfigResourcesResponseData.ConfigResource::resourceName)
        .containsExactlyInAnyOrder(
            tuple(TOPIC, "t"), tuple(BROKER, "1"), tuple(BROKER_LOGGER, "1"), tuple(GROUP, "g"));
  }

  @Test
  void rejectsUnknownTypes() {
    assertThat(call(0).configResources()).isEmpty();
    assertThat(call(0).errorCode()).isZero();
    assertThat(call(1, (byte) 77).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
  }

  private ListConfigResourcesResponseData call(int version, Byte... types) {
    return HandlerCalls.call(
        new ListConfigResourcesHandler(controller.publisher()),
        version,
        new ListConfigResourcesRequestData().setResourceTypes(List.of(types)),
        ListConfigResourcesResponseData.class);
  }
}
