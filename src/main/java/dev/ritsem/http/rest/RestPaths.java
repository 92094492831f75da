package dev.ritsem.http.rest;

import dev.ritsem.http.HttpPath;
import dev.ritsem.http.UserLimit;
import dev.ritsem.insight.ClusterReader;
import dev.ritsem.insight.GroupReader;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.Clock;
import dev.ritsem.model.PatternThread;
import dev.ritsem.registry.ForwardedCalls;
import dev.ritsem.registryclient.SchemaDecoder;
import dev.ritsem.routing.BrokerClient;
import dev.ritsem.security.access.RequestAccess;
import dev.ritsem.server.quota.ClientQuotas;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The paths of Kafka's REST APIs, for the cluster of one node. */
public final class RestPaths {
  /** What records that wait to be written may take, of all users and of each. */
  private static final int WAITING_PART_OF_HEAP = 16;

  private static final int WAITING_OF_USER_PART_OF_HEAP = 32;

  private final ProducePaths produce;
  private final FollowPaths follow;
  private final HttpConsumers consumers;
  private final ConsumerPaths consume;
  private final ClusterPaths cluster;
  private final LagPaths lags;
  private final TopicReader reader;

  /**
   * What the paths use.
   *
   * @param brokers send requests with the permissions of this node
   * @param quotas of the users, or null if there are none; known when clients are served
   * @param schemas decode keys and values, for each user
   * @param ids makes names of consumers
   * @param patterns matches those of subscriptions
   * @param threads make batches and responses
   */
  public record Parts(
      BrokerId self,
      ImagePublisher images,
      BrokerClient brokers,
      Supplier<@Nullable ClientQuotas> quotas,
      Function<RequestAccess, SchemaDecoder> schemas,
      Clock clock,
      Supplier<String> ids,
      PatternThread patterns,
      Executor threads) {}

  public RestPaths(Parts parts) {
    UserTopics topics = new UserTopics(parts.images(), parts.brokers(), parts.self());
    UserQuotas quotas = new UserQuotas(parts.quotas());
    ClusterReader state = new ClusterReader(parts.brokers(), parts.self(), parts.threads());
    this.cluster =
        new ClusterPaths(parts.brokers(), parts.self(), () -> parts.images().current().clusterId());
    this.lags = new LagPaths(cluster, state, new GroupReader(state, parts.clock()));
    this.reader = new TopicReader(state, parts.images());
    this.follow =
        new FollowPaths(
            topics, reader, new NewRecords(reader, parts.threads()), parts.schemas(), quotas);
    this.consumers =
        new HttpConsumers(
            new HttpConsumer.Parts(
                parts.images(),
                reader,
                new GroupRequests(parts.brokers(), parts.self()),
                parts.schemas()),
            parts.ids(),
            parts.clock(),
            parts.patterns(),
            parts.threads());
    this.consume =
        new ConsumerPaths(
            new ConsumerPaths.Parts(
                parts.self(),
                parts.images(),
                // A consumer may wait for a third node; the registry and the console must not.
                parts.brokers().withOwnConnections(),
                parts.ids(),
                parts.clock(),
                parts.threads()),
            consumers,
            quotas);
    this.produce =
        new ProducePaths(
            topics,
            new TopicWriter(
                parts.self(), parts.images(), parts.brokers(), parts.clock(), parts.threads()),
            new SchemaEncoder(parts.brokers(), parts.self(), parts.clock()),
            quotas,
            new UserLimit(
                "bytes that wait to be written",
                partOfHeap(WAITING_PART_OF_HEAP),
                partOfHeap(WAITING_OF_USER_PART_OF_HEAP)));
  }

  private static int partOfHeap(int part) {
    return (int) Math.min(Integer.MAX_VALUE / 2, Runtime.getRuntime().maxMemory() / part);
  }

  /** The consumers in this node, for requests that others pass on. */
  public ForwardedCalls consumers() {
    return consumers;
  }

  /** Ends what needs other nodes. Completes soon. */
  public CompletionStage<Void> close() {
    return consumers.close();
  }

  /**
   * All paths.
   *
   * @param prefix in front of each; may be empty
   */
  public List<HttpPath> below(String prefix) {
    ConfigPaths configs = new ConfigPaths(cluster);
    return Stream.of(
            produce.below(prefix),
            follow.below(prefix),
            consume.below(prefix),
            cluster.below(prefix),
            configs.below(prefix),
            new TopicPaths(cluster, configs, reader).below(prefix),
            lags.below(prefix),
            List.of(new StreamedRecords(produce, cluster).path(prefix)))
        .flatMap(List::stream)
        .toList();
  }
}
