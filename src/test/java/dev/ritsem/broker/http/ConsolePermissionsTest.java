package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.node.internal.metrics.MetricsRoutes;
import dev.ritsem.service.console.ConsoleRoutes;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.calls.RecordedChange;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.routing.BrokerClient;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;

/** What the console and the metrics show to a user who may not see all topics and groups. */
class ConsolePermissionsTest {
  private static final String OPEN = "open";
  private static final String SECRET = "secret";
  private static final String GROUP = "readers";
  private static final String SECRET_GROUP = "secretaries";
  private static final String ABSENT = "absent";

  /** The names of what the user may see and read. */
  private final Set<String> allowed = new HashSet<>(Set.of(Resource.CLUSTER_NAME, OPEN, GROUP));

  private final MemoryBudget budget = new MemoryBudget(100_000_000);
  private final UserLimit pending = new UserLimit("pending requests", 1, 1);

  /** Further groups of the cluster. */
  private final List<ListedGroup> moreGroups = new ArrayList<>();

  private boolean areOffsetsUnknown;

  private final BrokerClient brokers =
      (broker, api, request, version) -> respond(api, request).thenApply(this::withMoreGroups);
  private final ClusterReader reader = new ClusterReader(brokers, new BrokerId(1), Runnable::run);

  private final List<HttpRoute> paths =
      Stream.concat(
              ConsoleRoutes.of(
                  new BrokerId(1),
                  () -> "c",
                  new ClusterMonitor(reader, new ManualClock(0)),
                  new RecordBrowser(brokers, new BrokerId(1), Runnable::run, new ManualClock(0)),
                  budget,
                  ConsolePermissionsTest::changes,
                  user -> null,
                  new ManualClock(0),
                  Runnable::run,
                  task -> {})
                  .stream(),
              MetricsRoutes.of(metrics(), reader, new ManualClock(0), task -> {}).stream())
          .toList();

  private static List<RecordedChange> changes() {
    return List.of(
        new RecordedChange(1, 0, "topic", SECRET, "created"),
        new RecordedChange(1, 0, "topic", OPEN, "created"),
        new RecordedChange(1, 0, "config", SECRET, "retention.ms: default → 1"),
        new RecordedChange(1, 0, "config", "node 1", "log.cleaner.threads: 1 → 2"),
        new RecordedChange(1, 0, "leader", OPEN + "-0, " + SECRET + "-1", "led by node 1 again"),
        new RecordedChange(1, 0, "leader", "12 partitions", "led by node 1 again"));
  }

  private static Metrics metrics() {
    Metrics metrics = new Metrics();
    MetricName name = MetricName.of("ritsem", "test", "value");
    for (String label : List.of("topic", "group")) {
      Stream.of(OPEN, GROUP, SECRET, SECRET_GROUP)
          .forEach(value -> metrics.gauge(name.tagged(label, value), () -> 1));
    }
    return metrics;
  }

  /** Both topics have ten records, of which the groups have read all. */
  private static CompletionStage<ApiMessage> respond(ApiKeys api, ApiMessage request) {
    ApiMessage response =
        switch (api) {
          case METADATA -> {
            MetadataResponseData metadata = new MetadataResponseData();
            topics()
                .map(name ->
                    new MetadataResponseTopic()
                        .setName(name)
                        .setTopicId(new Uuid(1, name.hashCode()))
                        .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(1))))
                .forEach(metadata.topics()::add);
            yield metadata;
          }
          case DESCRIBE_CLUSTER -> {
            DescribeClusterResponseData cluster =
                new DescribeClusterResponseData().setClusterId("c");
            cluster.brokers().add(new DescribeClusterBroker().setBrokerId(1).setHost("node"));
            yield cluster;
          }
          case DESCRIBE_QUORUM -> new DescribeQuorumResponseData();
          case LIST_GROUPS ->
              new ListGroupsResponseData()
                  .setGroups(
                      Stream.of(GROUP, SECRET_GROUP)
                          .map(group ->
                              new ListedGroup()
                                  .setGroupId(group)
                                  .setGroupState("Stable")
                                  .setGroupType("consumer"))
                          .toList());
          case OFFSET_FETCH ->
              new OffsetFetchResponseData()
                  .setGroups(
                      List.of(offsets(GROUP, topics()), offsets(SECRET_GROUP, Stream.of(OPEN))));
          case LIST_OFFSETS ->
              new ListOffsetsResponseData()
                  .setTopics(
                      topics()
                          .map(name ->
                              new ListOffsetsTopicResponse()
                                  .setName(name)
                                  .setPartitions(
                                      List.of(
                                          new ListOffsetsPartitionResponse()
                                              .setOffset(asksForStart(request) ? 0 : 10))))
                          .toList());
          case FETCH -> oneRecord((FetchRequestData) request);
          case DESCRIBE_LOG_DIRS -> new DescribeLogDirsResponseData();
          case ENVELOPE -> RitsemCall.error(ErrorCode.UNSUPPORTED_VERSION, null);
          case CONSUMER_GROUP_DESCRIBE -> new ConsumerGroupDescribeResponseData();
          default -> throw new IllegalArgumentException("not expected: " + api);
        };
    return CompletableFuture.completedFuture(response);
  }

  private static boolean asksForStart(ApiMessage request) {
    return ((ListOffsetsRequestData) request).topics().get(0).partitions().get(0).timestamp()
        == ClusterReader.START;
  }

  private static FetchResponseData oneRecord(FetchRequestData request) {
    long offset = request.topics().get(0).partitions().get(0).fetchOffset();
    var partition =
        new FetchResponseData.PartitionData()
            .setRecords(
                MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(new byte[1])));
    return new FetchResponseData()
        .setResponses(
            List.of(
                new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(partition))));
  }

  private static OffsetFetchResponseGroup offsets(String group, Stream<String> topics) {
    return new OffsetFetchResponseGroup()
        .setGroupId(group)
        .setTopics(
            topics
                .map(name ->
                    new OffsetFetchResponseTopics()
                        .setName(name)
                        .setPartitions(
                            List.of(new OffsetFetchResponsePartitions().setCommittedOffset(10))))
                .toList());
  }

  private static Stream<String> topics() {
    return Stream.of(OPEN, SECRET);
  }

  /** Each path, with what a user might try below it. */
  @Test
  void noPathNamesWhatTheUserMayNotSee() {
    for (boolean seesCluster : List.of(true, false)) {
      if (!seesCluster) {
        allowed.remove(Resource.CLUSTER_NAME);
      }
      for (HttpRoute path : paths) {
        if (path.permission() != null && !seesCluster) {
          // The server refuses the request.
          continue;
        }
        for (boolean events : List.of(false, true)) {
          assertThat(shown(uri(path, ""), events)).as(path.about()).doesNotContain("secret");
          for (String name :
              path.template().variables().isEmpty()
                  ? List.<String>of()
                  : List.of(SECRET, SECRET_GROUP)) {
            assertThat(shown(uri(path, name), events).replace(name, ABSENT))
                .as("%s looks as one that does not exist", uri(path, name))
                .isEqualTo(shown(uri(path, ABSENT), events));
          }
        }
      }
    }
  }

  private static String uri(HttpRoute path, String name) {
    return path.template().text().replaceAll("\\{.*}", name);
  }

  private String shown(String uri, boolean events) {
    try {
      HttpReply reply = answer(uri, events);
      if (reply instanceof HttpReply.Document document) {
        return StandardCharsets.UTF_8.decode(document.body().duplicate()).toString();
      }
      if (reply instanceof HttpReply.LongText text) {
        StringBuilder all = new StringBuilder();
        text.parts().forEachRemaining(all::append);
        return all.toString();
      }
      RecordedStream stream = new RecordedStream();
      ((HttpReply.Events) reply).begin().accept(stream);
      return stream.text.toString();
    } catch (RuntimeException refusal) {
      return String.valueOf(HttpException.of(refusal).getMessage());
    }
  }

  private ApiMessage withMoreGroups(ApiMessage response) {
    if (areOffsetsUnknown && response instanceof OffsetFetchResponseData offsets) {
      offsets
          .groups()
          .forEach(group ->
              group.setTopics(List.of()).setErrorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code()));
    }
    return response instanceof ListGroupsResponseData listed
        ? listed.setGroups(Stream.concat(listed.groups().stream(), moreGroups.stream()).toList())
        : response;
  }

  /** Adds a group whose ID is too long for a reading. */
  private void addLeftOutGroup() {
    moreGroups.add(new ListedGroup().setGroupId("x".repeat(250_001)).setGroupType("consumer"));
  }

  @Test
  void aGroupThatMayBeLeftOutIsNotReportedAsAbsent() {
    addLeftOutGroup();
    allowed.add(ABSENT);

    for (String path : List.of("/api/groups/", "/api/history/groups/")) {
      assertThat(shown(path + ABSENT, false)).contains("may exist", "very long IDs");
      assertThat(shown(path + SECRET_GROUP, false).replace(SECRET_GROUP, "unheard"))
          .isEqualTo(shown(path + "unheard", false));
    }
    assertThat(shown("/api/find", false)).contains("Some groups could not be searched");
  }

  @Test
  void theHistoryOfAGroupWithUnknownOffsetsMayIncludeHiddenTopics() {
    areOffsetsUnknown = true;

    assertThat(shown("/api/history/groups/" + GROUP, false)).contains("while its lag is unknown");
  }

  @Test
  void theNumberOfLeftOutGroupsIsHiddenFromARestrictedUser() {
    addLeftOutGroup();

    for (String path : List.of("/api/groups", "/api/topics/" + OPEN, "/api/groups/" + ABSENT)) {
      assertThat(shown(path, false)).as(path).contains("some are left out").doesNotContain("1 is");
    }
    allowed.addAll(List.of("*", SECRET_GROUP));
    assertThat(shown("/api/groups", false)).contains("1 is left out");
  }

  @Test
  void whatTheUserMaySeeIsShown() {
    assertThat(shown("/metrics", false)).contains(OPEN, GROUP);
    assertThat(shown("/metrics/cluster", false)).contains(OPEN, GROUP);
    assertThat(shown("/api/changes", false))
        .contains(OPEN, "node 1", "12 partitions")
        .doesNotContain("fault");
    allowed.remove(Resource.CLUSTER_NAME);
    assertThat(shown("/api/topics", false)).contains(OPEN);
    assertThat(shown("/api/groups", false)).contains(GROUP);
  }

  @Test
  void aGroupIsShownWithoutTopicsThatTheUserMayNotSee() throws IOException {
    HttpReply reply = answer("/api/groups/" + GROUP, false);

    JsonNode group = new ObjectMapper().readTree(((HttpReply.Document) reply).body().array());
    assertThat(group.get("partitions")).hasSize(1);
    assertThat(group.get("partitions").get(0).get("topic").asText()).isEqualTo(OPEN);
  }

  @Test
  void aTopicDoesNotShowWhetherAHiddenGroupReadsIt() throws IOException {
    allowed.add(SECRET);
    assertThat(missingReaders(OPEN)).isNotEmpty().isEqualTo(missingReaders(SECRET));

    // All groups, but one is denied.
    allowed.add("*");
    assertThat(missingReaders(OPEN)).isNotEmpty().isEqualTo(missingReaders(SECRET));

    allowed.add(SECRET_GROUP);
    assertThat(missingReaders(OPEN)).isEmpty();

    allowed.remove("*");
    assertThat(missingReaders(OPEN)).as("nor whether there is a hidden group").isNotEmpty();
  }

  private JsonNode missingReaders(String topic) throws IOException {
    return new ObjectMapper().readTree(shown("/api/topics/" + topic, false)).path("missing");
  }

  @Test
  void aSearchEndsWhenTheUserMayNotReadTheTopicAnyMore() {
    RecordedStream stream = new RecordedStream();
    ((HttpReply.Events) answer("/api/records/" + OPEN, true)).begin().accept(stream);
    stream.next().run();
    assertThat(stream.events).doesNotContain("fault");

    allowed.remove(OPEN);
    stream.next().run();

    assertThat(stream.events).last().isEqualTo("fault");
    assertThat(stream.ended).isTrue();
  }

  @Test
  void aPageIsChargedBetweenStepsUntilItsClientLeaves() {
    RecordedStream stream = searchWithOneRecord();
    assertThat(budget.used()).isPositive();

    stream.atClose.forEach(Runnable::run);
    stream.next().run();

    assertThat(budget.used()).isZero();
    assertThat(stream.tasks).as("further steps").isEmpty();
    assertThat(stream.events).isEmpty();
  }

  @Test
  void aSearchEndsWhenItsMemoryIsTakenBack() {
    RecordedStream stream = searchWithOneRecord();

    budget.transients().limitTo(0);

    assertThat(stream.events).containsExactly("fault");
    assertThat(stream.ended).isTrue();
    assertThat(budget.used()).isZero();
  }

  @Test
  void aSearchEndsWhenItsPageCannotBeSent() {
    RecordedStream stream = searchWithOneRecord();
    stream.refused = "records";

    while (!stream.tasks.isEmpty()) {
      stream.next().run();
    }

    assertThat(stream.events).containsExactly("fault");
    assertThat(stream.ended).isTrue();
  }

  private RecordedStream searchWithOneRecord() {
    RecordedStream stream = new RecordedStream();
    ((HttpReply.Events) answer("/api/records/" + OPEN, true)).begin().accept(stream);
    stream.next().run();
    return stream;
  }

  @Test
  void aStateIsNotSentAnyMoreWhenTheUserLosesThePermission() {
    RecordedStream stream = new RecordedStream();
    ((HttpReply.Events) answer("/api/health", true)).begin().accept(stream);
    assertThat(stream.events).as(stream.text.toString()).containsExactly("state");

    allowed.remove(Resource.CLUSTER_NAME);
    stream.next().run();

    assertThat(stream.events).containsExactly("state");
    assertThat(stream.ended).as("the browser connects again, and learns why").isTrue();
  }

  /** A search that waits for the cluster's state stays on the heap when its client leaves. */
  @Test
  void aSearchAsksForTheStateOfTheClusterOnlyAsAPendingRequest() {
    pending.add("mallory");
    RecordedStream stream = new RecordedStream();
    ((HttpReply.Events) answer("/api/records/" + OPEN, true)).begin().accept(stream);

    assertThat(stream.events).containsExactly("fault");
    assertThat(stream.text).contains("pending requests");
  }

  private HttpReply answer(String uri, boolean events) {
    HttpRoutes.Found found = new HttpRoutes(paths).find("GET", uri);
    RequestAccess access =
        new RequestAccess(
            new HttpClient(KafkaPrincipal.ANONYMOUS, InetAddress.getLoopbackAddress(), false),
            authorizer());
    return found
        .path()
        .answer()
        .apply(
            new HttpCall(
                    found.values(),
                    Map.of(),
                    events
                        ? new DefaultHttpHeaders().add("Accept", "text/event-stream")
                        : EmptyHttpHeaders.INSTANCE,
                    access,
                    false)
                .countedBy(pending, Runnable::run))
        .toCompletableFuture()
        .join();
  }

  private Authorizer authorizer() {
    return (Authorizer)
        Proxy.newProxyInstance(
            Authorizer.class.getClassLoader(),
            new Class<?>[] {Authorizer.class},
            (proxy, method, arguments) ->
                ((List<?>) arguments[1])
                    .stream()
                        .map(action -> ((Action) action).resourcePattern().name())
                        .map(name ->
                            allowed.contains(name)
                                ? AuthorizationResult.ALLOWED
                                : AuthorizationResult.DENIED)
                        .toList());
  }

  /** A client whose next tasks the test runs. */
  private static final class RecordedStream implements EventStream {
    private final List<String> events = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<Runnable> atClose = new ArrayList<>();
    private String refused = "";
    private boolean ended;

    Runnable next() {
      return tasks.remove(0);
    }

    @Override
    public void send(String name, byte[] json) {
      if (name.equals(refused)) {
        throw HttpException.responseTooLarge();
      }
      events.add(name);
      text.append(new String(json, StandardCharsets.UTF_8));
    }

    @Override
    public void send(byte[] sent, Runnable next) {
      text.append(new String(sent, StandardCharsets.UTF_8));
      tasks.add(next);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public boolean isClosed() {
      return ended;
    }

    @Override
    public void onClose(Runnable task) {
      atClose.add(task);
    }

    @Override
    public void later(Duration delay, Runnable task) {
      tasks.add(task);
    }

    @Override
    public void end() {
      ended = true;
    }
  }
}
