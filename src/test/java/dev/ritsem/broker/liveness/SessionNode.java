package dev.ritsem.broker.liveness;

import akka.Done;
import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import akka.remote.testkit.ThrottleMode;
import akka.remote.testkit.Unthrottled;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.liveness.ClusterTimings.Profile;
import dev.ritsem.broker.liveness.membership.ControllerHost;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerDeployment;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.controller.ControllerProxy;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.publishing.ControlMessageSerializer;
import dev.ritsem.broker.metadata.publishing.ImageFile;
import dev.ritsem.broker.metadata.publishing.ImageFollower;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/** A node with everything of this package and nothing else, one of several in this process. */
final class SessionNode {
  /** Slower than any profile: these tests run on machines that are busy with others. */
  static final ClusterTimings TIMINGS =
      new ClusterTimings(
          Profile.SAFE, Duration.ofMillis(300), Duration.ofMillis(4_500), Duration.ofMillis(3_500));

  private static final String CLUSTER_ID = SessionFixture.CLUSTER_ID;
  private static final Path DIRECTORY = Path.of("/data");
  private static final long WAIT_S = 60;

  final BrokerId id;

  /** The timings of this node's session alone; may be changed before it joins. */
  ClusterTimings sessionTimings = TIMINGS;

  final ActorSystem<Void> system;
  final ImagePublisher images = new ImagePublisher();
  final IdSource ids;
  private final Random random;
  private final ImageFile file;
  private final AtomicInteger fencings = new AtomicInteger();
  private final HeartbeatReceiver receiver;

  /** The running voters of the cluster, for heartbeats. */
  private final Map<BrokerId, SessionNode> voters;

  /** The nodes without a link to this one. */
  private final Set<BrokerId> cutOff = ConcurrentHashMap.newKeySet();

  // Set by join.
  ActorRef<ControllerMessage> controllerRef;
  Controller controller;
  BrokerSession session;

  @SuppressWarnings("NullAway") // What join sets is used after join alone.
  SessionNode(int id, String store, long seed, Map<BrokerId, SessionNode> voters)
      throws IOException {
    this.id = new BrokerId(id);
    this.voters = voters;
    this.receiver = new HeartbeatReceiver(this.id, images);
    this.random = Seeds.random(seed);
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(DIRECTORY);
    this.file = new ImageFile(disk, DIRECTORY);
    this.ids = IdSource.from(random);
    this.system =
        ActorSystem.create(
            Behaviors.empty(),
            "ritsem",
            ActorSystemSetup.create(BootstrapSetup.create(config(id, store))));
  }

  private static Config config(int id, String store) {
    return ConfigFactory.parseString(
            """
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
              loggers = ["akka.event.slf4j.Slf4jLogger"]
              logging-filter = "akka.event.slf4j.Slf4jLoggingFilter"
              coordinated-shutdown { run-by-jvm-shutdown-hook = off, run-by-actor-system-terminate = off }
              persistence {
                journal.plugin = "test.shared-journal"
                snapshot-store.plugin = "akka.persistence.no-snapshot-store"
              }
              actor.provider = cluster
              remote.artery {
                canonical { hostname = "127.0.0.1", port = 0 }
                advanced { test-mode = on, inbound-lanes = 1, outbound-lanes = 1 }
                # As on real nodes: each stop waits this long for nodes that have stopped before.
                advanced.shutdown-flush-timeout = 200 ms
              }
              cluster {
                roles = ["voter", "broker-%d"]
                jmx.enabled = off
                periodic-tasks-initial-delay = 200 ms
                gossip-interval = 200 ms
                leader-actions-interval = 200 ms
                unreachable-nodes-reaper-interval = 200 ms
                failure-detector { heartbeat-interval = 200 ms, acceptable-heartbeat-pause = 4 s }
              }
            }
            ritsem.controller-dispatcher.type = Dispatcher
            ritsem.aside {
              type = Dispatcher
              executor = "thread-pool-executor"
              thread-pool-executor.fixed-pool-size = 1
            }
            """
                .formatted(id))
        .withFallback(SharedJournal.config(store))
        .withFallback(MetadataSerializer.config())
        .withFallback(
            ControlMessageSerializer.config(
                ControllerHost.HostMessage.class, HeartbeatUnanswered.class))
        .withFallback(ConfigFactory.load());
  }

  /** Forms or joins the cluster, and starts all parts. */
  void join(SessionNode first) {
    voters.putIfAbsent(id, this);
    ClusterMembers members = new AkkaClusterMembers(system);
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(Cluster.get(first.system).selfMember().address()));
    controllerRef =
        ControllerHost.start(
            system,
            new ControllerSingleton.Parts(
                new ControllerDeployment(
                    CLUSTER_ID,
                    true,
                    id,
                    "test.shared-journal",
                    "akka.persistence.no-snapshot-store"),
                controllerSettings(),
                List.of(),
                liveness ->
                    MetadataSubjects.control(
                        controllerSettings(),
                        ClusterFixture.configRules(new LogConfigRules(Settings::defaults)),
                        liveness,
                        new MutationQuotas(Settings.defaults(), SystemClock.INSTANCE),
                        new ClockAndRandomness(SystemClock.INSTANCE, ids, random)),
                TIMINGS,
                VoterPolicy.MANUAL,
                members,
                receiver,
                SystemClock.INSTANCE,
                ids));
    ImageFollower follower =
        ImageFollower.start(
            system,
            new ImageFollower.Parts(
                id,
                controllerRef,
                TIMINGS.session(),
                /* savedVersion= */ 0,
                images,
                file,
                Runnable::run,
                SystemClock.INSTANCE));
    controller = new ControllerProxy(controllerRef.narrow(), system, images);
    session =
        BrokerSession.start(
            system,
            new BrokerSession.Parts(
                id,
                controllerRef,
                List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3)),
                members.selfUid(),
                this::send,
                () -> BrokerCondition.WELL,
                sessionTimings,
                images,
                follower,
                SystemClock.INSTANCE));
  }

  private void send(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses) {
    for (SessionNode voter : voters.values()) {
      if (reaches(voter)) {
        voter.receiver.receive(
            heartbeat,
            response -> {
              if (reaches(voter)) {
                responses.accept(response);
              }
            });
      }
    }
  }

  private boolean reaches(SessionNode other) {
    return !cutOff.contains(other.id) && !other.cutOff.contains(id);
  }

  private static ControllerSettings controllerSettings() {
    return ControllerSettings.of(Settings.defaults());
  }

  CompletionStage<BrokerRegistration> register() {
    return session.register(
        new RegisterBroker(
            id,
            CLUSTER_ID,
            ids.nextUuid(),
            List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", 9092)),
            null,
            List.of()));
  }

  /** As far as a broker without partitions gets. */
  void serve() throws Exception {
    answer(register());
    answer(session.ready(version -> CompletableFuture.completedFuture(Done.getInstance())));
    images.subscribe(image -> {
      if (!BrokersImage.of(image).isActive(id)) {
        fencings.incrementAndGet();
      }
    });
  }

  /** How often this node saw itself fenced after it had been ready. */
  int fencings() {
    return fencings.get();
  }

  /** No message passes between this node and the other any more, or all pass again. */
  void link(SessionNode other, boolean open) throws Exception {
    if (open) {
      cutOff.remove(other.id);
    } else {
      cutOff.add(other.id);
    }
    var address = Cluster.get(other.system).selfMember().address();
    ThrottleMode mode = open ? Unthrottled.getInstance() : Blackhole.getInstance();
    var provider =
        (RemoteActorRefProvider)
            ((akka.actor.ExtendedActorSystem) akka.actor.typed.javadsl.Adapter.toClassic(system))
                .provider();
    scala.jdk.javaapi.FutureConverters.asJava(
            provider
                .transport()
                .managementCommand(new SetThrottle(address, Direction.Both$.MODULE$, mode)))
        .toCompletableFuture()
        .get(WAIT_S, TimeUnit.SECONDS);
  }

  /** How many members this node knows that have come all the way into the cluster. */
  long membersUp() {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .count();
  }

  /** Members that this node knows and that some node cannot reach. */
  List<Address> unreachable() {
    return Cluster.get(system).state().getUnreachable().stream().map(Member::address).toList();
  }

  /** Simulates a killed process: no node is notified. */
  void kill() throws Exception {
    voters.remove(id, this);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(WAIT_S, TimeUnit.SECONDS);
  }

  /** Shuts down gracefully: leaves the cluster. */
  void stop() throws Exception {
    answer(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
    voters.remove(id, this);
  }

  /** What this node wrote of the image last. */
  Optional<ClusterImage> written() {
    return file.read(CLUSTER_ID);
  }

  static <T> T answer(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(WAIT_S, TimeUnit.SECONDS);
  }
}
