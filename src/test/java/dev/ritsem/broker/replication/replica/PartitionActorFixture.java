package dev.ritsem.broker.replication.replica;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.TestLoops;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.hosting.FaultyDisk;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.TestActors;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What tests of a partition's actor share: one partition on one event loop. */
abstract class PartitionActorFixture {
  static final BrokerId SELF = new BrokerId(1);
  static final BrokerId OTHER = new BrokerId(2);
  static final LeaderEpoch EPOCH = new LeaderEpoch(3);
  static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  static final Executor AT_ONCE = Runnable::run;

  @TempDir Path temporary;

  @RegisterExtension
  @Order(1)
  final TestLoops loops = TestLoops.of(1);

  @RegisterExtension
  @Order(2)
  final TestActors actors = TestActors.with(ActorDispatchers.config(1, 2), loops.setup());

  final ManualClock clock = new ManualClock(1_700_000_000_000L);
  final FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
  final AppendOutcomes answers = new AppendOutcomes();
  final CompletableFuture<Log> opening = new CompletableFuture<>();
  final Map<PartitionHandle, ActorRef<PartitionCommand>> owners = new HashMap<>();
  final AtomicInteger checkpointsLowered = new AtomicInteger();
  TestProbe<PartitionReplica.Command> parent;

  /** Gets the manifests for which the actor does not wait, in place of the parent. */
  TestProbe<PartitionReplica.LogChanged> manifests;

  TestProbe<IsrProposals.Command> isrProposals;
  Path directory;
  PeerLinks links = PeerLinks.NONE;
  int partitionEpoch;

  @BeforeEach
  void listen() {
    directory = temporary.resolve("topic-0");
    parent = actors.probe(PartitionReplica.Command.class);
    manifests = actors.probe(PartitionReplica.LogChanged.class);
    isrProposals = actors.probe(IsrProposals.Command.class);
    UndeliveredRequests.listen(actors.system());
  }

  PartitionHandle partition(LogConfig config) {
    return new PartitionHandle(
        ID,
        config,
        new TestHome(opening, checkpointsLowered::incrementAndGet),
        LeadershipLease.ALWAYS,
        BrokerTopicMetrics.ofAllTopics());
  }

  PartitionHandle leading(LogConfig config, Executor blockingIo, BrokerId... isr) {
    PartitionHandle partition = partition(config);
    ActorRef<PartitionCommand> owner = spawn(partition, blockingIo);
    owner.tell(new PartitionCommand.Open(CompletableFuture.completedFuture(openLog(config))));
    owner.tell(lead(EPOCH, isr));
    parent.expectMessageClass(PartitionReplica.RoleSettled.class);
    return partition;
  }

  /** Each one is a newer version than the one before. */
  PartitionCommand.Lead lead(LeaderEpoch epoch, BrokerId... isr) {
    return new PartitionCommand.Lead(
        new LeaderAndIsr(epoch, partitionEpoch++, List.of(SELF, OTHER), List.of(isr)),
        PartitionRecovery.NONE);
  }

  ActorRef<PartitionCommand> owner(PartitionHandle partition) {
    return Objects.requireNonNull(owners.get(partition));
  }

  ActorRef<PartitionCommand> spawn(PartitionHandle partition, Executor blockingIo) {
    ActorRef<PartitionCommand> owner =
        actors.spawn(
            PartitionActor.create(
                new PartitionActor.Parts(
                    partition,
                    Leaders.node(SELF, clock),
                    new IsrWatch(isrProposals.ref()),
                    links,
                    1_000_000,
                    blockingIo,
                    new KeyIndexMemory(0),
                    actors.spawn(
                        Behaviors.receiveMessage(this::toProbe),
                        "parent-" + owners.size(),
                        ActorDispatchers.eventLoop(0)))),
            "log-" + owners.size(),
            ActorDispatchers.eventLoop(0));
    partition.attach(owner);
    owners.put(partition, owner);
    return owner;
  }

  private Behavior<PartitionReplica.Command> toProbe(PartitionReplica.Command message) {
    if (message instanceof PartitionReplica.LogChanged changed
        && changed.then() == PartitionReplica.AfterJournal.NOTHING) {
      manifests.ref().tell(changed);
    } else {
      parent.ref().tell(message);
    }
    return Behaviors.same();
  }

  Log openLog(LogConfig config) {
    Log log = Log.open(faulty.disk(), directory, ID, config, clock, OpenState.UNKNOWN);
    log.integrity().journaled(LogManifest.EMPTY);
    return log;
  }
}
