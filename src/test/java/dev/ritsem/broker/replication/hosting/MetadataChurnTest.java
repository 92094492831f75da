package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.ReplicationTestNode.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.DispatcherSelector;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Metadata that change faster than the replicas can follow. */
class MetadataChurnTest {
  private static final Path HOME = Path.of("/node");
  private static final TopicId STAYING = new TopicId(1, 1);
  private static final TopicId FIRST = new TopicId(2, 2);
  private static final TopicId SECOND = new TopicId(3, 3);
  private static final int MANY = 1_100;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final AtomicInteger stalledCalls = new AtomicInteger();

  /** Operations on paths that contain this text wait. */
  private volatile String stalled = "nothing";

  /** Further such texts, each with the end of its wait. */
  private final Map<String, CompletableFuture<Void>> gates = new ConcurrentHashMap<>();

  private ReplicationTestNode node;

  @BeforeEach
  void start() {
    node =
        ReplicationTestNode.start(
            Leaders.cluster(ReplicationTestNode.CLUSTER_ID, SELF)
                .apply(created(STAYING, "staying", 1)),
            stallingDisk(),
            HOME,
            new ManualClock(1_700_000_000_000L));
    node.awaitReady();
  }

  @AfterEach
  void stop() {
    resumed.complete(null);
    gates.values().forEach(gate -> gate.complete(null));
    node.close();
  }

  @Test
  void aReplicaThatIsBehindSkipsToTheNewestRole() {
    stalled = "journal-checkpoint";
    for (int epoch = 1; epoch <= 80; epoch++) {
      publish(ledIn(STAYING, epoch));
    }
    resumed.complete(null);
    node.awaitPublished();

    assertThat(node.leader("staying", 0).view().leaderEpoch()).isEqualTo(80);
    assertThat(stalledCalls).as("writes to the journal").hasValueBetween(1, 30);
  }

  @Test
  void waitingForAnImageDoesNotIncludeLaterChanges() {
    CompletableFuture<Void> first = gate("first-");
    publish(created(FIRST, "first", 1));
    CompletableFuture<?> followed = following();
    stalled = "second-";
    publish(created(SECOND, "second", 1));

    first.complete(null);

    Patience.await("the first image is followed", followed::isDone);
  }

  @Test
  void aRoleThatIsSkippedWhileTheLogOpensIsNotApplied() {
    stalled = "first-";
    publish(created(FIRST, "first", 1));
    CompletableFuture<?> followed = following();
    for (int epoch = 1; epoch <= 80; epoch++) {
      publish(ledIn(FIRST, epoch));
    }
    assertThat(followed).isNotDone();

    resumed.complete(null);

    Patience.await("the first image is followed", followed::isDone);
    node.awaitPublished();
    assertThat(node.leader("first", 0).view().leaderEpoch()).isEqualTo(80);
  }

  @Test
  @Tag("pre-merge")
  void newReplicasWaitWhileManyAreBeingDeleted() {
    stalled = "first-";
    publish(created(FIRST, "first", MANY));
    publish(new TopicDeleted(FIRST));
    publish(created(SECOND, "second", 1));
    assertThat(node.replicas().find(new TopicPartition("second", 0))).isNull();

    resumed.complete(null);
    node.leader("second", 0);
  }

  @Test
  @Tag("pre-merge")
  void theJournalForgetsManyDeletedReplicasWithoutWaitingForTheRetentionCheck() {
    publish(created(FIRST, "first", 1));
    for (int epoch = 1; !hasSnapshot(); epoch++) {
      publish(ledIn(FIRST, epoch));
      node.awaitPublished();
    }
    publish(new TopicDeleted(FIRST));

    publish(created(SECOND, "second", MANY));
    publish(new TopicDeleted(SECOND));

    Patience.await("the snapshot is removed", () -> !hasSnapshot());
  }

  @Test
  void aBusyLoopHasTheConfigsOfFewReplicasQueuedAndTheOthersSkipToTheNewest() {
    publish(created(FIRST, "first", 200));
    node.awaitPublished();
    ReplicaHandle holder = (ReplicaHandle) node.leader("staying", 0);
    CompletableFuture<Void> freed = gate("the loop");
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletionStage<?> _ =
        holder.runOnLog("holding the loop", log -> held.complete(null) && freed.join() == null);
    held.join();
    Queue<Long> firstRetentions = new ConcurrentLinkedQueue<>();
    List<Waiter> unusedWaiters =
        node.replicas().all().stream()
            .filter(one -> loopOf(one).equals(loopOf(holder)))
            .map(one -> one.awaitProgress(0, false, () -> firstRetentions.add(retentionOf(one))))
            .toList();

    publish(retention(FIRST, 1_000));
    publish(retention(FIRST, 2_000));
    publish(retention(STAYING, 2_000));
    freed.complete(null);
    node.awaitPublished();

    assertThat(node.replicas().all()).allMatch(one -> retentionOf(one) == 2_000);
    assertThat(Collections.frequency(firstRetentions, 1_000L))
        .isBetween(1, WakingReplicas.STARTING_MAX);
  }

  private static DispatcherSelector loopOf(Partition partition) {
    return ActorDispatchers.eventLoopOf(partition.id(), 2);
  }

  private static long retentionOf(Partition partition) {
    return ((ReplicaHandle) partition).status().config().retentionMs();
  }

  private static TopicConfigsChanged retention(TopicId topic, long ms) {
    return new TopicConfigsChanged(topic, Map.of("retention.ms", Long.toString(ms)), Set.of());
  }

  private CompletableFuture<Void> gate(String text) {
    return gates.computeIfAbsent(text, key -> new CompletableFuture<>());
  }

  /** Returns when the supervisor has the request. */
  private CompletableFuture<?> following() {
    CompletableFuture<?> followed =
        node.replicas().following(node.image().version()).toCompletableFuture();
    awaitSupervisor();
    return followed;
  }

  /** Returns when the supervisor has seen the image. */
  private void publish(MetadataEvent event) {
    node.publish(event);
    awaitSupervisor();
  }

  private void awaitSupervisor() {
    node.replicas().move(new TopicPartition("none", 0), HOME).toCompletableFuture().join();
  }

  /** A compacted replica is never idle. */
  private static TopicCreated created(TopicId id, String name, int partitions) {
    List<BrokerId> self = List.of(SELF);
    return new TopicCreated(
        new TopicImage(
            name,
            id,
            Collections.nCopies(partitions, PartitionRegistration.initial(self, self)),
            Map.of("cleanup.policy", "compact")));
  }

  private static PartitionsChanged ledIn(TopicId topic, int epoch) {
    List<BrokerId> self = List.of(SELF);
    return new PartitionsChanged(
        List.of(
            new PartitionChange(
                topic, 0, new PartitionRegistration(self, self, SELF, epoch, epoch))));
  }

  private boolean hasSnapshot() {
    return disk.files().stream()
        .anyMatch(file ->
            file.toString().endsWith(".snapshot") && file.startsWith(HOME.resolve("journal")));
  }

  private Disk stallingDisk() {
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (self, method, arguments) -> {
              if (arguments != null && String.valueOf(arguments[0]).contains(stalled)) {
                stalledCalls.incrementAndGet();
                resumed.join();
              }
              gates.forEach((text, gate) -> {
                if (arguments != null && String.valueOf(arguments[0]).contains(text)) {
                  gate.join();
                }
              });
              try {
                return method.invoke(disk, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
