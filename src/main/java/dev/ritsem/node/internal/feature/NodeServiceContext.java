package dev.ritsem.node.internal.feature;

import akka.Done;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.history.HistoryImage;
import dev.ritsem.broker.metadata.history.HistoryRequest.RecordChanges;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import dev.ritsem.broker.server.forwarding.UserResponses;
import dev.ritsem.broker.server.handler.ConfigDescriptions;
import dev.ritsem.broker.server.quota.ClientQuotas;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.service.NodeProbes;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.TopicSettingChoice;
import dev.ritsem.wire.calls.NodeLoad;
import dev.ritsem.wire.calls.RecordedChange;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.LocalMetadata;
import dev.ritsem.wire.routing.Retries;
import dev.ritsem.wire.transport.ClientSoftware;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Gives services the parts of a node, in the terms of a client. */
final class NodeServiceContext implements ServiceContext {
  /**
   * How long an admin operation is tried if its errors can pass, for example while leaders move.
   */
  private static final int OPERATION_MS_MAX = 15_000;

  /** How long a broker may take for one request of an admin operation. */
  private static final int REQUEST_MS_MAX = 3_500;

  private static final int RETRY_MS = 100;
  private static final int RETRY_MS_MAX = 1_000;
  private static final int THREADS = 2;

  private static final MetricName PRODUCE_TIME =
      MetricName.of("kafka.network", "RequestMetrics", "99thPercentile")
          .tagged("name", "TotalTimeMs");
  private static final MetricName TOPIC_RATE =
      MetricName.of("kafka.server", "BrokerTopicMetrics", "OneMinuteRate");

  private final NodeContext node;
  private final long startedMs;
  private final HttpFeature http;
  private final NodeProbes probes;
  private final Retries retries;
  private final UserResponses responses;
  private final Function<RequestAccess, SchemaDecoder> schemas;
  private final BrokerClient forwarding;
  private final CompletableFuture<Void> served = new CompletableFuture<>();

  NodeServiceContext(NodeContext node, HttpFeature http, NodeProbes probes) {
    this.node = node;
    this.startedMs = node.clock().nowMs();
    this.http = http;
    this.probes = probes;
    this.retries =
        new Retries(
            node.timers(),
            node.clock(),
            OPERATION_MS_MAX,
            new Backoff(RETRY_MS, RETRY_MS_MAX, node.machine().sources().random()));
    this.responses =
        new UserResponses(
            new UserThreads(
                IdleThreads.of("ritsem-user-responses", THREADS),
                THREADS,
                node.clock()::threadCpuNanos),
            node.memory().transients());
    this.schemas = NodeSchemas.decoders(node, responses);
    this.forwarding = node.cluster().brokers().withOwnConnections();
    node.shutdown().onEnd(retries::close);
  }

  /** The node serves clients from now on. */
  void startTimers() {
    served.complete(null);
  }

  @Override
  public BrokerId nodeId() {
    return node.nodeId();
  }

  @Override
  public String clusterId() {
    return node.images().current().clusterId();
  }

  @Override
  public Settings settings() {
    return node.configuration().effective().get();
  }

  @Override
  public Retries retries() {
    return retries;
  }

  @Override
  public Clock clock() {
    return node.clock();
  }

  @Override
  public MemoryBudget memory() {
    return node.memory();
  }

  @Override
  public UUID nextUuid() {
    return node.machine().sources().ids().nextUuid();
  }

  @Override
  public ActorSystem<?> system() {
    return node.system();
  }

  @Override
  public LocalMetadata metadata() {
    return new ImageMetadata(node.images());
  }

  @Override
  public NodeLoad load() {
    OptionalDouble produceMs = node.metrics().value(PRODUCE_TIME, List.of(ApiKeys.PRODUCE.name));
    return new NodeLoad(
        ClientSoftware.VERSION,
        startedMs,
        rate("BytesInPerSec"),
        rate("BytesOutPerSec"),
        produceMs.isPresent() ? produceMs.getAsDouble() : null);
  }

  private double rate(String name) {
    return node.metrics().value(TOPIC_RATE.tagged("name", name), List.of()).orElse(0);
  }

  @Override
  public NodeProbes probes() {
    return probes;
  }

  @Override
  public BrokerClient brokers() {
    return node.cluster().brokers();
  }

  @Override
  public BrokerClient brokersOf(BrokerClient connections, RequestAccess user, String clientId) {
    return responses.brokersOf(connections, nodeId(), user, clientId);
  }

  @Override
  public AdminConnection adminOf(RequestAccess user, String clientId) {
    return AdminConnection.over(
        new ClusterClient(brokersOf(user, clientId), nodeId()),
        retries.resumingOn(responses.turnsOf(user.account())),
        REQUEST_MS_MAX);
  }

  @Override
  public ClusterMonitor newMonitor(Executor threads) {
    return new ClusterMonitor(new ClusterReader(brokers(), nodeId(), threads, memory()), clock());
  }

  @Override
  public ClusterMonitor monitorOf(RequestAccess user, String clientId, Executor turns) {
    BrokerClient ofUser = brokersOf(user, clientId);
    BrokerClient mixed =
        (broker, api, request, version) ->
            (api == ApiKeys.FETCH ? brokers() : ofUser).send(broker, api, request, version);
    return new ClusterMonitor(
        new ClusterReader(mixed, nodeId(), turns, memory()).forUser(user.account()), clock());
  }

  @Override
  public SchemaDecoder schemasOf(RequestAccess user) {
    return schemas.apply(user);
  }

  @Override
  public int chargeWritten(RequestAccess user, String clientId, int bytes) {
    return charge(user, clientId, ApiKeys.PRODUCE, bytes, 0);
  }

  @Override
  public int chargeRead(RequestAccess user, String clientId, long bytes) {
    return charge(user, clientId, ApiKeys.FETCH, 0, bytes);
  }

  private int charge(RequestAccess user, String clientId, ApiKeys api, int written, long read) {
    ClientQuotas all = node.handlers().services().quotas();
    if (all == null) {
      return 0;
    }
    ConnectionQuota quota = new ConnectionQuota(all, user.request().principal());
    if (read > 0) {
      quota.addFetched(clientId, read);
    }
    int waitMs = quota.charge(api, api.latestVersion(), clientId, written, null);
    // There is no connection that is not read meanwhile.
    quota.endThrottling();
    return waitMs;
  }

  @Override
  public Optional<String> forbiddenTarget(RequestAccess user, String topic) {
    return DelayedDelivery.mayFeed(
            user, topic, name -> TopicsImage.of(node.images().current()).find(name))
        ? Optional.empty()
        : DelayedDelivery.targetOf(topic);
  }

  @Override
  public List<TopicSettingChoice> topicSettings() {
    return new ConfigDescriptions(node.configuration().effective(), List.of())
        .topic(Map.of()).stream()
            .map(one ->
                new TopicSettingChoice(
                    one.name(),
                    LetterCase.lower(one.type().name()),
                    one.value(),
                    one.documentation(),
                    Objects.requireNonNull(TopicSettings.find(one.name())).rules()))
            .toList();
  }

  @Override
  public List<RecordedChange> history() {
    return HistoryImage.of(node.images().current()).changes();
  }

  @Override
  public CompletionStage<?> record(RecordedChange change) {
    return node.controller().ask(new RecordChanges(List.of(change)));
  }

  @Override
  public <Q, R> void answer(
      RitsemCall<Q, R> call, BiFunction<Q, RequestAccess, CompletionStage<R>> answer) {
    node.handlers().calls().addAsync(call, answer);
  }

  @Override
  public <Q, R> CompletionStage<R> forward(
      BrokerId to, RitsemCall<Q, R> call, Q request, RequestAccess user) {
    return responses
        .inTurnsOf(user.account(), forwarding)
        .send(to, ApiKeys.ENVELOPE, EnvelopeUser.of(user).addTo(call.request(request)))
        .thenApply(response -> call.result((EnvelopeResponseData) response));
  }

  @Override
  public Timers timers() {
    return node.timers();
  }

  @Override
  public String url() {
    return http.url();
  }

  @Override
  public void serve(String prefix, Supplier<List<HttpRoute>> paths) {
    http.add(prefix, paths);
  }

  @Override
  public void serve(
      String name, Setting<Integer> port, String prefix, Function<String, List<HttpRoute>> paths) {
    http.add(node, name, port, prefix, paths);
  }

  @Override
  public void every(Duration interval, Runnable task) {
    Callbacks.onSuccess(served, () -> node.every(interval, task));
  }

  @Override
  public void onStop(String name, Supplier<CompletionStage<Done>> step) {
    node.shutdown().onUnbind(name, step);
  }
}
