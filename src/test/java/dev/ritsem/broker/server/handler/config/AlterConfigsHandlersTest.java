package dev.ritsem.broker.server.handler.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Logger;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.ConfigDescriptions;
import dev.ritsem.broker.server.handler.HandlerCalls;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

class AlterConfigsHandlersTest {
  private static final byte SET = 0;
  private static final byte DELETE = 1;
  private static final byte APPEND = 2;
  private static final byte SUBTRACT = 3;

  private final CoreController controller = CoreController.ofBrokers(1);
  private final AlterConfigsHandlers handlers =
      new AlterConfigsHandlers(new BrokerId(1), controller, () -> ClusterImage.EMPTY, change -> {});

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.INCREMENTAL_ALTER_CONFIGS);
  }

  static Stream<Short> legacyVersions() {
    return HandlerCalls.versionsOf(ApiKeys.ALTER_CONFIGS);
  }

  @BeforeEach
  void createTopic() {
    controller.create(
        new NewTopic("a", 1, 1, Map.of("retention.ms", "5", "cleanup.policy", "delete")));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void setsDeletesAppendsAndSubtracts(short version) {
    alter(
        version,
        topic(
            "a",
            config("segment.bytes", SET, "2000000"),
            config("retention.ms", DELETE, null),
            config("cleanup.policy", APPEND, "compact")));
    assertThat(configs())
        .isEqualTo(Map.of("segment.bytes", "2000000", "cleanup.policy", "delete,compact"));

    alter(version, topic("a", config("cleanup.policy", SUBTRACT, "delete")));
    assertThat(configs()).containsEntry("cleanup.policy", "compact");
  }

  @ParameterizedTest
  @MethodSource("versions")
  void answersEachResourceInItsPlace(short version) {
    IncrementalAlterConfigsResponseData response =
        alter(
            version,
            resource(ConfigResource.Type.BROKER, "1", config("log.dirs", SET, "x")),
            topic("a", config("retention.ms", SET, "7")),
            resource(ConfigResource.Type.BROKER, "9", config("log.dirs", SET, "x")),
            topic("b", config("retention.ms", SET, "7")),
            resource(ConfigResource.Type.CLIENT_METRICS, "m", config("interval.ms", SET, "1")),
            topic("c", config("retention.ms", (byte) 9, "7")));

    assertThat(response.responses())
        .extracting(
            AlterConfigsResourceResponse::resourceName,
            AlterConfigsResourceResponse::errorCode,
            AlterConfigsResourceResponse::errorMessage)
        .containsExactly(
            tuple(
                "1",
                ErrorCode.INVALID_REQUEST.code(),
                "Cannot update these configs dynamically: [log.dirs]"),
            tuple("a", ErrorCode.NONE.code(), null),
            tuple(
                "9",
                ErrorCode.INVALID_REQUEST.code(),
                "Unexpected broker id, expected 1, but received 9"),
            tuple(
                "b", ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code(), "The topic 'b' does not exist."),
            tuple(
                "m",
                ErrorCode.INVALID_REQUEST.code(),
                "Invalid value 1 for interval.ms, interval must be between 100 and 3600000 (1 hour)"),
            tuple("c", ErrorCode.INVALID_REQUEST.code(), "Unknown config operation type 9"));
    assertThat(configs()).containsEntry("retention.ms", "7");
  }

  @Test
  void setsAndRemovesThrottlesOfRunningBrokers() {
    String rate = "leader.replication.throttled.rate";
    alter(
        (short) 1,
        resource(ConfigResource.Type.BROKER, "1", config(rate, SET, "1000")),
        resource(ConfigResource.Type.BROKER, "", config(rate, SET, "5000")));

    assertThat(described("1")).containsEntry(rate, "1000 of DYNAMIC_BROKER_CONFIG");
    assertThat(described("")).containsEntry(rate, "5000 of DYNAMIC_DEFAULT_BROKER_CONFIG");

    IncrementalAlterConfigsResponseData response =
        alter(
            (short) 1,
            resource(
                ConfigResource.Type.BROKER,
                "1",
                config(rate, DELETE, null),
                config("replica.alter.log.dirs.io.max.bytes.per.second", DELETE, null)));
    assertThat(response.responses().get(0).errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(described("1")).containsEntry(rate, "5000 of DYNAMIC_DEFAULT_BROKER_CONFIG");
  }

  @Test
  void setsTheDefaultsOfTopicsForOneBrokerAndForAll() {
    String size = "log.segment.bytes";
    alter(
        (short) 1,
        resource(ConfigResource.Type.BROKER, "", config(size, SET, "2000000")),
        resource(ConfigResource.Type.BROKER, "1", config("log.cleanup.policy", APPEND, "compact")));
    assertThat(described(ConfigResource.Type.TOPIC, "a"))
        .containsEntry("segment.bytes", "2000000 of DYNAMIC_DEFAULT_BROKER_CONFIG")
        .containsEntry("cleanup.policy", "delete of TOPIC_CONFIG");
    assertThat(described("1"))
        .containsEntry("log.cleanup.policy", "delete,compact of DYNAMIC_BROKER_CONFIG");

    alter((short) 1, resource(ConfigResource.Type.BROKER, "1", config(size, SET, "3000000")));
    assertThat(described(ConfigResource.Type.TOPIC, "a"))
        .containsEntry("segment.bytes", "3000000 of DYNAMIC_BROKER_CONFIG");
    assertThat(controller.settingsOf(new BrokerId(2), Settings.defaults()).get())
        .as("another broker")
        .satisfies(settings ->
            assertThat(LogConfig.of(Map.of(), settings).segmentBytes()).isEqualTo(2_000_000));
  }

  @Test
  void changesLogLevelsOfThisProcessAlone() {
    String name = "dev.ritsem.loggers-test";
    Logger logger = (Logger) LoggerFactory.getLogger(name);
    alter((short) 1, resource(ConfigResource.Type.BROKER_LOGGER, "1", config(name, SET, "TRACE")));
    assertThat(logger.isTraceEnabled()).isTrue();
    assertThat(described(ConfigResource.Type.BROKER_LOGGER, "1"))
        .containsEntry(name, "TRACE of DYNAMIC_BROKER_LOGGER_CONFIG")
        .containsKey("root");

    alter((short) 1, resource(ConfigResource.Type.BROKER_LOGGER, "1", config(name, DELETE, null)));
    assertThat(logger.getLevel()).as("that of its parent").isNull();
    assertThat(
            alter(
                    (short) 1,
                    resource(ConfigResource.Type.BROKER_LOGGER, "1", config("x.y", SET, "INFO")),
                    resource(ConfigResource.Type.BROKER_LOGGER, "2", config(name, SET, "INFO")))
                .responses())
        .extracting(AlterConfigsResourceResponse::errorMessage)
        .containsExactly(
            "Logger x.y does not exist!", "Unexpected node id. Expected 1, but received 2");
  }

  @Test
  void refusesThrottlesThatAreNoRates() {
    IncrementalAlterConfigsResponseData response =
        alter(
            (short) 1,
            resource(
                ConfigResource.Type.BROKER,
                "1",
                config("follower.replication.throttled.rate", SET, "-1")));

    assertThat(response.responses().get(0).errorCode()).isEqualTo(ErrorCode.INVALID_CONFIG.code());
  }

  @Test
  void setsAndRemovesConfigsOfAGroup() {
    String interval = "consumer.heartbeat.interval.ms";
    alter((short) 1, resource(ConfigResource.Type.GROUP, "g", config(interval, SET, "7000")));

    assertThat(GroupConfigsImage.of(controller.image()).configs("g"))
        .isEqualTo(Map.of(interval, "7000"));
    assertThat(described(ConfigResource.Type.GROUP, "g"))
        .containsEntry(interval, "7000 of GROUP_CONFIG")
        .containsEntry("consumer.session.timeout.ms", "45000 of DEFAULT_CONFIG")
        .containsEntry("share.auto.offset.reset", "latest of DEFAULT_CONFIG");

    alter((short) 1, resource(ConfigResource.Type.GROUP, "g", config(interval, DELETE, null)));
    assertThat(described(ConfigResource.Type.GROUP, "g"))
        .containsEntry(interval, "5000 of DEFAULT_CONFIG");
  }

  private Map<String, String> described(String broker) {
    return described(ConfigResource.Type.BROKER, broker);
  }

  /** Name to value and source. */
  private Map<String, String> described(ConfigResource.Type type, String name) {
    DescribeConfigsHandler describe =
        new DescribeConfigsHandler(
            new BrokerId(1),
            controller.publisher(),
            new ConfigDescriptions(
                controller.settingsOf(new BrokerId(1), Settings.defaults()), List.of()));
    DescribeConfigsResponseData response =
        HandlerCalls.call(
            describe,
            4,
            new DescribeConfigsRequestData()
                .setResources(
                    List.of(
                        new DescribeConfigsResource()
                            .setResourceType(type.id())
                            .setResourceName(name))),
            DescribeConfigsResponseData.class);
    return response.results().get(0).configs().stream()
        .collect(
            Collectors.toMap(
                DescribeConfigsResourceResult::name,
                config -> config.value() + " of " + ConfigSource.forId(config.configSource())));
  }

  @Test
  void validationAloneChangesNothing() {
    IncrementalAlterConfigsRequestData request =
        request(topic("a", config("retention.ms", SET, "7"))).setValidateOnly(true);

    IncrementalAlterConfigsResponseData response =
        HandlerCalls.call(
            handlers.incremental(), 1, request, IncrementalAlterConfigsResponseData.class);

    assertThat(response.responses().get(0).errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(configs()).containsEntry("retention.ms", "5");
  }

  @Test
  void answersEveryResourceWhenTheWholeRequestIsRefused() {
    controller.refuseAll(new WireException(ErrorCode.REQUEST_TIMED_OUT, "too late"));

    assertThat(alter(1, topic("a", config("retention.ms", SET, "7")), topic("b")).responses())
        .hasSize(2)
        .allSatisfy(response ->
            assertThat(response.errorCode()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code()));
  }

  @ParameterizedTest
  @MethodSource("legacyVersions")
  void theOlderRequestReplacesAllConfigs(short version) {
    AlterConfigsRequestData request = new AlterConfigsRequestData();
    AlterConfigsRequestData.AlterConfigsResource resource =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName("a");
    resource
        .configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName("segment.ms").setValue("9"));
    request.resources().add(resource);

    AlterConfigsResponseData response =
        HandlerCalls.call(handlers.replacing(), version, request, AlterConfigsResponseData.class);

    assertThat(response.responses().get(0).errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(configs()).isEqualTo(Map.of("segment.ms", "9"));
  }

  /** In a hash table, they took minutes. */
  @Test
  @Timeout(20)
  @Tag("pre-merge")
  void changesWithEqualHashesAreAnsweredQuickly() {
    // Each name lowers the hash of a change by as much as its value raises it.
    AlterConfigsResource[] resources =
        IntStream.range(0, 100_000)
            .mapToObj(i ->
                resource(
                    ConfigResource.Type.UNKNOWN,
                    "" + i,
                    config("k", SET, withHash(-31 * ("" + i).hashCode()))))
            .toArray(AlterConfigsResource[]::new);

    HandlerCalls.FutureReply reply =
        new HandlerCalls.FutureReply(new CompletableFuture<>(), new AtomicLong());

    // Without the decoder, whose time limit a busy machine would reach.
    handlers
        .incremental()
        .handle(
            request(resources),
            new RequestContext(
                new ClosableConnection(),
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                (short) 1,
                0,
                null,
                false),
            reply);

    assertThat(((IncrementalAlterConfigsResponseData) reply.sent().join()).responses())
        .hasSize(resources.length);
  }

  private static String withHash(int hash) {
    StringBuilder text = new StringBuilder();
    for (long rest = Integer.toUnsignedLong(hash); rest > 0; rest /= 31) {
      text.append((char) (rest % 31));
    }
    return text.reverse().toString();
  }

  @Test
  void anErrorDoesNotRepeatLongNames() {
    IncrementalAlterConfigsResponseData response =
        alter(1, topic("a", config("k".repeat(30_000), SET, null)));

    assertThat(response.responses().get(0).errorMessage().length()).isLessThan(1_000);
  }

  private Map<String, String> configs() {
    return Objects.requireNonNull(TopicsImage.of(controller.image()).find("a")).configs();
  }

  private IncrementalAlterConfigsResponseData alter(
      int version, AlterConfigsResource... resources) {
    return HandlerCalls.call(
        handlers.incremental(),
        version,
        request(resources),
        IncrementalAlterConfigsResponseData.class);
  }

  private static IncrementalAlterConfigsRequestData request(AlterConfigsResource... resources) {
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    for (AlterConfigsResource resource : resources) {
      request.resources().mustAdd(resource);
    }
    return request;
  }

  private static AlterConfigsResource topic(String name, AlterableConfig... configs) {
    return resource(ConfigResource.Type.TOPIC, name, configs);
  }

  private static AlterConfigsResource resource(
      ConfigResource.Type type, String name, AlterableConfig... configs) {
    AlterConfigsResource resource =
        new AlterConfigsResource().setResourceType(type.id()).setResourceName(name);
    for (AlterableConfig config : configs) {
      resource.configs().mustAdd(config);
    }
    return resource;
  }

  private static AlterableConfig config(String name, byte operation, @Nullable String value) {
    return new AlterableConfig().setName(name).setConfigOperation(operation).setValue(value);
  }
}
