package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.internal.transport.TcpConnector;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TransportOptions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * What a node gives to {@link TopicSegmentMetadata}, for a cluster that runs elsewhere: its
 * metadata comes from responses of Kafka's protocol.
 */
final class ConnectedNode implements AutoCloseable {
  private static final long REFRESH_MS = 50;

  private final RitsemCluster cluster;
  private final EventLoops loops = EventLoops.of(1);
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
  private final ImagePublisher images = new ImagePublisher();
  private final Map<Integer, BrokerAddress> addresses = new ConcurrentHashMap<>();
  private final Transport transport;
  private final TopicSegmentMetadata metadata;
  private ClusterImage image = ClusterImage.EMPTY;
  private int nextServer;

  ConnectedNode(RitsemCluster cluster, MetadataTopicSettings settings) {
    this(cluster, TcpConnector.plaintext(cluster.bootstrapServers()), settings);
  }

  /** A node whose requests take another way to the cluster. */
  ConnectedNode(
      RitsemCluster cluster, TransportConnector connector, MetadataTopicSettings settings) {
    this.cluster = cluster;
    this.transport =
        connector.open(
            new TransportOptions(
                "node",
                5_000,
                1_000,
                20,
                200,
                -1,
                -1,
                1 << 24,
                loops,
                SystemClock.INSTANCE,
                new Random(1)));
    var _ = threads.scheduleWithFixedDelay(this::refresh, 0, REFRESH_MS, TimeUnit.MILLISECONDS);
    this.metadata =
        new TopicSegmentMetadata(
            new TopicSegmentMetadata.Parts(
                new Connections(ConnectionPurpose.REQUESTS),
                images,
                new TopicController(),
                SystemClock.INSTANCE,
                new Random(2),
                this::schedule,
                threads),
            settings);
  }

  private void schedule(long delayMs, Runnable task) {
    if (!threads.isShutdown()) {
      var _ = threads.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }
  }

  TopicSegmentMetadata metadata() {
    return metadata;
  }

  /** Each user has its own connections, as between the nodes of a cluster. */
  private final class Connections implements BrokerClient {
    private final ConnectionPurpose purpose;
    private boolean taken;

    Connections(ConnectionPurpose purpose) {
      this.purpose = purpose;
    }

    @Override
    public CompletionStage<ApiMessage> send(
        BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
      BrokerAddress address = addresses.get(broker.value());
      return address == null
          ? CompletableFuture.failedFuture(new DisconnectException("no address"))
          : transport.send(address, purpose, api, request, highestVersion);
    }

    @Override
    public BrokerClient withOwnConnections() {
      boolean second = taken;
      taken = true;
      return new Connections(second ? ConnectionPurpose.CATCH_UP : ConnectionPurpose.LONG_POLL);
    }
  }

  private void refresh() {
    List<BrokerAddress> servers = transport.bootstrap();
    MetadataRequestData request =
        new MetadataRequestData()
            .setTopics(List.of(new MetadataRequestTopic().setName(MetadataTopic.NAME)))
            .setAllowAutoTopicCreation(false);
    try {
      MetadataResponseData response =
          (MetadataResponseData)
              transport
                  .send(
                      servers.get(nextServer % servers.size()),
                      ConnectionPurpose.REQUESTS,
                      ApiKeys.METADATA,
                      request)
                  .toCompletableFuture()
                  .get(1, TimeUnit.SECONDS);
      response
          .brokers()
          .forEach(one ->
              addresses.put(one.nodeId(), new BrokerAddress(one.nodeId(), one.host(), one.port())));
      response.topics().stream().filter(one -> one.errorCode() == 0).forEach(this::publish);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      nextServer++; // another server answers the next time
    }
  }

  private synchronized void publish(MetadataResponseTopic topic) {
    TopicId id =
        new TopicId(
            topic.topicId().getMostSignificantBits(), topic.topicId().getLeastSignificantBits());
    TopicImage next =
        new TopicImage(
            MetadataTopic.NAME,
            id,
            topic.partitions().stream()
                .sorted(Comparator.comparingInt(MetadataResponsePartition::partitionIndex))
                .map(ConnectedNode::registration)
                .toList(),
            Map.of());
    TopicImage known = TopicsImage.of(image).find(MetadataTopic.NAME);
    if (!next.equals(known)) {
      if (known != null) {
        image = image.apply(new TopicEvent.TopicDeleted(known.id()));
      }
      image = image.apply(new TopicEvent.TopicCreated(next));
      images.publish(image);
    }
  }

  private static PartitionRegistration registration(MetadataResponsePartition partition) {
    List<BrokerId> replicas = partition.replicaNodes().stream().map(BrokerId::new).toList();
    return new PartitionRegistration(
        replicas,
        replicas,
        partition.leaderId() < 0 ? null : new BrokerId(partition.leaderId()),
        Math.max(0, partition.leaderEpoch()),
        0);
  }

  private final class TopicController implements Controller {
    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
      NewTopic wanted = ((CreateTopics) request).topics().get(0);
      return (CompletionStage<R>)
          CompletableFuture.supplyAsync(() -> List.of(create(wanted)), threads);
    }

    private TopicResult create(NewTopic wanted) {
      Map<String, String> configs = new HashMap<>();
      wanted.configs().forEach((name, value) -> configs.put(name, String.valueOf(value)));
      cluster.createTopic(wanted.name(), wanted.partitions(), wanted.replicationFactor(), configs);
      return TopicResult.success(
          wanted.name(), TopicId.ZERO, wanted.partitions(), wanted.replicationFactor(), configs);
    }
  }

  @Override
  public void close() {
    metadata.close();
    threads.shutdownNow();
    var _ =
        transport
            .close()
            .thenCompose(closed -> loops.close(Duration.ofSeconds(5)))
            .toCompletableFuture()
            .orTimeout(20, TimeUnit.SECONDS)
            .join();
  }
}
