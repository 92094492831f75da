package dev.ritsem.service.rest;

import akka.Done;
import akka.actor.Cancellable;
import akka.stream.Materializer;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.http.BodySchemas;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.broker.http.UserTurns;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls;
import dev.ritsem.service.rest.consume.HttpConsumer;
import dev.ritsem.service.rest.consume.HttpConsumers;
import dev.ritsem.service.rest.consume.LocalConsumers;
import dev.ritsem.service.rest.produce.ProducerPool;
import dev.ritsem.service.rest.produce.SchemaEncoder;
import dev.ritsem.service.rest.produce.TopicWriter;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.routing.BrokerClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The paths of Kafka's REST APIs, for the cluster of one node. */
final class RestRoutes {
  private static final int LAG_THREADS = 2;
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);

  private final ProduceRoutes produce;
  private final KeyAppendRoute appendToKey;
  private final KeyReadRoute readKey;
  private final ProducerPool producers;
  private final FollowRoutes follow;
  private final LocalConsumers consumers;
  private final ForwardedConsumerCalls forwarded;
  private final Cancellable expiry;
  private final ConsumerRoutes consume;
  private final ClusterRoutes cluster;
  private final LagRoutes lags;
  private final TopicReader reader;
  private final UserTurns topicTurns;

  /** A reading of the lag can take seconds, which must not delay the requests about topics. */
  private final UserTurns lagTurns;

  /**
   * @param threads make batches and responses, in order of arrival and so only in quick steps
   * @param decoders decode records, which a schema can make slow
   */
  RestRoutes(ServiceContext node, Executor threads, UserThreads decoders) {
    UserTopics topics = new UserTopics(node);
    UserMemory memory = new UserMemory(node.memory());
    UserQuotas quotas = new UserQuotas(node);
    this.topicTurns = new UserTurns();
    // A reading of the lag inflates batches, which is no quick step.
    UserThreads lagThreads =
        new UserThreads(
            IdleThreads.of("ritsem-rest-lag", LAG_THREADS),
            LAG_THREADS,
            () -> node.clock().threadCpuNanos());
    this.lagTurns = new UserTurns();
    this.cluster = new ClusterRoutes(node);
    this.lags =
        new LagRoutes(
            cluster, node.newMonitor(IdleThreads.of("ritsem-rest-groups", 1)), lagThreads::of);
    this.reader =
        new TopicReader(node.brokers(), node.nodeId(), threads, node.metadata(), node.memory());
    this.follow =
        new FollowRoutes(
            topics, reader, node.system(), node.clock(), node::schemasOf, quotas, decoders);
    // Commits wait for replication, which must not delay the node's other calls.
    BrokerClient coordinators = node.brokers().withOwnConnections();
    this.consumers =
        new LocalConsumers(
            node.system(),
            new HttpConsumers.Parts(
                new HttpConsumer.Parts(
                    node.metadata(),
                    reader,
                    user ->
                        new NodeConnector(
                            // A consumer outlasts its requests, and has memory of its own.
                            node.brokersOf(coordinators, user.detached(), RestService.CLIENT_ID),
                            node.nodeId(),
                            node.clock()),
                    node::schemasOf,
                    Materializer.matFromSystem(node.system()),
                    node.clock(),
                    decoders),
                node.memory(),
                node.clock(),
                PatternThread.start(),
                new UserThreads(threads, RestService.THREADS, node.clock()::threadCpuNanos)));
    this.forwarded = new ForwardedConsumerCalls(node.memory(), node.clock(), node::nextUuid);
    this.expiry =
        node.system()
            .scheduler()
            .scheduleWithFixedDelay(
                EXPIRY_INTERVAL,
                EXPIRY_INTERVAL,
                PeriodicTask.of("expire forwarded calls", forwarded::expire),
                node.system().executionContext());
    this.consume = new ConsumerRoutes(node, consumers, quotas);
    this.producers =
        new ProducerPool(
            new NodeConnector(node.brokers(), node.nodeId(), node.clock()), memory, node.system());
    this.produce =
        new ProduceRoutes(
            topics,
            new TopicWriter(producers),
            new SchemaEncoder(
                user ->
                    new RemoteRegistry(node.brokersOf(user, RestService.CLIENT_ID), node.nodeId()),
                node.memory(),
                node.clock()),
            quotas,
            memory);
    // A ReadKey call can occupy its connection for seconds, which must not delay the node's other
    // calls.
    BrokerClient keyLeaders = node.brokers().withOwnConnections();
    this.appendToKey =
        new KeyAppendRoute(
            produce, new NodeConnector(keyLeaders, node.nodeId(), node.clock()), node.system());
    this.readKey =
        new KeyReadRoute(
            node, keyLeaders, topics, quotas, memory, new Limiter<>(), threads, decoders);
  }

  /** Begins a call that another node has forwarded. */
  ForwardedConsumerCalls.Ticket begin(ConsumerCall call, RequestAccess user) {
    return forwarded.begin(
        user.account(), delivered -> consumers.answerForwarded(call, user, delivered));
  }

  ForwardedConsumerCalls forwarded() {
    return forwarded;
  }

  /** Ends what needs other nodes. Completes soon. */
  CompletionStage<Done> close() {
    producers.close();
    expiry.cancel();
    return consumers.close();
  }

  /**
   * All paths.
   *
   * @param prefix in front of each; may be empty
   */
  List<HttpRoute> below(String prefix) {
    ConfigRoutes configs = new ConfigRoutes(cluster);
    List<HttpRoute> routes =
        Stream.of(
                produce.below(prefix),
                follow.below(prefix),
                List.of(appendToKey.path(prefix), readKey.path(prefix)),
                consume.below(prefix),
                inTurns(cluster.below(prefix), topicTurns),
                inTurns(configs.below(prefix), topicTurns),
                inTurns(new TopicRoutes(cluster, configs, reader).below(prefix), topicTurns),
                inTurns(lags.below(prefix), lagTurns),
                List.of(new StreamedRecords(produce, cluster).path(prefix)))
            .flatMap(List::stream)
            .toList();
    return new BodySchemas(RestRoutes.class, prefix).describe(routes);
  }

  private static List<HttpRoute> inTurns(List<HttpRoute> paths, UserTurns turns) {
    return paths.stream().map(turns::of).toList();
  }
}
