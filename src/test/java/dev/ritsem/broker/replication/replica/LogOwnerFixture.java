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
abstract class LogOwnerFixture {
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
  final Map<ReplicaHandle, ActorRef<LogOwnerCommand>> owners = new HashMap<>();
  final AtomicInteger checkpointsLowered = new AtomicInteger();
  FlushRounds flushes = new FlushRounds();
  ReplayThreads replays = new ReplayThreads();
  TestProbe<ReplicaEntity.Command> parent;

  /** Gets the manifests for which the actor does not wait, in place of the parent. */
  TestProbe<ReplicaEntity.LogChanged> manifests;

  TestProbe<IsrProposals.Command> isrProposals;
  Path directory;
  PeerLinks links = PeerLinks.NONE;
  int partitionEpoch;

  @BeforeEach
  void listen() {
    directory = temporary.resolve("topic-0");
    parent = actors.probe(ReplicaEntity.Command.class);
    manifests = actors.probe(ReplicaEntity.LogChanged.class);
    isrProposals = actors.probe(IsrProposals.Command.class);
    UndeliveredRequests.listen(actors.system());
  }

  ReplicaHandle partition(LogConfig config) {
    return new ReplicaHandle(
        ID,
        config,
        new TestHome(opening, checkpointsLowered::incrementAndGet, flushes, replays, Runnable::run),
        LeadershipLease.ALWAYS,
        BrokerTopicMetrics.ofAllTopics());
  }

  ReplicaHandle leading(LogConfig config, Executor blockingIo, BrokerId... isr) {
    ReplicaHandle partition = partition(config);
    ActorRef<LogOwnerCommand> owner = spawn(partition, blockingIo);
    owner.tell(new LogOwnerCommand.Open(CompletableFuture.completedFuture(openLog(config))));
    owner.tell(lead(EPOCH, isr));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    return partition;
  }

  /** Each one is a newer version than the one before. */
  LogOwnerCommand.Lead lead(LeaderEpoch epoch, BrokerId... isr) {
    return new LogOwnerCommand.Lead(
        new LeaderAndIsr(epoch, partitionEpoch++, List.of(SELF, OTHER), List.of(isr)),
        PartitionRecovery.NONE);
  }

  ActorRef<LogOwnerCommand> owner(ReplicaHandle partition) {
    return Objects.requireNonNull(owners.get(partition));
  }

  ActorRef<LogOwnerCommand> spawn(ReplicaHandle partition, Executor blockingIo) {
    ActorRef<LogOwnerCommand> owner =
        actors.spawn(
            LogOwner.create(
                new LogOwner.Parts(
                    partition,
                    Leaders.node(SELF, clock),
                    new IsrWatch(isrProposals.ref()),
                    links,
                    1_000_000,
                    blockingIo,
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

  private Behavior<ReplicaEntity.Command> toProbe(ReplicaEntity.Command message) {
    if (message instanceof ReplicaEntity.LogChanged changed
        && changed.then() == ReplicaEntity.AfterJournal.NOTHING) {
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
