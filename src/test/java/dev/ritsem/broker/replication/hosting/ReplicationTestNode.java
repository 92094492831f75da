package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.keyindex.KeyIndexExtension;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.TestLoops;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.ReplicaEventSerializer;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The replicas of one node for tests, with a real journal and real files, but without sockets and
 * controller. Tests publish the metadata images.
 */
final class ReplicationTestNode implements AutoCloseable {
  static final BrokerId SELF = new BrokerId(1);

  /** What a new directory is formatted with: ids come from the same seed each time. */
  static final String CLUSTER_ID = IdSource.from(Seeds.random(1)).nextTopicId().toString();

  private static final Duration STOPPING_MAX = Duration.ofSeconds(60);
  private static final int LOOPS = 2;

  private final TestLoops loops = TestLoops.of(LOOPS);
  private final ActorSystem<Void> system;
  private final List<LogDirectory> directories;
  private final Replicas replicas;
  private final FollowerFetchTargets followerFetchTargets;
  private final ImagePublisher images = new ImagePublisher();
  private final MemoryBudget memory = MemoryBudget.unlimited();
  private ClusterImage image;

  /** What a node of a cluster has that a lonely one has not. */
  record Member(
      BrokerId id,
      Settings settings,
      PeerLinks links,
      Controller controller,
      LongSupplier brokerEpoch,
      LeadershipLease lease,
      ReplicaHost host,
      Config akka) {
    static Member alone() {
      return new Member(
          SELF,
          Settings.defaults(),
          PeerLinks.NONE,
          TestController.silent(),
          () -> Leaders.BROKER_EPOCH,
          LeadershipLease.ALWAYS,
          ReplicaHost.spawned(),
          ConfigFactory.empty());
    }

    static Member with(LeadershipLease lease) {
      return with(lease, Leaders.BROKER_EPOCH);
    }

    static Member with(LeadershipLease lease, long brokerEpoch) {
      Member alone = alone();
      return new Member(
          alone.id(),
          alone.settings(),
          alone.links(),
          alone.controller(),
          () -> brokerEpoch,
          lease,
          alone.host(),
          alone.akka());
    }

    /** Its replicas are entities of Cluster Sharding; the system listens on some port. */
    static Member sharded(BrokerId id, Settings settings) {
      Config akka =
          ConfigFactory.parseString(
              """
              akka.actor.provider = cluster
              akka.remote.artery.canonical.hostname = 127.0.0.1
              akka.remote.artery.canonical.port = 0
              akka.cluster.roles = ["%s"]
              akka.cluster.run-coordinated-shutdown-when-down = off
              akka.coordinated-shutdown.default-phase-timeout = 1 s
              akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 1 s
              akka.coordinated-shutdown.phases.cluster-exiting.timeout = 1 s
              """
                  .formatted(ReplicaHost.role(id)));
      return new Member(
          id,
          settings,
          PeerLinks.NONE,
          TestController.silent(),
          () -> Leaders.BROKER_EPOCH,
          LeadershipLease.ALWAYS,
          ReplicaHost.sharded(),
          akka);
    }
  }

  private ReplicationTestNode(
      Member member,
      ClusterImage image,
      Disk disk,
      Path home,
      List<Path> logDirs,
      ManualClock clock) {
    this.image = image;
    this.system = start(member.akka(), disk, home, clock);
    directories =
        TestLogDirectories.openAll(
            disk, logDirs, member.id(), IdSource.from(Seeds.random(1)), clock);
    if (image.version() > 0) {
      images.publish(image);
    }
    this.replicas =
        LocalReplicas.start(
            system,
            new LocalReplicas.Parts(
                member.id(),
                member::settings,
                clock,
                disk,
                memory,
                LogConfig.EARLY_EXPIRATION_MS,
                directories,
                List.of(),
                images,
                LOOPS,
                member.lease(),
                member.links(),
                member.controller(),
                member.brokerEpoch(),
                Seeds.random(member.id().value())::nextLong,
                member.host(),
                List.of(new KeyIndexExtension(Runtime.getRuntime().maxMemory()))));
    this.followerFetchTargets = replicas.followerFetchTargets();
  }

  /** A node whose cluster's image is this one. */
  static ReplicationTestNode start(ClusterImage image, Disk disk, Path home, ManualClock clock) {
    return new ReplicationTestNode(
        Member.alone(), image, disk, home, List.of(home.resolve("data")), clock);
  }

  static ReplicationTestNode withLogDirs(
      ClusterImage image, Disk disk, Path home, List<Path> logDirs, ManualClock clock) {
    return new ReplicationTestNode(Member.alone(), image, disk, home, logDirs, clock);
  }

  /** A node of a cluster; {@link #tell} publishes its images. */
  static ReplicationTestNode member(
      Member member, ClusterImage image, Path home, ManualClock clock) {
    return new ReplicationTestNode(
        member, image, NioDisk.INSTANCE, home, List.of(home.resolve("data")), clock);
  }

  static ReplicationTestNode withSettings(
      Settings settings,
      ClusterImage image,
      Disk disk,
      Path home,
      List<Path> logDirs,
      ManualClock clock) {
    Member alone = Member.alone();
    Member member =
        new Member(
            alone.id(),
            settings,
            alone.links(),
            alone.controller(),
            alone.brokerEpoch(),
            alone.lease(),
            alone.host(),
            alone.akka());
    return new ReplicationTestNode(member, image, disk, home, logDirs, clock);
  }

  static ReplicationTestNode start(ClusterImage image, Path home) {
    return start(image, NioDisk.INSTANCE, home, new ManualClock(1_700_000_000_000L));
  }

  private ActorSystem<Void> start(Config akka, Disk disk, Path home, ManualClock clock) {
    Config config =
        akka.withFallback(ActorDispatchers.config(LOOPS, 4))
            .withFallback(ReplicaEventSerializer.config())
            .withFallback(ConfigFactory.parseResources("ritsem-akka.conf"))
            .withFallback(
                ConfigFactory.parseString(
                    """
                    akka.loglevel = ERROR
                    akka.stdout-loglevel = OFF
                    akka.loggers = ["akka.event.slf4j.Slf4jLogger"]
                    akka.logging-filter = "akka.event.slf4j.Slf4jLoggingFilter"
                    akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    """))
            .withFallback(ConfigFactory.load());
    return ActorSystem.create(
        Behaviors.empty(),
        "node",
        ActorSystemSetup.create(
                loops.setup(), new LocalJournalSetup(disk, home.resolve("journal"), clock))
            .and(BootstrapSetup.create(config)));
  }

  FollowerFetchTargets followerFetchTargets() {
    return followerFetchTargets;
  }

  ActorSystem<Void> system() {
    return system;
  }

  MemoryBudget memory() {
    return memory;
  }

  Replicas replicas() {
    return replicas;
  }

  /** What the controller has decided: published as one image per event. */
  void publish(MetadataEvent... events) {
    for (MetadataEvent event : events) {
      image = image.apply(event);
      images.publish(image);
    }
  }

  /** What the controller of a cluster has decided. */
  void tell(ClusterImage decided) {
    image = decided;
    images.publish(decided);
  }

  ClusterImage image() {
    return image;
  }

  void awaitReady() {
    await(replicas.ready());
  }

  /** Waits until the replicas have applied the last published image. */
  void awaitPublished() {
    await(replicas.following(image.version()));
  }

  /** The partition, once it leads. */
  Partition leader(String topic, int partition) {
    Patience.await(
        "partition " + topic + "-" + partition + " leads",
        () -> {
          Partition found = replicas.find(new TopicPartition(topic, partition));
          return found != null && found.view().role() == Role.LEADER;
        });
    return Objects.requireNonNull(replicas.find(new TopicPartition(topic, partition)));
  }

  /** Opens all logs: a new one has no files before its first use. */
  void openAll() {
    for (Partition partition : replicas.all()) {
      IdleState idle = ((ReplicaHandle) partition).idle();
      if (idle != null) {
        await(idle.whenOpen().thenApply(open -> true));
      }
    }
  }

  /** Stops the replicas in order, and the rest. */
  @Override
  public void close() {
    await(replicas.close());
    terminate();
  }

  /** Stops as a process does that is killed: nothing is closed in order. */
  void terminate() {
    ActorTestKit.shutdown(system, STOPPING_MAX, true);
    loops.stop();
    // The end of a process gives its locks back.
    directories.forEach(LogDirectory::close);
  }

  private static void await(CompletionStage<?> stage) {
    try {
      assertThat(stage.toCompletableFuture().get(60, TimeUnit.SECONDS)).isNotNull();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
