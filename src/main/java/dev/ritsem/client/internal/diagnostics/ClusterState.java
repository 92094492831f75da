package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Placement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The brokers, topics and voters of a cluster at one moment.
 *
 * @param controller its id, or -1 if there is none
 * @param brokers all registered ones, also those that are down, by id
 * @param topics by name
 * @param voters that keep the metadata; empty if they are not known
 * @param unknown what could not be read, with the reason
 */
public record ClusterState(
    String clusterId,
    int controller,
    SortedMap<Integer, Broker> brokers,
    SortedMap<String, Topic> topics,
    List<Voter> voters,
    List<String> unknown) {
  /** The id of a leader that does not exist. */
  public static final int NONE = -1;

  public ClusterState {
    brokers = Collections.unmodifiableSortedMap(new TreeMap<>(brokers));
    topics = Collections.unmodifiableSortedMap(new TreeMap<>(topics));
    voters = List.copyOf(voters);
    unknown = List.copyOf(unknown);
  }

  /**
   * A broker.
   *
   * @param up whether it is not fenced
   */
  public record Broker(int id, String host, int port, @Nullable String rack, boolean up) {
    boolean hasRack() {
      return rack != null && !rack.isEmpty();
    }
  }

  /**
   * A topic.
   *
   * @param minIsr in-sync replicas without which writes with acks=all fail; null if not known
   * @param minRacks the racks that those must span; 1 if not known
   * @param partitions in order of their numbers, without gaps
   */
  public record Topic(
      String name,
      Uuid id,
      boolean internal,
      @Nullable Integer minIsr,
      int minRacks,
      List<Partition> partitions) {
    public Topic {
      partitions = List.copyOf(partitions);
    }

    /** One whose in-sync replicas may be in any racks. */
    public Topic(
        String name,
        Uuid id,
        boolean internal,
        @Nullable Integer minIsr,
        List<Partition> partitions) {
      this(name, id, internal, minIsr, /* minRacks= */ 1, partitions);
    }

    /** The partition of a number, or null. */
    public @Nullable Partition partition(int index) {
      return index >= 0 && index < partitions.size() ? partitions.get(index) : null;
    }

    /**
     * Partitions for which each restart of a node stops writes with acks=all; null if not known.
     */
    public @Nullable Long stoppedByRestarts() {
      return minIsr == null
          ? null
          : Long.valueOf(partitions.stream().filter(this::isStoppedByRestarts).count());
    }

    private boolean isStoppedByRestarts(Partition partition) {
      int replicas = partition.replicas().size();
      return minIsr != null && replicas > 1 && replicas <= minIsr;
    }
  }

  /**
   * A partition.
   *
   * @param leader a broker, or {@link #NONE}
   * @param replicas brokers; the first one should lead
   * @param isr those of them that are in sync
   * @param offline those of them that are down, or whose log has failed
   */
  public record Partition(
      int index,
      int leader,
      List<Integer> replicas,
      List<Integer> isr,
      @JsonIgnore List<Integer> offline) {
    public Partition {
      replicas = List.copyOf(replicas);
      isr = List.copyOf(isr);
      offline = List.copyOf(offline);
    }

    /** One without a replica that is known to be offline. */
    public Partition(int index, int leader, List<Integer> replicas, List<Integer> isr) {
      this(index, leader, replicas, isr, List.of());
    }

    /** Whether it lacks its leader or an in-sync replica. */
    @JsonIgnore
    public boolean isImpaired() {
      return !hasLeader() || lacksReplicas();
    }

    boolean hasLeader() {
      return leader != NONE;
    }

    boolean lacksReplicas() {
      return isr.size() < replicas.size();
    }
  }

  /** Empty if the node is no voter, or the voters are unknown. */
  public Optional<Voter> voter(int node) {
    return voters.stream().filter(voter -> voter.id() == node).findFirst();
  }

  /**
   * A node that keeps the metadata.
   *
   * @param current whether it responds, has almost all entries, and counts towards a majority
   */
  public record Voter(int id, boolean current) {}

  /** A partition with its topic. */
  record Located(Topic topic, Partition partition) {
    /** For example {@code orders-3}. */
    String name() {
      return topic.name() + "-" + partition.index();
    }

    TopicPartition id() {
      return new TopicPartition(topic.name(), partition.index());
    }

    /** Whether each restart of one of its nodes stops writes with acks=all. */
    boolean isStoppedByRestarts() {
      return topic.isStoppedByRestarts(partition);
    }

    boolean isUnderMinIsr() {
      Integer minIsr = topic.minIsr();
      return minIsr != null
          && partition.isr().size() < Math.min(minIsr, partition.replicas().size());
    }
  }

  // With 10,000 topics, a stream of streams was half of what an open page of the console allocates.
  Stream<Located> partitions() {
    List<Located> all = new ArrayList<>(topics.size());
    for (Topic topic : topics.values()) {
      for (Partition partition : topic.partitions()) {
        all.add(new Located(topic, partition));
      }
    }
    return all.stream();
  }

  /** Whether some replicas of a partition span fewer racks than writes with acks=all need. */
  boolean lackRacks(Located one, List<Integer> members) {
    int needed = Math.min(one.topic().minRacks(), one.partition().replicas().size());
    return needed > 1
        && members.stream()
                .map(member -> brokers.get(member))
                .filter(Objects::nonNull)
                .filter(Broker::hasRack)
                .map(Broker::rack)
                .distinct()
                .count()
            < needed;
  }

  /** Whether too few replicas or racks are in sync for writes with acks=all. */
  boolean refusesWrites(Located one) {
    return one.isUnderMinIsr() || lackRacks(one, one.partition().isr());
  }

  boolean isUp(int broker) {
    Broker found = brokers.get(broker);
    return found != null && found.up();
  }

  /**
   * The brokers to plan with, without partitions.
   *
   * @param open of the brokers that are up, those that may get more
   */
  Placement placement(IntPredicate open) {
    return new Placement(
        brokers.values().stream()
            .map(one ->
                new Placement.Broker(
                    one.id(), one.rack(), one.up(), one.up() && open.test(one.id())))
            .toList(),
        Placement.FIRST);
  }

  /** Adds all partitions to a placement. */
  Map<TopicPartition, PlacedPartition> addTo(Placement placement) {
    Map<TopicPartition, PlacedPartition> placed = new HashMap<>();
    partitions().forEach(one -> placed.put(one.id(), placement.add(one.partition().replicas())));
    return placed;
  }

  /** The leader of a partition, or {@link #NONE}. */
  public int leaderOf(TopicPartition partition) {
    Topic topic = topics.get(partition.topic());
    Partition found = topic == null ? null : topic.partition(partition.partition());
    return found == null ? NONE : found.leader();
  }

  /** Partitions by their leaders; without those that have none. */
  Map<BrokerId, List<TopicPartition>> byLeader(Collection<TopicPartition> partitions) {
    Map<BrokerId, List<TopicPartition>> byLeader = new HashMap<>();
    for (TopicPartition partition : partitions) {
      int leader = leaderOf(partition);
      if (leader != NONE) {
        byLeader.computeIfAbsent(new BrokerId(leader), first -> new ArrayList<>()).add(partition);
      }
    }
    return byLeader;
  }

  /** The same with fewer topics, for a user who may not see all. */
  public ClusterState showing(Predicate<String> visible) {
    TreeMap<String, Topic> shown = new TreeMap<>(topics);
    shown.keySet().removeIf(visible.negate());
    return new ClusterState(clusterId, controller, brokers, shown, voters, unknown);
  }

  public List<TopicPartition> allPartitions() {
    return partitionsOf(topics.values());
  }

  /** All partitions of some topics. */
  public static List<TopicPartition> partitionsOf(Collection<Topic> topics) {
    List<TopicPartition> all = new ArrayList<>(topics.size());
    for (Topic topic : topics) {
      for (Partition partition : topic.partitions()) {
        all.add(new TopicPartition(topic.name(), partition.index()));
      }
    }
    return all;
  }
}
