package dev.ritsem.client.persistence;

import static dev.ritsem.client.persistence.Diary.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.japi.Pair;
import akka.pattern.Patterns;
import akka.persistence.Persistence;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.journal.Tagged;
import akka.persistence.query.Offset;
import akka.persistence.query.typed.EventEnvelope;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.io.NotSerializableException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The behavior of the plugins that Akka's TCK does not cover. */
@RitsemTest
class PersistencePluginsTest {
  private static ActorTestKit kit;
  private static RitsemReadJournal queries;

  @BeforeAll
  static void start(RitsemCluster cluster) {
    kit =
        ActorTestKit.create(
            Diary.config(
                cluster,
                "ritsem.persistence { partitions = 3, snapshot-store.keep = 2, query.refresh-interval = 10ms }"));
    queries = RitsemReadJournal.get(kit.system());
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void staleInstancesFailWithoutAffectingOtherWriters() {
    Diary.Instance current = recover("twins");
    // More than Akka's default circuit breaker tolerates.
    List<Diary.Instance> stale = IntStream.range(0, 12).mapToObj(i -> recover("twins")).toList();
    current.write("a");
    for (Diary.Instance instance : stale) {
      assertThatThrownBy(() -> instance.write("x", "y"))
          .hasCauseInstanceOf(SequenceConflictException.class);
    }
    current.write("b");

    assertThat(recover("twins").recovered()).containsExactly("a", "b");
  }

  @Test
  void aMisspelledSettingDoesNotSelectTheDefaultJournal(RitsemCluster cluster) {
    ActorTestKit misspelled =
        ActorTestKit.create(Diary.config(cluster, "ritsem.persistence.topics = own"));
    try {
      assertThatThrownBy(() -> RitsemReadJournal.get(misspelled.system()))
          .hasStackTraceContaining("Unknown setting ritsem.persistence.topics")
          .hasStackTraceContaining("did you mean topic?");
    } finally {
      misspelled.shutdownTestKit();
    }
  }

  @Test
  void tagsAndUnserializableEventsFailTheWholeWrite() {
    assertThatThrownBy(() -> recover("invalid").write("a", new Tagged("b", Set.of("tag"))))
        .hasMessageContaining("does not support tags");
    assertThatThrownBy(() -> recover("invalid").write("a", new Object()))
        .hasCauseInstanceOf(NotSerializableException.class);

    assertThat(recover("invalid").write("a")).isEqualTo(1);
  }

  @Test
  void asynchronousWritesMayTogetherExceedTheRequestSize() {
    List<String> events =
        IntStream.range(0, 600).mapToObj(i -> i + "x".repeat(i < 300 ? 1 : 5000)).toList();
    recover("async")
        .run(diary -> {
          events.forEach(event -> diary.persistAsync(event, stored -> {}));
          diary.replyWhenStored();
        });

    assertThat(recover("async").recovered()).isEqualTo(events);
  }

  @Test
  void aDeletionIsNeverUndoneAndSparesLaterEvents() {
    Diary.Instance instance = recover("deleting");
    instance.write("a", "b");
    instance.run(diary -> diary.deleteMessages(Long.MAX_VALUE));
    instance.run(diary -> diary.deleteMessages(1));

    assertThat(recover("deleting").write("c")).isEqualTo(3);
    assertThat(recover("deleting").recovered()).containsExactly("c");
    assertThat(
            all(queries.currentEventsByPersistenceId("deleting", 0, 9).map(event -> event.event())))
        .containsExactly("c");
  }

  @Test
  void aRecoveryDoesNotSkipEventsThatANewerSnapshotReplaced() {
    Diary.Instance other = recover("overtaken");
    for (String event : List.of("a", "b")) {
      other.write(event);
      other.run(diary -> diary.saveSnapshot("up to " + event));
    }
    other.write("c");
    other.run(diary -> diary.deleteMessages(2));

    // The journal sees the same calls if the other instance does all this after the snapshot load.
    for (long loaded : List.of(0L, 1L)) {
      var older = SnapshotSelectionCriteria.create(loaded, Long.MAX_VALUE);
      assertThatThrownBy(() -> Diary.recover(kit, "overtaken", older))
          .hasMessageContaining("events %d to 2 are deleted", loaded + 1);
    }
    assertThat(recover("overtaken").recovered()).containsExactly("up to b", "c");
  }

  @Test
  void replacedSurplusAndDeletedSnapshotsGetTombstones(RitsemCluster cluster) {
    Diary.Instance instance = recover("snapshots");
    assertThat(instance.run(diary -> diary.saveSnapshot("x".repeat(2_000_000))))
        .isInstanceOf(SaveSnapshotFailure.class);
    for (String event : List.of("a", "b", "c")) {
      instance.write(event);
      instance.run(diary -> diary.saveSnapshot("replaced"));
      instance.run(diary -> diary.saveSnapshot("up to " + event));
    }
    assertThat(snapshotsOf("snapshots", cluster)).containsOnly("up to b", "up to c");

    instance.run(diary -> diary.deleteSnapshot(3));
    get(cluster.admin().createPartitions("akka-journal-snapshots", 7));
    assertThat(recover("snapshots").recovered()).containsExactly("up to b", "c");

    instance.run(diary -> diary.deleteSnapshots(SnapshotSelectionCriteria.latest()));
    assertThat(recover("snapshots").recovered()).containsExactly("a", "b", "c");
    assertThat(snapshotsOf("snapshots", cluster)).isEmpty();
  }

  @Test
  void aFailedSaveKeepsTheAcknowledgedSnapshot() {
    Diary.Instance instance = recover("saved twice");
    instance.write("a");
    instance.run(diary -> diary.saveSnapshot("up to a"));
    instance.run(diary -> diary.deleteMessages(1));

    assertThat(instance.run(diary -> diary.saveSnapshot("x".repeat(2_000_000))))
        .isInstanceOf(SaveSnapshotFailure.class);

    assertThat(recover("saved twice").recovered()).containsExactly("up to a");
    instance.run(diary -> diary.deleteSnapshot(1));
    assertThat(recover("saved twice").recovered()).isEmpty();
  }

  @Test
  void consumersSeeThePlainEventUnderItsPersistenceId(RitsemCluster cluster) {
    recover("Cart|plain").write("{\"item\":1}");

    assertThat(compacted(cluster, "akka-journal")).containsEntry("Cart|plain", "{\"item\":1}");
  }

  @Test
  void liveQueriesFollowNewEvents() {
    Diary.Instance instance = recover("Live|1");
    instance.write("a", "b");
    var byId =
        queries
            .eventsByPersistenceId("Live|1", 2, 3)
            .map(event -> event.event())
            .runWith(Sink.queue(), kit.system());
    var bySlices =
        queries
            .eventsBySlices("Live", 0, 1023, Offset.noOffset())
            .drop(1)
            .take(2)
            .map(EventEnvelope::event)
            .runWith(Sink.queue(), kit.system());
    assertThat(List.of(byId, bySlices))
        .allSatisfy(query -> assertThat(get(query.pull())).contains("b"));

    instance.write("c", "d");

    for (var query : List.of(byId, bySlices)) {
      assertThat(get(query.pull())).contains("c");
      assertThat(get(query.pull())).isEmpty();
    }
  }

  @Test
  void sliceRangesDivideTheEventsAndResumeAfterAnyOffset() {
    List<String> ids = IntStream.range(0, 12).mapToObj(i -> "Sliced|" + i * 7919).toList();
    ids.forEach(id -> recover(id).write(id));
    recover("SlicedToo|1").write("another type");
    List<String> seen = new ArrayList<>();
    for (Pair<Integer, Integer> range : queries.sliceRanges(2)) {
      var events = current(range, Offset.noOffset());
      List<String> remaining = new ArrayList<>(events.stream().map(EventEnvelope::event).toList());
      for (EventEnvelope<String> event : events) {
        seen.add(remaining.remove(0));
        assertThat(event.slice())
            .isBetween(range.first(), range.second())
            .isEqualTo(Persistence.get(kit.system()).sliceForPersistenceId(event.persistenceId()));
        Offset stored = kit.serializationTestKit().verifySerialization(event.offset(), true);
        assertThat(current(range, stored))
            .map(EventEnvelope::event)
            .containsExactlyInAnyOrderElementsOf(remaining);
      }
      Offset ofOneHalf = events.get(0).offset();
      assertThatThrownBy(() -> current(Pair.create(0, 1023), ofOneHalf))
          .hasMessageContaining("not an offset of these slices");
    }
    assertThat(seen).containsExactlyInAnyOrderElementsOf(ids);
  }

  @Test
  void unsuitableTopicsAreRefusedUntilTheyAreCorrected(RitsemCluster cluster) {
    Map<String, String> indexed = Map.of("ritsem.key.index", "true");
    ActorTestKit other =
        ActorTestKit.create(Diary.config(cluster, "ritsem.persistence.topic = own"));
    try {
      cluster.createTopic("own", 1, 1, Map.of());
      assertThatThrownBy(() -> Diary.recover(other, "a"))
          .hasMessageContaining("requires ritsem.key.index=true");
      get(cluster.admin().deleteTopic("own"));
      cluster.createTopic("own", 1, 1, indexed);
      assertThatThrownBy(() -> Diary.recover(other, "a"))
          .hasMessageContaining("requires ritsem.erasure.lag.ms");

      get(cluster.admin().deleteTopic("own"));
      cluster.createTopic(
          "own", 1, 1, Map.of("ritsem.key.index", "true", "ritsem.erasure.lag.ms", "1000"));
      assertThatThrownBy(() -> Diary.recover(other, "a"))
          .hasMessageContaining("lacks its topic own-metadata");
      cluster.createTopic("own-metadata", 1, 1, indexed);
      cluster.createTopic("own-snapshots", 1, 1, Map.of("cleanup.policy", "compact,delete"));
      assertThatThrownBy(() -> Diary.recover(other, "a"))
          .hasMessageContaining("requires cleanup.policy=compact");
      get(cluster.admin().deleteTopic("own-snapshots"));
      cluster.createTopic(
          "own-snapshots",
          1,
          1,
          Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1000"));

      assertThat(Diary.recover(other, "a").write("a")).isEqualTo(1);
    } finally {
      other.shutdownTestKit();
    }
  }

  @Test
  @Tag("pre-merge")
  void aSaveDoesNotRecreateItsTopicWithTheDefaultRetention(RitsemCluster cluster) {
    ActorTestKit other =
        ActorTestKit.create(
            Diary.config(
                cluster,
                "ritsem.persistence { topic = lost, partitions = 1, client.producer.max.block.ms = 3000 }"));
    try {
      Diary.Instance instance = Diary.recover(other, "a");
      instance.write("a");

      get(cluster.admin().deleteTopic("lost-snapshots"));

      assertThat(instance.run(diary -> diary.saveSnapshot("up to a")))
          .isInstanceOf(SaveSnapshotFailure.class)
          .asString()
          .contains("lost-snapshots");
      assertThat(get(cluster.admin().describeTopicConfigs(List.of("lost-snapshots")))).isEmpty();
    } finally {
      other.shutdownTestKit();
    }
  }

  @Test
  void aNewJournalDoesNotInheritSnapshots(RitsemCluster cluster) {
    var config = Diary.config(cluster, "ritsem.persistence { topic = reset, partitions = 1 }");
    ActorTestKit before = ActorTestKit.create("before", config);
    ActorTestKit after = ActorTestKit.create("after", config);
    try {
      // An interrupted first start leaves this behind.
      cluster.createTopic("reset-metadata", 1, 1, Map.of("ritsem.key.index", "true"));
      Diary.Instance old = Diary.recover(before, "a");
      old.write("old");
      old.run(diary -> diary.saveSnapshot("up to old"));
      get(cluster.admin().deleteTopic("reset"));

      assertThatThrownBy(() -> Diary.recover(after, "a"))
          .hasMessageContaining("delete reset-metadata and reset-snapshots");

      get(cluster.admin().deleteTopic("reset-metadata"));
      Diary.recover(after, "a").write("new");
      assertThat(Diary.recover(after, "a").recovered()).containsExactly("new");
    } finally {
      before.shutdownTestKit();
      after.shutdownTestKit();
    }
  }

  @Test
  @Tag("nightly")
  @RitsemTest(
      settings = {
        "log.cleaner.backoff.ms=50",
        "log.cleaner.min.cleanable.ratio=0",
        "log.cleaner.delete.retention.ms=0",
        "log.roll.ms=1"
      })
  void compactionRemovesOnlyUnlistedSnapshots(RitsemCluster cluster) {
    ActorTestKit other =
        ActorTestKit.create(
            Diary.config(
                cluster,
                "ritsem.persistence { partitions = 1, snapshot-store.keep = 1, client.producer.linger.ms = 50 }"));
    try {
      var instances =
          Stream.of("replaced", "kept", "deleted").map(id -> Diary.recover(other, id)).toList();
      instances.forEach(instance -> instance.write("event"));
      // Concurrent snapshots share a batch, which compaction has to rewrite.
      Diary.Action save = diary -> diary.saveSnapshot(diary.persistenceId());
      instances.stream()
          .map(instance -> Patterns.ask(instance.actor(), save, Duration.ofSeconds(60)))
          .toList()
          .forEach(Diary::get);
      instances.get(2).run(diary -> diary.deleteSnapshot(1));

      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> {
            instances.get(0).run(diary -> diary.saveSnapshot("replacement"));
            assertThat(records(cluster, "akka-journal-snapshots"))
                .map(ConsumerRecord::value)
                .doesNotContain("replaced", "deleted");
          });

      assertThat(Diary.recover(other, "replaced").recovered()).containsExactly("replacement");
      assertThat(Diary.recover(other, "kept").recovered()).containsExactly("kept");
      assertThat(Diary.recover(other, "deleted").recovered()).containsExactly("event");
    } finally {
      other.shutdownTestKit();
    }
  }

  @Test
  void allTopicsAreFlushedBeforeTheAcknowledgement(RitsemCluster cluster) {
    recover("durable").write("a");

    assertThat(
            get(cluster
                    .admin()
                    .describeTopicConfigs(
                        List.of("akka-journal", "akka-journal-metadata", "akka-journal-snapshots")))
                .values())
        .hasSize(3)
        .allMatch(config -> config.get("ritsem.flush.before.ack").value().equals("true"));
  }

  @Test
  void aConnectorCannotBeSetAfterTheStart(RitsemCluster cluster) {
    assertThatThrownBy(() -> RitsemPersistence.useConnector(kit.system(), cluster.inProcess()))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  @Tag("pre-merge")
  void anActorSystemStartsWithoutAkkaPersistence() throws Exception {
    URL[] jars =
        Stream.of(
                RitsemPersistence.class,
                ExtendedActorSystem.class,
                scala.Option.class,
                ConfigFactory.class,
                Uuid.class,
                scala.compat.java8.OptionConverters.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (var loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
      Class<?> type = loader.loadClass("akka.actor.ActorSystem");
      Object config =
          loader
              .loadClass(ConfigFactory.class.getName())
              .getMethod("defaultReference", ClassLoader.class)
              .invoke(null, loader);
      Object system =
          type.getMethod(
                  "create",
                  String.class,
                  loader.loadClass("com.typesafe.config.Config"),
                  ClassLoader.class)
              .invoke(null, "plain", config, loader);
      try {
        assertThat(config.toString()).contains("SliceOffsetSerializer");
        loader
            .loadClass("akka.serialization.SerializationExtension")
            .getMethod("get", type)
            .invoke(null, system);
      } finally {
        type.getMethod("terminate").invoke(system);
        get((CompletionStage<?>) type.getMethod("getWhenTerminated").invoke(system));
      }
    }
  }

  private static Diary.Instance recover(String id) {
    return Diary.recover(kit, id);
  }

  private static List<EventEnvelope<String>> current(Pair<Integer, Integer> range, Offset offset) {
    return all(queries.currentEventsBySlices("Sliced", range.first(), range.second(), offset));
  }

  /** What compaction would leave of a topic. */
  private static Map<String, String> compacted(RitsemCluster cluster, String topic) {
    Map<String, String> values = new HashMap<>();
    records(cluster, topic)
        .forEach(record -> values.compute(record.key(), (key, old) -> record.value()));
    return values;
  }

  /** The topic also has the snapshots of the other tests. */
  private static List<String> snapshotsOf(String persistenceId, RitsemCluster cluster) {
    return compacted(cluster, "akka-journal-snapshots").entrySet().stream()
        .filter(snapshot -> snapshot.getKey().startsWith(persistenceId + "/"))
        .map(Map.Entry::getValue)
        .toList();
  }

  private static List<ConsumerRecord<String, String>> records(RitsemCluster cluster, String topic) {
    return all(
        Consumer.plainSource(
            cluster.consumerSettings(new StringDeserializer(), new StringDeserializer()),
            Subscriptions.topics(topic).stoppingAt(StopAt.endAsOfNow())));
  }

  private static <T> List<T> all(Source<T, ?> source) {
    return get(source.runWith(Sink.seq(), kit.system()));
  }
}
