package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.testing.Seeds;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller with the journal and the snapshots that a node gives it. */
class ControllerOnLocalJournalTest {
  private static final BrokerId NODE = new BrokerId(1);
  private static final long ANSWER_MAX_S = 60;

  @TempDir Path directory;

  @Test
  void everyRestartRestoresTheState() throws Exception {
    ClusterImage before = ClusterImage.EMPTY;
    for (int life = 1; life <= 4; life++) {
      try (Node node = new Node(NioDisk.INSTANCE, directory, life)) {
        BrokerRegistration self = node.register();
        assertThat(TopicsImage.of(node.publisher.current()).size())
            .isEqualTo(TopicsImage.of(before).size());
        assertThat(node.publisher.current().controllerEpoch()).isEqualTo(life);
        assertThat(self.epoch()).isGreaterThan(before.version());
        for (int topic = 0; topic < 10; topic++) {
          node.create("topic-%d-%d".formatted(life, topic), 3);
        }
        node.answer(
            node.controller.ask(
                new AlterTopicConfigs(
                    List.of(
                        ConfigAlteration.incremental(
                            "topic-1-0",
                            List.of(ConfigOperation.set("retention.ms", Integer.toString(life))))),
                    false)));
        long block = node.answer(node.controller.ask(new ReserveProducerIds()));
        if (life > 1) {
          assertThat(block).isEqualTo(ProducerIdsImage.of(before).next());
        }
        before = node.publisher.current();
      }
    }
    assertThat(TopicsImage.of(before).size()).isEqualTo(40);
    PartitionRegistration oldest =
        TopicsImage.of(before).from("topic-1-0").iterator().next().partitions().get(0);
    assertThat(oldest.leader()).isEqualTo(NODE);
    assertThat(oldest.leaderEpoch())
        .as("each later life gave the leadership up and took it again")
        .isEqualTo(2 * 3);
  }

  @Test
  @Tag("pre-merge")
  void storesTheLargestAllowedRequest() throws Exception {
    try (Node node = new Node(NioDisk.INSTANCE, directory, 1)) {
      node.register();
      node.create("large", RequestLimits.PARTITIONS_MAX);
    }
    try (Node node = new Node(NioDisk.INSTANCE, directory, 2)) {
      node.register();
      assertThat(
              TopicsImage.of(node.publisher.current()).from("large").iterator().next().partitions())
          .hasSize(RequestLimits.PARTITIONS_MAX)
          .allMatch(partition -> partition.isLedBy(NODE));
    }
  }

  @Test
  @Tag("pre-merge")
  void aPowerLossLosesNoAcknowledgedChange() {
    Seeds.forEach(
        ControllerOnLocalJournalTest.class,
        4,
        seed -> {
          try {
            new PowerLoss(seed).run();
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
  }

  /** Controllers that crash while they work, on a disk that loses data that was not flushed. */
  private static final class PowerLoss {
    private static final Path DIRECTORY = Path.of("/node");
    private static final int LIVES = 3;
    private static final int REQUESTS = 60;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Random random;
    private final Map<String, TopicId> answered = new ConcurrentHashMap<>();
    private final Set<String> asked = new HashSet<>();
    private final AtomicLong lastBlock = new AtomicLong(-1);

    PowerLoss(long seed) {
      this.random = Seeds.random(seed);
    }

    void run() throws Exception {
      for (int life = 1; life <= LIVES; life++) {
        AtomicBoolean powered = new AtomicBoolean(true);
        try (Node node = new Node(whilePowered(powered), DIRECTORY, life)) {
          node.register();
          check(node.publisher.current());
          long block = node.answer(node.controller.ask(new ReserveProducerIds()));
          assertThat(block).as("a block is given once").isGreaterThan(lastBlock.get());
          work(node, life);
          synchronized (disk) {
            powered.set(false);
            disk.crash(random);
          }
        }
      }
      try (Node node = new Node(disk, DIRECTORY, LIVES + 1)) {
        node.register();
        check(node.publisher.current());
      }
    }

    private void work(Node node, int life) throws Exception {
      int awaited = random.nextInt(REQUESTS);
      for (int request = 0; request < REQUESTS; request++) {
        String name = "topic-%d-%d".formatted(life, request);
        asked.add(name);
        CompletionStage<?> create =
            node.controller
                .ask(new CreateTopics(List.of(new NewTopic(name, 1, 1, Map.of())), false))
                .thenAccept(results -> answered.put(name, results.get(0).id()));
        CompletionStage<?> reserve =
            node.controller
                .ask(new ReserveProducerIds())
                .thenAccept(block -> lastBlock.accumulateAndGet(block, Math::max));
        if (request == awaited) {
          node.answer(create);
          node.answer(reserve);
        }
      }
    }

    private void check(ClusterImage image) {
      answered.forEach((name, id) ->
          assertThat(TopicsImage.of(image).find(name))
              .as(name)
              .isNotNull()
              .extracting(TopicImage::id)
              .isEqualTo(id));
      assertThat(TopicsImage.of(image).all()).extracting(TopicImage::name).isSubsetOf(asked);
    }

    /** The disk as a process sees it that ends with the power: afterwards it changes nothing. */
    private Disk whilePowered(AtomicBoolean powered) {
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            synchronized (disk) {
              if (!powered.get()) {
                throw new IllegalStateException("the power is off");
              }
              try {
                return method.invoke(disk, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause() == null ? e : e.getCause();
              }
            }
          };
      return (Disk)
          Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, handler);
    }
  }

  /** One life of a node: an actor system with a controller. */
  private static final class Node implements AutoCloseable {
    private final ImagePublisher publisher = new ImagePublisher();
    private final ActorSystem<Void> system;
    private final Controller controller;
    private final UUID incarnation;

    Node(Disk disk, Path directory, int life) {
      this.system =
          ActorSystem.create(
              Behaviors.empty(),
              "node",
              ActorSystemSetup.create(
                  BootstrapSetup.create(
                      MetadataSerializer.config()
                          .withFallback(
                              ConfigFactory.parseString(
                                  """
                                  akka.loglevel = WARNING
                                  akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                                  """))
                          .withFallback(ConfigFactory.parseResources("ritsem-akka.conf"))
                          .withFallback(ConfigFactory.defaultReference())
                          .resolve()),
                  new LocalJournalSetup(disk, directory, SystemClock.INSTANCE)));
      Random random = Seeds.random(life);
      this.incarnation = new UUID(life, life);
      ControllerSettings settings =
          new ControllerSettings(
              1, 1, true, 86_400_000, 2 << 20, 7, ElectionSettings.of(Settings.defaults()));
      ControllerCore core =
          MetadataSubjects.control(
              settings,
              ClusterFixture.configRules(new LogConfigRules(Settings::defaults)),
              registered -> registered.incarnation().equals(incarnation),
              new MutationQuotas(Settings.defaults(), SystemClock.INSTANCE),
              ClockAndRandomness.of(SystemClock.INSTANCE, random));
      ActorRef<ControllerActor.Command> actor =
          system.systemActorOf(
              ControllerActor.create(
                  new ControllerDeployment(
                      ClusterFixture.CLUSTER_ID, true, NODE, "ritsem.journal", "ritsem.snapshots"),
                  settings,
                  core,
                  List::of,
                  CommitListener.publishingTo(publisher)),
              "controller",
              Props.empty());
      this.controller = new ControllerProxy(actor, system, publisher);
    }

    BrokerRegistration register() throws Exception {
      BrokerRegistration registered =
          answer(
              controller.ask(
                  new RegisterBroker(
                      NODE,
                      ClusterFixture.CLUSTER_ID,
                      incarnation,
                      List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9092)),
                      null,
                      List.of())));
      return answer(controller.ask(new UnfenceBroker(NODE, registered.epoch())));
    }

    void create(String topic, int partitions) throws Exception {
      List<TopicResult> results =
          answer(
              controller.ask(
                  new CreateTopics(List.of(new NewTopic(topic, partitions, 1, Map.of())), false)));
      assertThat(results).allMatch(TopicResult::succeeded);
    }

    <T> T answer(CompletionStage<T> stage) throws Exception {
      return stage.toCompletableFuture().get(ANSWER_MAX_S, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
      ActorTestKit.shutdown(system, Duration.ofSeconds(ANSWER_MAX_S), true);
    }
  }
}
