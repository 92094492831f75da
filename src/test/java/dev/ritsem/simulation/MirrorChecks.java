package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.link.Mirror;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.simulation.Operator.Operation;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.testing.Seeds;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The checks of a simulation that copies the clients' topic into mirrors of the same cluster. */
abstract class MirrorChecks extends ClusterMutation {
  static final String PREFIX = "copy-";
  static final BrokerId ANY = new BrokerId(Integer.MAX_VALUE);
  private static final int ONE_IN_UNCLEAN = 5;

  final Map<TopicIdPartition, ObservedMirror> mirrors = new LinkedHashMap<>();
  final Map<TopicIdPartition, CommittedLog> sources = new HashMap<>();
  private @Nullable Cluster running;
  private boolean hasDamagedMirror;

  /** Learns what only the invariants are told. */
  class SourceListener implements Invariant {
    @Override
    public void committed(CommittedLog log, StoredBatch batch) {
      sources.putIfAbsent(log.partition(), log);
    }

    @Override
    public void lossAccepted(CommittedLog log) {
      mirrors.values().forEach(ObservedMirror::sourceLostRecords);
    }
  }

  @Override
  void assembled(Cluster cluster) {
    running = cluster;
  }

  Cluster cluster() {
    return Objects.requireNonNull(running);
  }

  BrokerId resolve(BrokerId broker) {
    return broker.equals(ANY)
        ? cluster().brokers().get(cluster().random().nextInt(cluster().brokers().size()))
        : broker;
  }

  boolean hasDamagedMirror() {
    return hasDamagedMirror;
  }

  void checkMirrors() {
    for (ObservedMirror mirror : presentMirrors()) {
      mirror.rememberSource();
      mirror.check();
      mirror.acceptLostEnd();
    }
  }

  @Override
  ClusterScenario scenario(ClusterScenario any) {
    ClusterScenario drawn =
        any.segmentBytes() % ONE_IN_UNCLEAN == 0
            ? Focus.UNCLEAN_ELECTION.narrow(any, Seeds.random(any.segmentBytes()))
            : any;
    Set<Operation> operations = new TreeSet<>(drawn.operations());
    operations.removeAll(
        Set.of(
            Operation.REPLACE_BROKER,
            Operation.ACCEPT_LOST_MARKER,
            Operation.DELETE_AFTER_FAILOVER));
    ClusterScenario scenario = drawn.with(drawn.faults(), operations);
    return drawn.segmentBytes() % 2 == 0 && !operations.contains(Operation.ACCEPT_LOSS)
        ? scenario.withCoordinators()
        : scenario;
  }

  @Override
  boolean checksItself(TopicImage topic) {
    return topic.name().startsWith(PREFIX);
  }

  Collection<ObservedMirror> presentMirrors() {
    observeMirrors(cluster());
    return mirrors.values().stream().filter(ObservedMirror::exists).toList();
  }

  @Override
  boolean survivesPowerLoss(BrokerId victim) {
    return presentMirrors().stream().allMatch(mirror -> mirror.survivesPowerLoss(victim));
  }

  @Override
  boolean takesDamage(DamageTrial damage) {
    List<ObservedMirror> hit =
        presentMirrors().stream().filter(mirror -> mirror.isHitBy(damage)).toList();
    if (!hit.stream().allMatch(mirror -> mirror.survives(damage))) {
      return false;
    }
    for (ObservedMirror mirror : hit) {
      mirror.take(damage);
      hasDamagedMirror = true;
    }
    return true;
  }

  private void observeMirrors(Cluster cluster) {
    ClusterImage image = cluster.observer().image();
    cluster
        .observer()
        .clientPartitions()
        .forEach(partition -> sources.putIfAbsent(partition.id(), partition.log()));
    for (Mirror mirror : LinksImage.of(image).mirrors()) {
      TopicImage topic = TopicsImage.of(image).find(mirror.topicId());
      for (int number = 0; topic != null && number < topic.partitions().size(); number++) {
        CommittedLog source =
            sources.get(new TopicIdPartition(mirror.sourceId(), mirror.sourceTopic(), number));
        if (source != null) {
          mirrors.computeIfAbsent(
              new TopicIdPartition(topic.id(), topic.name(), number),
              id -> new ObservedMirror(cluster, id, source));
        }
      }
    }
  }

  @Override
  Consumer<ApiMessage> handling(
      BrokerProcess process,
      Connection connection,
      ApiMessage request,
      Consumer<ApiMessage> respond) {
    return response -> {
      mirrors.values().forEach(mirror -> mirror.look(process));
      respond.accept(response);
    };
  }
}
