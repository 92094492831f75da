package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.Done;
import akka.NotUsed;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.Pair;
import akka.persistence.query.Offset;
import akka.persistence.query.typed.EventEnvelope;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import akka.projection.Projection;
import akka.projection.ProjectionBehavior;
import akka.projection.ProjectionId;
import akka.projection.eventsourced.javadsl.EventSourcedProvider;
import akka.projection.javadsl.SourceProvider;
import akka.projection.jdbc.javadsl.JdbcHandler;
import akka.projection.jdbc.javadsl.JdbcProjection;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.KeyedTopic;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.persistence.RitsemPersistence;
import dev.ritsem.client.persistence.RitsemReadJournal;
import dev.ritsem.client.projection.persistence.SliceSourceProvider;
import dev.ritsem.docs.ProjectionGuideTest.OrderSession;
import dev.ritsem.node.HostedNode;
import dev.ritsem.node.RitsemNode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The snippets of docs/guides/develop/event-sourcing.md, on a node in the application's actor
 * system.
 */
class EventSourcingGuideTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String DATABASE = "jdbc:h2:mem:event-sourcing-guide";
  private static final String RESCALED = "jdbc:h2:mem:rescaled;DB_CLOSE_DELAY=-1";
  private static final String CONFIG =
      """
      akka.persistence.journal.plugin = "ritsem.persistence.journal"
      akka.persistence.snapshot-store.plugin = "ritsem.persistence.snapshot-store"
      akka.projection.jdbc {
        dialect = h2-dialect
        blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2
      }
      """;

  private static ActorSystem<Void> system;
  private static RitsemNode node;

  private final Queue<String> projected = new ConcurrentLinkedQueue<>();

  record Add(String item, ActorRef<Integer> replyTo) {}

  static final class Cart extends EventSourcedBehavior<Add, String, Integer> {
    Cart(String id) {
      super(
          PersistenceId.of("Cart", id),
          SupervisorStrategy.restartWithBackoff(
              Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<Add, String, Integer> commandHandler() {
      return (count, add) -> Effect().persist(add.item()).thenReply(add.replyTo(), total -> total);
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (count, item) -> count + 1;
    }

    @Override
    public RetentionCriteria retentionCriteria() {
      return RetentionCriteria.snapshotEvery(100, 2);
    }
  }

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    HostedNode hosted =
        HostedNode.prepare(
            Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", data.toString()));
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            hosted.setup(ConfigFactory.load(ConfigFactory.parseString(CONFIG))));
    node = get(hosted.start(system));
    RitsemPersistence.useConnector(system, node.inProcess());
  }

  @AfterAll
  static void stop() throws Exception {
    system.terminate();
    get(system.getWhenTerminated());
  }

  @Test
  void anEntityRecoversAndItsEventsCanBeQueried() throws Exception {
    assertThat(addWithNewInstance("42", Collections.nCopies(101, "tea"))).isEqualTo(101);
    assertThat(addWithNewInstance("42", List.of("milk"))).isEqualTo(102);

    Source<Object, NotUsed> events =
        RitsemReadJournal.get(system)
            .currentEventsByPersistenceId("Cart|42", 1, Long.MAX_VALUE)
            .map(envelope -> envelope.event());

    assertThat(get(events.runWith(Sink.seq(), system))).hasSize(102).endsWith("milk");
  }

  @Test
  @Tag("pre-merge")
  void aProjectionResumesFromAkkasOffsetTable() throws Exception {
    SourceProvider<Offset, EventEnvelope<String>> provider =
        EventSourcedProvider.eventsBySlices(system, RitsemReadJournal.IDENTIFIER, "Cart", 0, 1023);

    JdbcHandler<EventEnvelope<String>, OrderSession> handler =
        JdbcHandler.fromFunction((session, envelope) -> {
          if (envelope.persistenceId().startsWith("Cart|projected")) {
            try (var insert =
                session.connection().prepareStatement("INSERT INTO items VALUES (?)")) {
              insert.setString(1, envelope.event());
              insert.executeUpdate();
            } catch (SQLException e) {
              throw new IllegalStateException(e);
            }
          }
        });
    List<String> added = new ArrayList<>();
    try (Connection database = DriverManager.getConnection(DATABASE);
        Statement sql = database.createStatement()) {
      sql.execute("CREATE TABLE items (name VARCHAR)");
      get(JdbcProjection.createTablesIfNotExists(() -> OrderSession.connect(DATABASE), system));
      for (String round : List.of("first", "second")) {
        var projection =
            spawn(
                ProjectionBehavior.create(
                    JdbcProjection.exactlyOnce(
                        ProjectionId.of("items", "0-1023"),
                        provider,
                        () -> OrderSession.connect(DATABASE),
                        () -> handler,
                        system)));
        for (int i = 0; i < 10; i++) {
          addWithNewInstance("projected-" + i * 7919, List.of(round + i));
          added.add(round + i);
        }
        await().atMost(TIMEOUT).until(() -> items(sql).containsAll(added));
        assertThat(items(sql)).hasSameSizeAs(added);
        projection.tell(ProjectionBehavior.stopMessage());
        TestProbe.create(system).expectTerminated(projection, TIMEOUT);
      }
    }
  }

  @Test
  void anEntityIsErased() throws Exception {
    addWithNewInstance("43", List.of("tea", "milk"));

    CompletionStage<Done> erased =
        RitsemPersistence.erase(system, RitsemPersistence.JOURNAL, Set.of("Cart|43"));

    get(erased);
    assertThat(addWithNewInstance("43", List.of("tea"))).isOne();
  }

  @Test
  @Tag("pre-merge")
  void projectionsChangeTheirRangesAndReportTheirLag() throws Exception {
    try (Admin admin =
        Admin.create(AdminSettings.create().withConnector(node.inProcess()), system)) {
      get(JdbcProjection.createTablesIfNotExists(this::session, system));
      List<String> added = new ArrayList<>();
      // Sixteen ranges divide the partitions, so the ranges after them begin at mixed offsets.
      for (int ranges : List.of(16, 2, 4)) {
        var running =
            RitsemReadJournal.get(system).sliceRanges(ranges).stream()
                .map(slices -> spawn(ProjectionBehavior.create(rescaled(ranges, slices))))
                .toList();
        for (int i = 0; i < 40; i++) {
          added.add("rescaled " + ranges + " " + i);
          addWithNewInstance("rescaled-" + i * 7919, added.subList(added.size() - 1, added.size()));
        }
        await().atMost(TIMEOUT).until(() -> projected.containsAll(added));
        if (ranges == 4) {
          await().atMost(TIMEOUT).untilAsserted(() -> assertNoLag(admin, "carts-0-255"));
        }
        for (var projection : running) {
          projection.tell(ProjectionBehavior.stopMessage());
          TestProbe.create(system).expectTerminated(projection, TIMEOUT);
        }
      }
      assertThat(projected).filteredOn(item -> item.startsWith("rescaled")).hasSameSizeAs(added);
    }
  }

  private static void assertNoLag(Admin admin, String group) throws Exception {
    var committed = get(admin.listConsumerGroupOffsets(group));
    // A partition without an offset would count as unread, although it belongs to another range.
    assertThat(committed).hasSize(8);
    for (var offset : committed.entrySet()) {
      var end = get(admin.listOffsets(Map.of(offset.getKey(), OffsetQuery.latest())));
      assertThat(end.values())
          .singleElement()
          .matches(last -> last.offset() == offset.getValue().offset());
    }
  }

  private Projection<EventEnvelope<String>> rescaled(int ranges, Pair<Integer, Integer> slices) {
    var provider =
        SliceSourceProvider.<String>create(system, RitsemReadJournal.IDENTIFIER, "Cart", slices)
            .reportingLagAs("carts-" + slices.first() + "-" + slices.second());
    if (ranges != 16) {
      provider = provider.continuing(16, this::projection);
    }
    return projection(slices, ranges == 4 ? provider.continuing(2, this::projection) : provider);
  }

  Projection<EventEnvelope<String>> projection(
      Pair<Integer, Integer> slices, SourceProvider<Offset, EventEnvelope<String>> provider) {
    ProjectionId id = ProjectionId.of("carts", slices.first() + "-" + slices.second());
    return JdbcProjection.exactlyOnce(id, provider, this::session, this::handler, system);
  }

  private OrderSession session() {
    return OrderSession.connect(RESCALED);
  }

  private JdbcHandler<EventEnvelope<String>, OrderSession> handler() {
    return JdbcHandler.fromFunction((session, envelope) -> {
      projected.add(envelope.event());
    });
  }

  @Test
  void aConditionalAppendWithoutAkkaPersistence() throws Exception {
    try (Admin admin =
        Admin.create(AdminSettings.create().withConnector(node.inProcess()), system)) {
      get(
          admin.createTopic(
              new NewTopic("seats", 1, (short) 1).configs(Map.of("ritsem.key.index", "true"))));
    }
    var producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withConnector(node.inProcess());

    KeyedTopic<String, String> seats =
        KeyedTopic.create("seats", producerSettings, new StringDeserializer(), system);
    CompletionStage<KeyedTopic.Appended> reserved = seats.append("14C", 0, List.of("Ada"));
    Source<KeyedTopic.Stored<String>, NotUsed> history = seats.read("14C", 1, Long.MAX_VALUE);

    assertThat(get(reserved).lastSequence()).isEqualTo(1);
    assertThat(get(history.runWith(Sink.head(), system)).value()).isEqualTo("Ada");
    get(seats.closeAsync());
  }

  private static List<String> items(Statement sql) throws SQLException {
    List<String> names = new ArrayList<>();
    try (var rows = sql.executeQuery("SELECT name FROM items")) {
      while (rows.next()) {
        names.add(rows.getString(1));
      }
    }
    return names;
  }

  private static int addWithNewInstance(String id, List<String> items) {
    TestProbe<Integer> totals = TestProbe.create(system);
    ActorRef<Add> cart = spawn(new Cart(id));
    items.forEach(item -> cart.tell(new Add(item, totals.ref())));
    return Collections.max(totals.receiveSeveralMessages(items.size(), TIMEOUT));
  }

  private static <T> ActorRef<T> spawn(Behavior<T> behavior) {
    return system.systemActorOf(
        behavior, "guide-" + UUID.randomUUID(), akka.actor.typed.Props.empty());
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
