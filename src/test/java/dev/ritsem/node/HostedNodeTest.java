package dev.ritsem.node;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node in the actor system of the program that embeds it. */
@Tag("pre-merge")
@Timeout(120)
class HostedNodeTest {
  private static final String TOPIC = "orders";
  private static final long LIMIT_S = 60;

  /** Event loops, and dispatchers of the node's own in the program's system. */
  private static final String[] NODE_THREADS = {"ritsem-loop", "ritsem-start", "shop-ritsem"};

  /** Threads of other tests. */
  private final Set<Thread> earlier = Thread.getAllStackTraces().keySet();

  @TempDir Path data;

  private @Nullable ActorSystem<Greet> system;

  /** A request to the program's own actor. */
  private record Greet(ActorRef<String> replyTo) {}

  @AfterEach
  void endSystem() throws Exception {
    ActorSystem<Greet> left = system;
    if (left != null) {
      left.terminate();
      get(left.getWhenTerminated());
    }
    assertNoNodeThreads();
  }

  @Test
  void theNodeAndTheProgramsActorsShareASystem() throws Exception {
    HostedNode hosted = HostedNode.prepare(values(Map.of()));
    ActorSystem<Greet> mine = begin(hosted);

    RitsemNode node = get(hosted.start(mine));

    assertThat(writeAndRead(node, mine, "one")).containsExactly("one");
    assertThat(greeting(mine)).isEqualTo("hello");
  }

  @Test
  void theSystemContinuesWhenTheNodeHasStopped() throws Exception {
    int port = FreePorts.next();
    HostedNode hosted =
        HostedNode.prepare(values(Map.of("listeners", "PLAINTEXT://127.0.0.1:" + port)));
    ActorSystem<Greet> mine = begin(hosted);
    RitsemNode node = get(hosted.start(mine));
    writeAndRead(node, mine, "one");

    get(node.stop());

    assertThat(greeting(mine)).isEqualTo("hello");
    assertThat(data.resolve(".kafka_cleanshutdown")).exists();
    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    // The directories are free: another node takes them over.
    RitsemNode next = get(RitsemNode.start(values(Map.of())));
    assertThat(writeAndRead(next, mine, "two")).containsExactly("one", "two");
    get(next.stop());
  }

  @Test
  void aStoppedNodeLeavesNoThreadAndNoOpenFile() throws Exception {
    HostedNode hosted = HostedNode.prepare(values(Map.of()));
    ActorSystem<Greet> mine = begin(hosted);
    RitsemNode node = get(hosted.start(mine));
    writeAndRead(node, mine, "one");
    assertThat(threads(NODE_THREADS)).isNotEmpty();

    get(node.stop());

    awaitAsserted(() -> assertThat(openFiles()).isEmpty());
    assertNoThreads(NODE_THREADS);
    assertThat(greeting(mine)).isEqualTo("hello");
  }

  /** Files below the log directory that this process has open, if the system lists them. */
  private List<Path> openFiles() throws IOException {
    Path descriptors = Path.of("/proc/self/fd");
    if (!Files.exists(descriptors)) {
      return List.of();
    }
    List<Path> open = new ArrayList<>();
    try (DirectoryStream<Path> links = Files.newDirectoryStream(descriptors)) {
      for (Path link : links) {
        try {
          open.add(Files.readSymbolicLink(link));
        } catch (NoSuchFileException closedMeanwhile) {
          // Then it is not open.
        }
      }
    }
    open.removeIf(file -> !file.startsWith(data));
    return open;
  }

  @Test
  void aSystemThatEndsStopsTheNodeFirst() throws Exception {
    HostedNode hosted = HostedNode.prepare(values(Map.of()));
    ActorSystem<Greet> mine = begin(hosted);
    RitsemNode node = get(hosted.start(mine));
    writeAndRead(node, mine, "one");

    mine.terminate();
    get(mine.getWhenTerminated());

    assertThat(node.stopped().toCompletableFuture()).isCompleted();
    assertThat(data.resolve(".kafka_cleanshutdown")).exists();
  }

  @Test
  void aFailedStartDoesNotAffectTheSystem() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      HostedNode hosted =
          HostedNode.prepare(
              values(Map.of("listeners", "PLAINTEXT://127.0.0.1:" + taken.getLocalPort())));
      ActorSystem<Greet> mine = begin(hosted);

      assertThatThrownBy(() -> get(hosted.start(mine)))
          .isInstanceOf(ExecutionException.class)
          .hasRootCauseInstanceOf(java.net.BindException.class);

      assertThat(greeting(mine)).isEqualTo("hello");
      get(get(RitsemNode.start(values(Map.of()))).stop());
    }
  }

  @Test
  void aPreparedNodeThatNeverStartedIsReleased() throws Exception {
    HostedNode.prepare(values(Map.of())).close();

    get(get(RitsemNode.start(values(Map.of()))).stop());
  }

  @Test
  void aNodeOfAClusterIsRefused() {
    assertThatThrownBy(() ->
            HostedNode.prepare(
                values(Map.of("controller.quorum.voters", "1@127.0.0.1:20001,2@127.0.0.1:20002"))))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("controller.quorum.voters");
  }

  private ActorSystem<Greet> begin(HostedNode hosted) {
    Config application =
        ConfigFactory.parseString(
                """
                akka.loglevel = WARNING
                akka.stdout-loglevel = OFF
                akka.loggers = ["akka.event.slf4j.Slf4jLogger"]
                akka.logging-filter = "akka.event.slf4j.Slf4jLoggingFilter"
                akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                """)
            .withFallback(ConfigFactory.load());
    ActorSystem<Greet> made =
        ActorSystem.create(
            Behaviors.receiveMessage(greet -> {
              greet.replyTo().tell("hello");
              return Behaviors.same();
            }),
            "shop",
            hosted.setup(application));
    system = made;
    return made;
  }

  private static String greeting(ActorSystem<Greet> system) throws Exception {
    return get(
        AskPattern.<Greet, String>ask(
            system, Greet::new, Duration.ofSeconds(LIMIT_S), system.scheduler()));
  }

  private Map<String, String> values(Map<String, String> more) {
    Map<String, String> all = new HashMap<>();
    all.put("listeners", "PLAINTEXT://127.0.0.1:0");
    all.put("log.dirs", data.toString());
    all.putAll(more);
    return all;
  }

  private static List<String> writeAndRead(RitsemNode node, ActorSystem<?> system, String value)
      throws Exception {
    get(
        Source.single(new ProducerRecord<String, String>(TOPIC, value))
            .runWith(
                Producer.sink(
                    ProducerSettings.create(new StringSerializer(), new StringSerializer())
                        .withConnector(node.inProcess())),
                system));
    return get(
        Consumer.plainSource(
                ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
                    .withBootstrapServers(node.bootstrapServers()),
                Subscriptions.topics(TOPIC)
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), system));
  }

  private void assertNoNodeThreads() {
    assertNoThreads("ritsem", "shop");
  }

  // A thread may need a moment more to end.
  private void assertNoThreads(String... prefixes) {
    awaitAsserted(() -> assertThat(threads(prefixes)).isEmpty());
  }

  private Set<String> threads(String... prefixes) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !earlier.contains(thread))
        .map(Thread::getName)
        .filter(name -> List.of(prefixes).stream().anyMatch(name::startsWith))
        .collect(Collectors.toSet());
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
  }
}
