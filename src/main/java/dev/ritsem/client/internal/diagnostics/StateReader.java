package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.ClusterState.Voter;
import dev.ritsem.wire.routing.ConfigRequests;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Puts the state of a cluster together from several responses. */
final class StateReader {
  private static final String MIN_ISR = "min.insync.replicas";
  private static final String MIN_RACKS = "ritsem.min.insync.racks";
  private static final List<String> MINIMUMS = List.of(MIN_ISR, MIN_RACKS);

  /** The endpoint type of brokers in DescribeCluster. */
  private static final byte BROKERS = 1;

  private final ClusterReader reader;

  StateReader(ClusterReader reader) {
    this.reader = reader;
  }

  /** The whole state. */
  CompletionStage<ClusterState> read() {
    CompletionStage<DescribeClusterResponseData> cluster =
        reader
            .queries()
            .describe(
                new DescribeClusterRequestData()
                    .setEndpointType(BROKERS)
                    .setIncludeFencedBrokers(true));
    CompletionStage<MetadataResponseData> metadata = reader.queries().topics();
    CompletionStage<Map<String, Map<String, Integer>>> minimums =
        metadata.thenCompose(this::minimums);
    CompletionStage<Voters> voters =
        reader
            .quorum()
            .thenApply(response -> new Voters(VoterHealth.voters(response), null, true))
            .exceptionally(failure ->
                new Voters(
                    List.of(),
                    ClusterReader.reason(failure),
                    CompletionCause.of(failure) instanceof AuthorizationException));
    CompletionStage<SortedMap<String, Topic>> topics =
        metadata.thenCombine(minimums, StateReader::topics);
    return cluster.thenCompose(
        described -> topics.thenCombine(voters, (known, found) -> state(described, known, found)));
  }

  /** A state that has only these topics, as far as they exist, and no brokers or voters. */
  CompletionStage<ClusterState> ofTopics(Collection<String> names) {
    return reader
        .queries()
        .cluster()
        .metadata(names)
        .thenApply(metadata -> {
          SortedMap<String, Topic> topics = topics(metadata, Map.of());
          topics.values().removeIf(topic -> topic.partitions().isEmpty());
          return new ClusterState(
              "", ClusterState.NONE, new TreeMap<>(), topics, List.of(), List.of());
        });
  }

  /**
   * The voters, or why they are not known.
   *
   * @param responding whether a controller has responded, if only with a refusal
   */
  private record Voters(List<Voter> known, @Nullable String unknown, boolean responding) {}

  private static ClusterState state(
      DescribeClusterResponseData described, SortedMap<String, Topic> topics, Voters voters) {
    List<String> unknown = new ArrayList<>();
    if (voters.unknown() != null) {
      unknown.add("the metadata quorum: " + voters.unknown());
    }
    List<String> withoutMinIsr =
        topics.values().stream().filter(topic -> topic.minIsr() == null).map(Topic::name).toList();
    if (!withoutMinIsr.isEmpty()) {
      unknown.add(
          "min.insync.replicas of %s: requires the DescribeConfigs permission on the topic"
              .formatted(HealthRules.list(withoutMinIsr)));
    }
    SortedMap<Integer, Broker> brokers = new TreeMap<>();
    for (var one : described.brokers()) {
      brokers.put(
          one.brokerId(),
          new Broker(one.brokerId(), one.host(), one.port(), one.rack(), !one.isFenced()));
    }
    return new ClusterState(
        described.clusterId(),
        // Without a majority of the voters, brokers still name the last controller.
        voters.responding() ? described.controllerId() : ClusterState.NONE,
        brokers,
        topics,
        voters.known(),
        unknown);
  }

  private static SortedMap<String, Topic> topics(
      MetadataResponseData metadata, Map<String, Map<String, Integer>> minimums) {
    TreeMap<String, Topic> topics = new TreeMap<>();
    for (var topic : metadata.topics()) {
      Map<String, Integer> configs = minimums.getOrDefault(topic.name(), Map.of());
      topics.put(
          topic.name(),
          new Topic(
              topic.name(),
              topic.topicId(),
              topic.isInternal(),
              hasSeveralReplicas(topic) ? configs.get(MIN_ISR) : Integer.valueOf(1),
              configs.getOrDefault(MIN_RACKS, 1),
              topic.partitions().stream()
                  .map(one ->
                      new Partition(
                          one.partitionIndex(),
                          one.leaderId(),
                          one.replicaNodes(),
                          one.isrNodes(),
                          one.offlineReplicas()))
                  .sorted(Comparator.comparingInt(Partition::index))
                  .toList()));
    }
    return topics;
  }

  private static boolean hasSeveralReplicas(MetadataResponseTopic topic) {
    return topic.partitions().stream().anyMatch(one -> one.replicaNodes().size() > 1);
  }

  /** The configs by topic. Only topics with several replicas can have fewer than they need. */
  private CompletionStage<Map<String, Map<String, Integer>>> minimums(
      MetadataResponseData metadata) {
    List<String> resources =
        metadata.topics().stream()
            .filter(StateReader::hasSeveralReplicas)
            .map(MetadataResponseTopic::name)
            .toList();
    if (resources.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    return reader
        .askAny(
            ApiKeys.DESCRIBE_CONFIGS,
            ConfigRequests.describe(ConfigResource.Type.TOPIC, resources, MINIMUMS),
            DescribeConfigsResponseData.class)
        .thenApply(response -> {
          Map<String, Map<String, Integer>> found = new HashMap<>();
          for (var result : response.results()) {
            result.configs().stream()
                .filter(entry -> MINIMUMS.contains(entry.name()))
                .forEach(entry ->
                    found
                        .computeIfAbsent(result.resourceName(), topic -> new HashMap<>())
                        .put(entry.name(), Integer.parseInt(entry.value())));
          }
          return found;
        });
  }
}
