package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.japi.function.Function;
import akka.projection.ProjectionBehavior;
import akka.projection.ProjectionId;
import akka.projection.jdbc.JdbcSession;
import akka.projection.jdbc.javadsl.JdbcHandler;
import akka.projection.jdbc.javadsl.JdbcProjection;
import akka.stream.javadsl.Sink;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.projection.PartitionSourceProvider;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The snippets of docs/guides/develop/projections.md, with a JDBC projection on H2. */
@RitsemTest
class ProjectionGuideTest {
  private static final String DATABASE = "jdbc:h2:mem:projection-guide";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String CONFIG =
      """
      akka.projection {
        restart-backoff { min-backoff = 10ms, max-backoff = 10ms }
        jdbc.dialect = h2-dialect
        jdbc.blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2
      }
      """;

  private final Set<String> failOnce = ConcurrentHashMap.newKeySet();

  @Test
  @Tag("pre-merge")
  void failuresAndRestartsNeitherLoseNorRepeatRecords(RitsemCluster cluster) throws Exception {
    String topic = cluster.createTopic(2);
    failOnce.addAll(List.of("0", "31", "75"));
    ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString(CONFIG));
    try (Connection database = DriverManager.getConnection(DATABASE);
        Statement sql = database.createStatement()) {
      sql.execute("CREATE TABLE orders (id INT)");
      get(JdbcProjection.createTablesIfNotExists(OrderSession::open, kit.system()));
      for (int end : List.of(50, 100)) {
        write(cluster, topic, end - 50, end);
        var running =
            IntStream.range(0, 2)
                .mapToObj(partition ->
                    kit.spawn(projection(kit.system(), settings(cluster), topic, partition)))
                .toList();
        await().atMost(TIMEOUT).until(() -> rows(sql).containsAll(List.of(end - 2, end - 1)));
        for (var projection : running) {
          projection.tell(ProjectionBehavior.stopMessage());
          kit.createTestProbe().expectTerminated(projection, TIMEOUT);
        }
        assertThat(rows(sql)).isEqualTo(IntStream.range(0, end).boxed().toList());
      }
      assertThat(failOnce).isEmpty();
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void deletedRecordsAreNotSkippedSilently(RitsemCluster cluster) throws Exception {
    var partition = new TopicPartition(cluster.createTopic(2), 0);
    write(cluster, partition.topic(), 0, 20);
    get(cluster.admin().deleteRecords(Map.of(partition, 5L)));

    assertThat(firstOffset(cluster, partition, Optional.empty())).isEqualTo(5);
    assertThat(firstOffset(cluster, partition, Optional.of(4L))).isEqualTo(5);
    assertThatThrownBy(() -> firstOffset(cluster, partition, Optional.of(3L)))
        .hasMessageContaining("OffsetOutOfRangeException");
  }

  private Behavior<ProjectionBehavior.Command> projection(
      ActorSystem<?> system,
      ConsumerSettings<String, String> consumerSettings,
      String topic,
      int partition) {
    var provider =
        PartitionSourceProvider.create(consumerSettings, new TopicPartition(topic, partition));
    return ProjectionBehavior.create(
        JdbcProjection.exactlyOnce(
            ProjectionId.of("order-table", topic + "-" + partition),
            provider,
            OrderSession::open,
            OrderHandler::new,
            system));
  }

  private static long firstOffset(
      RitsemCluster cluster, TopicPartition partition, Optional<Long> stored) throws Exception {
    var provider = PartitionSourceProvider.create(settings(cluster), partition);
    var source = get(provider.source(() -> CompletableFuture.completedFuture(stored)));
    return get(source.runWith(Sink.head(), cluster.system())).offset();
  }

  private static ConsumerSettings<String, String> settings(RitsemCluster cluster) {
    return ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
        .withBootstrapServers(cluster.bootstrapServers());
  }

  /** Commits the numbers, after an aborted record that a projection must not see. */
  private static void write(RitsemCluster cluster, String topic, int from, int to)
      throws Exception {
    Map<String, Object> properties =
        Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", topic);
    try (var producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, 0, "key", "-1")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      for (int i = from; i < to; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, i % 2, "key", "" + i));
      }
      producer.commitTransaction();
    }
  }

  private static List<Integer> rows(Statement sql) throws SQLException {
    List<Integer> ids = new ArrayList<>();
    try (var rows = sql.executeQuery("SELECT id FROM orders ORDER BY id")) {
      while (rows.next()) {
        ids.add(rows.getInt(1));
      }
    }
    return ids;
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private final class OrderHandler
      extends JdbcHandler<ConsumerRecord<String, String>, OrderSession> {
    @Override
    public void process(OrderSession session, ConsumerRecord<String, String> record)
        throws SQLException {
      try (var insert = session.connection().prepareStatement("INSERT INTO orders VALUES (?)")) {
        insert.setString(1, record.value());
        insert.executeUpdate();
      }
      if (failOnce.remove(record.value())) {
        throw new SQLException("injected failure after the insert");
      }
    }
  }

  record OrderSession(Connection connection) implements JdbcSession {
    static OrderSession open() {
      return connect(DATABASE);
    }

    static OrderSession connect(String url) {
      try {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        return new OrderSession(connection);
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public <R> R withConnection(Function<Connection, R> work) throws Exception {
      return work.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }
}
