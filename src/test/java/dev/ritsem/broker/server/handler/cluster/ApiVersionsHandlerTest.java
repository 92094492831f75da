package dev.ritsem.broker.server.handler.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.handler.HandlerCalls;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ApiVersionsHandlerTest {
  private static final short FIRST_VERSION_WITH_FEATURES = 3;
  private static final short FIRST_VERSION_WITH_LEVEL_ZERO = 4;
  private static final short FIRST_VERSION_WITH_DESTINATION = 5;

  private final CoreController controller = CoreController.ofBrokers(1);
  private final ApiVersionsHandler handler =
      new ApiVersionsHandler(
          List.of(ApiKeys.PRODUCE, ApiKeys.CREATE_TOPICS), controller.publisher(), new BrokerId(1));

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.API_VERSIONS);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void listsExactlyTheServedApis(short version) {
    ApiVersionsResponseData response = call(version, client());

    assertThat(response.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(response.apiKeys())
        .extracting(ApiVersion::apiKey)
        .containsExactlyInAnyOrder(
            ApiKeys.PRODUCE.id, ApiKeys.API_VERSIONS.id, ApiKeys.CREATE_TOPICS.id);
    ApiVersion produce = response.apiKeys().find(ApiKeys.PRODUCE.id);
    assertThat(produce.minVersion())
        .as("older librdkafka compresses only for brokers that list version 0")
        .isZero();
    assertThat(produce.maxVersion()).isEqualTo(ApiKeys.PRODUCE.latestVersion());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void namesFeaturesThatAreSupportedAndFinalised(short version) {
    ApiVersionsResponseData response = call(version, client());

    if (version < FIRST_VERSION_WITH_FEATURES) {
      assertThat(response.finalizedFeatures()).isEmpty();
      assertThat(response.supportedFeatures()).isEmpty();
    } else {
      assertThat(response.finalizedFeatures())
          .extracting(FinalizedFeatureKey::name, FinalizedFeatureKey::maxVersionLevel)
          .containsExactly(
              tuple("eligible.leader.replicas.version", (short) 1),
              tuple("group.version", (short) 1),
              tuple("kraft.version", (short) 1),
              tuple("metadata.version", (short) 30),
              tuple("share.version", (short) 2),
              tuple("streams.version", (short) 1),
              tuple("transaction.version", (short) 2));
      assertThat(response.supportedFeatures())
          .extracting(SupportedFeatureKey::name)
          .as("older clients cannot read that a feature may be off")
          .containsExactlyElementsOf(
              version < FIRST_VERSION_WITH_LEVEL_ZERO
                  ? List.of("eligible.leader.replicas.version", "kraft.version", "metadata.version")
                  : List.of(
                      "eligible.leader.replicas.version",
                      "group.version",
                      "kraft.version",
                      "metadata.version",
                      "share.version",
                      "streams.version",
                      "transaction.version"));
      assertThat(response.finalizedFeaturesEpoch()).isEqualTo(controller.image().version());
    }
  }

  @Test
  void requiresTheNameOfTheClientsSoftware() {
    for (String name : List.of("", "-kafka", "ka fka", "kafka.")) {
      assertThat(call(3, client().setClientSoftwareName(name)).errorCode())
          .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }
    assertThat(call(0, new ApiVersionsRequestData()).errorCode()).isEqualTo(ErrorCode.NONE.code());
  }

  @Test
  void rejectsAClientOfAnotherClusterOrNode() {
    assertThat(
            call(
                    FIRST_VERSION_WITH_DESTINATION,
                    client().setClusterId(CoreController.CLUSTER_ID).setNodeId(1))
                .errorCode())
        .isEqualTo(ErrorCode.NONE.code());
    assertThat(
            call(FIRST_VERSION_WITH_DESTINATION, client().setClusterId("another").setNodeId(1))
                .errorCode())
        .isEqualTo(ErrorCode.REBOOTSTRAP_REQUIRED.code());
    assertThat(
            call(
                    FIRST_VERSION_WITH_DESTINATION,
                    client().setClusterId(CoreController.CLUSTER_ID).setNodeId(2))
                .errorCode())
        .isEqualTo(ErrorCode.REBOOTSTRAP_REQUIRED.code());
    for (ApiVersionsRequestData half :
        List.of(client().setClusterId(CoreController.CLUSTER_ID), client().setNodeId(1))) {
      assertThat(call(FIRST_VERSION_WITH_DESTINATION, half).errorCode())
          .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }
  }

  private ApiVersionsResponseData call(int version, ApiVersionsRequestData request) {
    return HandlerCalls.call(handler, version, request, ApiVersionsResponseData.class);
  }

  private static ApiVersionsRequestData client() {
    return new ApiVersionsRequestData()
        .setClientSoftwareName("apache-kafka-java")
        .setClientSoftwareVersion("4.4.0");
  }
}
