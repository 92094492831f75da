package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.topic.ElectionType;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.ClusterScenario.Replication;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** An administrator who changes the cluster at random times, whatever else goes on. */
final class Operator {
  private static final int ADDRESS = Workload.FIRST_ADDRESS - 1;
  private static final int PAUSE_MS = 1_200;
  private static final int AGAIN_MS = 200;
  private static final int ONE_IN_RECREATES = 3;

  /** For how long the brokers can repair an object themselves. */
  private static final int REPAIR_MS = 15_000;

  /** What an operator does; each seed uses some of it. */
  enum Operation {
    ELECT_PREFERRED(50),
    REASSIGN(40),
    CHANGE_REPLICATION_FACTOR(20),
    DELETE_RECORDS(30),
    SEARCH_BY_TIME(30),
    /** Has all brokers verify their replicas and the tier. */
    VERIFY(15),
    RECREATE_TOPIC(15),
    /** Once per run, and only with {@link Focus#UNCLEAN_ELECTION}. */
    ACCEPT_LOSS(0),

    /** Once per run, and only with {@link Focus#LOST_MARKER}. */
    ACCEPT_LOST_MARKER(0),

    /** Only with {@link Focus#QUIET_FAILOVER}. */
    DELETE_AFTER_FAILOVER(0),
    /** Changes a topic config that does not affect which records are kept. */
    RECONFIGURE(25),
    /** Drains a broker, which leaves; a new one joins. Needs more brokers than replicas. */
    REPLACE_BROKER(50),
    /** Moves a replica to another log directory, if brokers have two. */
    MOVE_REPLICA(70);

    private final int percentOfSeeds;

    Operation(int percentOfSeeds) {
      this.percentOfSeeds = percentOfSeeds;
    }

    int percentOfSeeds() {
      return percentOfSeeds;
    }
  }

  private final Cluster cluster;
  private final Random random;
  private final ClusterFaults faults;
  private final Workload workload;
  private final List<Operation> operations;
  private final List<NewTopic> topics;
  private boolean lossAccepted;
  private boolean over;

  Operator(Cluster cluster, ClusterFaults faults, Workload workload) {
    this.workload = workload;
    this.faults = faults;
    this.cluster = cluster;
    this.random = cluster.random();
    this.topics =
        cluster.mutation().topics(cluster.scenario()).stream()
            .map(cluster.mutation()::created)
            .toList();
    this.operations = List.copyOf(cluster.scenario().operations());
  }

  /** From now on creates the topics that are missing. */
  void keepTopics() {
    TopicsImage existing = TopicsImage.of(cluster.observer().image());
    List<NewTopic> missing =
        topics.stream().filter(topic -> existing.find(topic.name()) == null).toList();
    if (!missing.isEmpty() && cluster.mutation().createsTopics()) {
      ask(new CreateTopics(missing, /* validateOnly= */ false));
    }
    cluster.scheduler().afterMs(AGAIN_MS, this::keepTopics);
  }

  void start() {
    cluster
        .scheduler()
        .afterMs(
            random.nextInt(2 * PAUSE_MS),
            () -> {
              if (!over && !operations.isEmpty()) {
                List<ObservedPartition> partitions =
                    cluster.observer().partitions().stream()
                        .filter(one -> !one.isDeleted())
                        .toList();
                if (!partitions.isEmpty()) {
                  act(any(operations), any(partitions));
                }
                start();
              }
            });
  }

  void stop() {
    over = true;
    if (Exclusion.EXPIRED_RECORDS.applies()) {
      cluster.scheduler().afterMs(REPAIR_MS, this::repeatDeletions);
    }
  }

  /**
   * A failed request may have deleted the only intact copies, on a replica that is not the leader.
   */
  private void repeatDeletions() {
    for (ObservedPartition partition : cluster.observer().partitions()) {
      BitSet lost = partition.halfDeletedDamage();
      for (BrokerId broker : cluster.observer().registration(partition).replicas()) {
        Log log = PageCache.openLog(cluster, partition, broker);
        BitSet copies = partition.files(broker).intact();
        copies.clear(0, log == null ? 0 : (int) log.logStartOffset());
        lost.andNot(copies);
      }
      if (!lost.isEmpty()) {
        deleteRecords(partition, partition.log().deletionRequestedBefore());
      }
    }
    cluster.scheduler().afterMs(REPAIR_MS, this::repeatDeletions);
  }

  private void act(Operation operation, ObservedPartition partition) {
    if (partition.isInternal()
        && (operation == Operation.DELETE_RECORDS
            || operation == Operation.RECREATE_TOPIC
            || operation == Operation.CHANGE_REPLICATION_FACTOR)) {
      return;
    }
    switch (operation) {
      case ELECT_PREFERRED -> ask(new ElectLeaders(ElectionType.PREFERRED, null));
      case REASSIGN -> reassign(partition, cluster.brokers(), factorOf(partition));
      case CHANGE_REPLICATION_FACTOR ->
          reassign(partition, cluster.brokers(), 1 + random.nextInt(Replication.FACTOR_MAX));
      case RECONFIGURE -> reconfigure();
      case SEARCH_BY_TIME -> searchByTime(partition);
      case VERIFY -> verify();
      case ACCEPT_LOSS -> acceptLossOnce();
      case ACCEPT_LOST_MARKER -> loseMarkerOnce();
      case DELETE_AFTER_FAILOVER -> failOverQuietly(partition);
      case REPLACE_BROKER -> replace(any(cluster.brokers()));
      case DELETE_RECORDS -> deleteRecords(partition);
      case RECREATE_TOPIC -> deleteTopicSometimes(partition.id());
      case MOVE_REPLICA -> move(partition.id().topicPartition());
    }
  }

  private int factorOf(ObservedPartition partition) {
    return cluster.observer().registration(partition).targetReplicas().size();
  }

  /** Other replicas, or the same in another order. */
  private void reassign(ObservedPartition partition, List<BrokerId> candidates, int factor) {
    if (Exclusion.REASSIGNED_COPIES.applies() && partition.hasDamagedObject()) {
      return;
    }
    List<BrokerId> brokers = new ArrayList<>(candidates);
    Collections.shuffle(brokers, random);
    List<BrokerId> target = brokers.subList(0, factor);
    if (!target.containsAll(cluster.observer().registration(partition).replicas())) {
      faults.damageRemainingSometimes(partition, target);
    }
    cluster.trace().fault("%s is to be on %s".formatted(partition.log(), target));
    NewReassignment reassignment =
        new NewReassignment(
            partition.id().topicPartition(), target.stream().map(BrokerId::value).toList());
    ask(new AlterReassignments(List.of(reassignment), /* factorMayChange= */ true));
  }

  private void replace(BrokerId leaving) {
    List<BrokerId> others =
        cluster.brokers().stream().filter(broker -> !broker.equals(leaving)).toList();
    if (others.size() >= Replication.FACTOR_MAX) {
      partitionsOn(leaving).forEach(partition -> reassign(partition, others, factorOf(partition)));
      leaveOnceDrained(leaving);
    }
  }

  private void leaveOnceDrained(BrokerId leaving) {
    cluster
        .scheduler()
        .afterMs(
            AGAIN_MS,
            () -> {
              if (!over && partitionsOn(leaving).isEmpty()) {
                faults.replace(leaving, () -> ask(new UnregisterBroker(leaving)));
              } else if (!over) {
                leaveOnceDrained(leaving);
              }
            });
  }

  private List<ObservedPartition> partitionsOn(BrokerId broker) {
    return cluster.observer().partitions().stream()
        .filter(partition -> cluster.observer().registration(partition).hasReplica(broker))
        .toList();
  }

  private void searchByTime(ObservedPartition partition) {
    List<StoredBatch> batches = partition.log().batches();
    BrokerId leader = cluster.observer().registration(partition).leader();
    if (leader == null || batches.isEmpty() || partition.isInternal()) {
      return;
    }
    long timestampMs = any(batches).timestampMs();
    Consumer<AtOffset> check =
        found ->
            cluster
                .scheduler()
                .afterMs(
                    0,
                    () ->
                        cluster
                            .observer()
                            .report(
                                partition.id(),
                                (invariant, log) ->
                                    invariant.foundByTime(log, timestampMs, found.offset())));
    cluster.inBroker(
        leader,
        process -> new BrokerService(process, 0).listOffset(partition.id(), timestampMs, check));
  }

  private void acceptLossOnce() {
    if (!lossAccepted) {
      lossAccepted = true;
      ObservedPartition partition = any(cluster.observer().clientPartitions());
      cluster.mutation().announceLoss(partition);
      new AcceptedLoss(cluster, workload, partition, () -> acceptLoss(partition), () -> over)
          .start();
    }
  }

  /** It replaces the partition's clients, and a coordinator's partition has none. */
  private void failOverQuietly(ObservedPartition partition) {
    if (partition.isInternal()) {
      return;
    }
    new QuietFailover(
            cluster,
            workload,
            partition,
            () -> deleteRecords(partition, partition.log().endOffset()))
        .start();
  }

  private void loseMarkerOnce() {
    if (!lossAccepted) {
      ObservedPartition partition = any(cluster.observer().clientPartitions());
      lossAccepted =
          new LostMarker(cluster, partition, this::verify, () -> acceptLoss(partition)).start();
    }
  }

  private void acceptLoss(ObservedPartition partition) {
    ask(new ElectLeaders(ElectionType.UNCLEAN, List.of(partition.id().topicPartition())));
  }

  private void verify() {
    cluster.trace().fault("all brokers are to verify their replicas");
    for (BrokerId broker : cluster.brokers()) {
      cluster.inBroker(
          broker,
          process -> {
            var _ = process.replicas().verify(null, /* start= */ true);
          });
    }
  }

  private void reconfigure() {
    ConfigOperation change =
        ConfigOperation.set(
            any(List.of("segment.ms", "index.interval.bytes")),
            String.valueOf(100 + random.nextInt(2_000)));
    cluster.trace().fault("the topic is to get %s=%s".formatted(change.key(), change.value()));
    ask(
        new AlterTopicConfigs(
            List.of(ConfigAlteration.incremental(ClusterScenario.TOPIC, List.of(change))),
            /* validateOnly= */ false));
  }

  private void deleteRecords(ObservedPartition partition) {
    CommittedLog log = partition.log();
    long offset = random.nextInt(5) == 0 ? log.endOffset() : random.nextLong(log.endOffset() + 1);
    deleteRecords(partition, offset);
  }

  private void deleteRecords(ObservedPartition partition, long offset) {
    CommittedLog log = partition.log();
    BrokerId leader = cluster.observer().registration(partition).leader();
    if (leader == null) {
      return;
    }
    cluster.trace().fault("%s is to delete the records before offset %d".formatted(log, offset));
    log.deletionRequested(offset);
    faults.isolateSometimes(leader);
    cluster.inBroker(
        leader,
        process ->
            new BrokerService(process, ADDRESS)
                .deleteRecords(
                    partition.id(),
                    offset,
                    result -> {
                      if (result.succeeded()) {
                        cluster
                            .scheduler()
                            .afterMs(
                                0,
                                () -> {
                                  cluster
                                      .trace()
                                      .fault(
                                          "%s has deleted the records before offset %d"
                                              .formatted(log, offset));
                                  cluster
                                      .observer()
                                      .deleted(partition, offset, result.leaderEpoch());
                                });
                      }
                    }));
  }

  private void deleteTopicSometimes(TopicIdPartition partition) {
    if (random.nextInt(ONE_IN_RECREATES) == 0) {
      cluster.trace().fault("the topic is to be deleted");
      ask(new DeleteTopics(List.of(TopicRef.of(partition.topicId())), null));
    }
  }

  private void move(TopicPartition partition) {
    List<Path> directories = cluster.scenario().logDirectories();
    if (directories.size() > 1) {
      Path to = any(directories);
      cluster.trace().fault("%s is to be in %s".formatted(partition, to));
      cluster
          .brokers()
          .forEach(broker ->
              cluster.inBroker(
                  broker,
                  process -> {
                    var _ = process.replicas().move(partition, to);
                  }));
    }
  }

  /**
   * Requests are only sent while there is a single controller, so that they are decided in order:
   * another one would stash them until it has recovered.
   */
  private <R> void ask(ControllerRequest<R> request) {
    ask(cluster, request);
  }

  /** Sends a request to the controller, if there is exactly one, and ignores the answer. */
  static <R> void ask(Cluster cluster, ControllerRequest<R> request) {
    List<BrokerId> controllers = cluster.controllers();
    if (controllers.size() == 1) {
      cluster.inProcess(
          controllers.get(0),
          process ->
              process
                  .control()
                  .singleton()
                  .<ControllerReply<R>>ask(
                      replyTo -> new ControllerActor.Ask<>(request, replyTo), reply -> {}));
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  static void reassign(Cluster cluster, ObservedPartition partition, List<BrokerId> target) {
    NewReassignment reassignment =
        new NewReassignment(
            partition.id().topicPartition(), target.stream().map(BrokerId::value).toList());
    ask(cluster, new AlterReassignments(List.of(reassignment), /* factorMayChange= */ true));
  }
}
