package dev.ritsem.broker.server.handler.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.ConfigDescriptions;
import dev.ritsem.broker.server.handler.HandlerCalls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DescribeConfigsHandlerTest {
  private static final short FIRST_VERSION_WITH_TYPES = 3;
  private static final Setting<String> SECRET =
      Setting.ofPassword("some.password").documentation("A secret.").build();

  private final List<Setting<?>> declared = new ArrayList<>(LogSettings.all());
  private final CoreController controller = CoreController.ofBrokers(1);
  private final DescribeConfigsHandler handler;

  DescribeConfigsHandlerTest() {
    declared.add(SECRET);
    Settings settings =
        Settings.of(
            declared,
            Map.of(
                "log.retention.hours",
                new Settings.Given("24", "test"),
                SECRET.name(),
                new Settings.Given("pssst", "test")));
    handler =
        new DescribeConfigsHandler(
            new BrokerId(1),
            controller.publisher(),
            new ConfigDescriptions(controller.settingsOf(new BrokerId(1), settings), declared));
  }

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.DESCRIBE_CONFIGS);
  }

  @BeforeEach
  void createTopics() {
    controller.create(new NewTopic("plain", 1, 1, Map.of()));
    controller.create(new NewTopic("own", 1, 1, Map.of("retention.ms", "5")));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void describesEveryConfigOfATopic(short version) {
    DescribeConfigsResult result =
        describe(version, request(resource(ConfigResource.Type.TOPIC, "own")));

    assertThat(result.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(result.resourceName()).isEqualTo("own");
    assertThat(result.resourceType()).isEqualTo(ConfigResource.Type.TOPIC.id());
    assertThat(result.configs()).hasSize(TopicSettings.all().size());
    DescribeConfigsResourceResult retention = config(result, "retention.ms");
    assertThat(retention.value()).isEqualTo("5");
    assertThat(retention.configSource()).isEqualTo(ConfigSource.TOPIC_CONFIG.id());
    assertThat(retention.readOnly()).isFalse();
    assertThat(retention.isSensitive()).isFalse();
    assertThat(retention.synonyms()).isEmpty();
    assertThat(retention.documentation()).isNullOrEmpty();
    assertThat(retention.configType())
        .isEqualTo(
            version < FIRST_VERSION_WITH_TYPES ? ConfigType.UNKNOWN.id() : ConfigType.LONG.id());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void synonymsAreReturnedOnRequest(short version) {
    DescribeConfigsRequestData request =
        request(resource(ConfigResource.Type.TOPIC, "own")).setIncludeSynonyms(true);

    DescribeConfigsResourceResult retention = config(describe(version, request), "retention.ms");

    assertThat(retention.synonyms())
        .extracting(
            DescribeConfigsSynonym::name,
            DescribeConfigsSynonym::value,
            DescribeConfigsSynonym::source)
        .containsExactly(
            tuple("retention.ms", "5", ConfigSource.TOPIC_CONFIG.id()),
            tuple("log.retention.hours", "24", ConfigSource.STATIC_BROKER_CONFIG.id()),
            tuple("log.retention.hours", "168", ConfigSource.DEFAULT_CONFIG.id()));
  }

  @Test
  void documentationIsReturnedOnRequest() {
    DescribeConfigsRequestData request =
        request(resource(ConfigResource.Type.TOPIC, "own")).setIncludeDocumentation(true);

    assertThat(describe(4, request).configs())
        .allSatisfy(config -> assertThat(config.documentation()).isNotBlank());
  }

  @Test
  void aBrokersValueIsConvertedToTheTopicsUnitAndIsNotADefault() {
    DescribeConfigsResourceResult retention =
        config(describe(4, request(resource(ConfigResource.Type.TOPIC, "plain"))), "retention.ms");

    assertThat(retention.value()).isEqualTo("86400000");
    assertThat(retention.configSource()).isEqualTo(ConfigSource.STATIC_BROKER_CONFIG.id());
  }

  @Test
  void describesOnlyTheConfigsThatAreNamed() {
    DescribeConfigsRequestData request =
        request(
            resource(ConfigResource.Type.TOPIC, "own")
                .setConfigurationKeys(List.of("retention.ms", "unknown")));

    assertThat(describe(4, request).configs())
        .extracting(DescribeConfigsResourceResult::name)
        .containsExactly("retention.ms");
    assertThat(
            describe(
                    4,
                    request(
                        resource(ConfigResource.Type.TOPIC, "own").setConfigurationKeys(List.of())))
                .configs())
        .as("no names are all names")
        .hasSize(TopicSettings.all().size());
  }

  @Test
  void describesThisBrokerAndKeepsSecrets() {
    DescribeConfigsResult result =
        describe(4, request(resource(ConfigResource.Type.BROKER, "1")).setIncludeSynonyms(true));

    assertThat(result.configs()).hasSize(declared.size());
    assertThat(config(result, "log.retention.hours").readOnly()).isTrue();
    assertThat(config(result, "log.segment.bytes").readOnly()).as("dynamic").isFalse();
    DescribeConfigsResourceResult hours = config(result, "log.retention.hours");
    assertThat(hours.value()).isEqualTo("24");
    assertThat(hours.configSource()).isEqualTo(ConfigSource.STATIC_BROKER_CONFIG.id());
    assertThat(config(result, "log.segment.bytes").configSource())
        .isEqualTo(ConfigSource.DEFAULT_CONFIG.id());
    DescribeConfigsResourceResult secret = config(result, SECRET.name());
    assertThat(secret.isSensitive()).isTrue();
    assertThat(secret.value()).isNull();
    assertThat(secret.synonyms()).extracting(DescribeConfigsSynonym::value).containsOnlyNulls();
  }

  @Test
  void clusterWideBrokerConfigsAreEmpty() {
    assertThat(describe(4, request(resource(ConfigResource.Type.BROKER, ""))).configs()).isEmpty();
  }

  @Test
  void otherResourcesAreRejected() {
    assertRefused(
        resource(ConfigResource.Type.TOPIC, "unknown"),
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        "This server does not host this topic-partition.");
    assertRefused(
        resource(ConfigResource.Type.TOPIC, "a b"), ErrorCode.INVALID_TOPIC_EXCEPTION, null);
    assertRefused(
        resource(ConfigResource.Type.BROKER, "2"),
        ErrorCode.INVALID_REQUEST,
        "Unexpected broker id, expected 1 or empty string, but received 2");
    assertRefused(
        resource(ConfigResource.Type.BROKER, "one"),
        ErrorCode.INVALID_REQUEST,
        "Broker id must be an integer, but it is: one");
    assertRefused(
        resource(ConfigResource.Type.BROKER_LOGGER, "2"),
        ErrorCode.INVALID_REQUEST,
        "Unexpected broker id, expected 1 but received 2");
    assertRefused(
        resource(ConfigResource.Type.TOPIC, "x").setResourceType((byte) 99),
        ErrorCode.INVALID_REQUEST,
        "Unsupported resource type: UNKNOWN");
  }

  @Test
  void requestsWithATooLargeResponseAreRejected() {
    List<DescribeConfigsResource> many =
        Collections.nCopies(
            DescribeConfigsHandler.RESOURCES_MAX + 1, resource(ConfigResource.Type.TOPIC, "own"));

    DescribeConfigsResponseData response =
        HandlerCalls.call(
            handler,
            4,
            new DescribeConfigsRequestData().setResources(many),
            DescribeConfigsResponseData.class);

    assertThat(response.results())
        .hasSize(many.size())
        .allMatch(result -> result.errorCode() == ErrorCode.POLICY_VIOLATION.code())
        .allMatch(result -> result.configs().isEmpty());
  }

  @Test
  void theConfigsOfThisBrokerAreNotRepeatedAtWill() {
    List<DescribeConfigsResource> many = new ArrayList<>();
    for (int i = 0; i < DescribeConfigsHandler.REPEATS_MAX; i++) {
      many.add(resource(ConfigResource.Type.BROKER, "0".repeat(i) + "1"));
    }
    many.add(resource(ConfigResource.Type.BROKER, "1"));
    many.add(resource(ConfigResource.Type.BROKER, "+1"));

    DescribeConfigsResponseData response =
        HandlerCalls.call(
            handler,
            4,
            new DescribeConfigsRequestData().setResources(many),
            DescribeConfigsResponseData.class);

    DescribeConfigsResult last = response.results().remove(many.size() - 1);
    assertThat(last.errorCode()).isEqualTo(ErrorCode.POLICY_VIOLATION.code());
    assertThat(last.configs()).isEmpty();
    assertThat(response.results()).allMatch(result -> result.configs().size() == declared.size());
  }

  @Test
  void theResponseIsChargedBeforeItIsEncoded() {
    HandlerCalls.FutureReply reply =
        start(
            new DescribeConfigsRequestData()
                .setIncludeDocumentation(true)
                .setIncludeSynonyms(true)
                .setResources(
                    IntStream.range(0, 100)
                        .mapToObj(i -> resource(ConfigResource.Type.GROUP, "g" + i))
                        .toList()));

    long encoded = reply.sent().join().size(new ObjectSerializationCache(), (short) 4);
    assertThat(reply.held().get()).isBetween(encoded * 9 / 10, encoded * 2);
  }

  @Test
  void topicsShareTheEntriesThatTheyDoNotOverride() {
    DescribeConfigsRequestData request =
        new DescribeConfigsRequestData()
            .setResources(
                List.of(
                    resource(ConfigResource.Type.TOPIC, "own"),
                    resource(ConfigResource.Type.TOPIC, "plain")
                        .setConfigurationKeys(List.of("segment.ms"))));

    List<DescribeConfigsResult> results =
        ((DescribeConfigsResponseData) start(request).sent().join()).results();

    assertThat(config(results.get(0), "segment.ms")).isSameAs(config(results.get(1), "segment.ms"));
  }

  @Test
  void aResourceIsDescribedOnceHoweverManyOthersLieBetweenItsRepeats() {
    List<DescribeConfigsResource> resources = new ArrayList<>();
    resources.add(resource(ConfigResource.Type.TOPIC, "own"));
    for (int i = 1_000; i < 1_200; i++) {
      controller.create(new NewTopic("t" + i, 1, 1, Map.of("retention.ms", Integer.toString(i))));
      resources.add(resource(ConfigResource.Type.TOPIC, "t" + i));
    }
    resources.add(resource(ConfigResource.Type.TOPIC, "own"));
    DescribeConfigsRequestData request = new DescribeConfigsRequestData().setResources(resources);

    List<DescribeConfigsResult> results =
        ((DescribeConfigsResponseData) start(request).sent().join()).results();

    assertThat(config(results.getLast(), "retention.ms"))
        .isSameAs(config(results.get(0), "retention.ms"));
  }

  private HandlerCalls.FutureReply start(DescribeConfigsRequestData request) {
    return HandlerCalls.start(handler, 4, request, new ClosableConnection());
  }

  private void assertRefused(
      DescribeConfigsResource resource, ErrorCode error, @Nullable String message) {
    for (short version : versions().toList()) {
      DescribeConfigsResult result = describe(version, request(resource.duplicate()));
      assertThat(result.errorCode()).isEqualTo(error.code());
      if (message != null) {
        assertThat(result.errorMessage()).isEqualTo(message);
      }
      assertThat(result.configs()).isEmpty();
    }
  }

  private DescribeConfigsResult describe(int version, DescribeConfigsRequestData request) {
    DescribeConfigsResponseData response =
        HandlerCalls.call(handler, version, request, DescribeConfigsResponseData.class);
    assertThat(response.results()).hasSize(1);
    return response.results().get(0);
  }

  private static DescribeConfigsRequestData request(DescribeConfigsResource resource) {
    return new DescribeConfigsRequestData().setResources(List.of(resource));
  }

  private static DescribeConfigsResource resource(ConfigResource.Type type, String name) {
    return new DescribeConfigsResource()
        .setResourceType(type.id())
        .setResourceName(name)
        .setConfigurationKeys(null);
  }

  private static DescribeConfigsResourceResult config(DescribeConfigsResult result, String name) {
    return result.configs().stream()
        .filter(config -> config.name().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
