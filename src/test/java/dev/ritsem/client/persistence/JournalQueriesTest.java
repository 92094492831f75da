package dev.ritsem.client.persistence;

import static dev.ritsem.client.persistence.Diary.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.persistence.journal.EventSeq;
import akka.persistence.journal.ReadEventAdapter;
import akka.persistence.query.Offset;
import akka.persistence.query.PersistenceQuery;
import akka.persistence.query.TimestampOffset;
import akka.persistence.query.typed.EventEnvelope;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Queries with adapters, times and offsets of another history, and imports from another journal.
 */
@RitsemTest
class JournalQueriesTest {
  private final List<ActorTestKit> kits = new ArrayList<>();

  /** Makes an event of each word. */
  public static final class Words implements ReadEventAdapter {
    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.create((Object[]) event.toString().split(" ", -1));
    }
  }

  private ActorTestKit start(RitsemCluster cluster, String topic, String more) {
    String config = "ritsem.persistence { topic = %s, partitions = 1 }%n%s".formatted(topic, more);
    kits.add(
        ActorTestKit.create(
            topic + kits.size(), ConfigFactory.load(Diary.config(cluster, config))));
    return kits.getLast();
  }

  @AfterEach
  void stop() {
    kits.forEach(ActorTestKit::shutdownTestKit);
  }

  private static List<EventEnvelope<String>> after(ActorTestKit kit, Offset offset) {
    return get(
        RitsemReadJournal.get(kit.system())
            .<String>currentEventsBySlices("A", 0, 1023, offset)
            .runWith(Sink.seq(), kit.system()));
  }

  @Test
  void adaptersApplyAndNoPartOfASplitEventIsSkipped(RitsemCluster cluster) {
    ActorTestKit kit =
        start(
            cluster,
            "adapted",
            """
            ritsem.persistence.journal.event-adapters.words = "%s"
            ritsem.persistence.journal.event-adapter-bindings { "java.lang.String" = words }
            """
                .formatted(Words.class.getName()));
    Diary.recover(kit, "A|1").write("a b", "c");

    var events = after(kit, Offset.noOffset());

    assertThat(events).map(EventEnvelope::event).containsExactly("a", "b", "c");
    assertThat(after(kit, events.get(0).offset())).map(EventEnvelope::event).contains("b");
    assertThat(after(kit, events.get(1).offset())).map(EventEnvelope::event).containsExactly("c");
    assertThat(
            get(
                RitsemReadJournal.get(kit.system())
                    .currentEventsByPersistenceId("A|1", 1, 9)
                    .runWith(Sink.seq(), kit.system())))
        .map(envelope -> envelope.event())
        .containsExactly("a", "b", "c");
  }

  @Test
  void aQueryStartsAtATimeAndSkipsErasureMarkers(RitsemCluster cluster) {
    ActorTestKit kit = start(cluster, "timed", "");
    Diary.Instance instance = Diary.recover(kit, "A|1");
    instance.write("early");
    long earlyMs = after(kit, Offset.noOffset()).get(0).timestamp();
    await().until(() -> System.currentTimeMillis() > earlyMs + 10);
    instance.write("late");
    instance.run(diary -> diary.deleteMessages(1));

    assertThat(after(kit, at(earlyMs + 1))).map(EventEnvelope::event).containsExactly("late");
    assertThat(after(kit, at(earlyMs + 3_600_000))).isEmpty();
  }

  private static Offset at(long timeMs) {
    return TimestampOffset.apply(Instant.ofEpochMilli(timeMs), TimestampOffset.Zero().seen());
  }

  @Test
  void anOffsetOfADeletedTopicIsRefused(RitsemCluster cluster) {
    ActorTestKit before = start(cluster, "recreated", "");
    Diary.recover(before, "A|1").write("old");
    Offset stored = after(before, Offset.noOffset()).get(0).offset();
    get(cluster.admin().deleteTopic("recreated"));

    ActorTestKit now = start(cluster, "recreated", "");
    Diary.recover(now, "A|1").write("new", "newer");

    assertThatThrownBy(() -> after(now, stored)).hasMessageContaining("earlier topic recreated");
  }

  @Test
  @Tag("pre-merge")
  @RitsemTest(nodes = 1)
  void offsetsThatARestoredBackupReusesAreNoticed(RitsemCluster cluster, @TempDir Path backup)
      throws IOException {
    ActorTestKit kit = start(cluster, "restored", "");
    Diary.recover(kit, "A|1").write("kept");
    Path data = cluster.runningNodes().get(0).logDirectories().get(0);
    cluster.stopNode(1);
    copy(data, backup);
    cluster.startNode(1);
    Diary.recover(kit, "A|1").write("lost");
    List<EventEnvelope<String>> read = after(kit, Offset.noOffset());
    cluster.stopNode(1);
    Files.move(data, data.resolveSibling("lost"));
    copy(backup, data);
    cluster.startNode(1);
    Diary.recover(kit, "A|1").write("reused", "next");

    assertThat(after(kit, read.get(0).offset()))
        .map(EventEnvelope::event)
        .containsExactly("reused", "next");
    assertThatThrownBy(() -> after(kit, read.get(1).offset()))
        .hasMessageContaining("reused their offsets");
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  @Test
  void anImportDoesNotTakeMissingEventsForDeletedOnes(RitsemCluster cluster) {
    ActorTestKit kit =
        start(cluster, "complete", "source = ${ritsem.persistence} { topic = lagging }");
    Diary.Instance old = Diary.recover(start(cluster, "lagging", ""), "A|1");
    var all =
        PersistenceQuery.get(kit.system())
            .getReadJournalFor(RitsemReadJournal.class, "source.query");
    JournalImport lagging =
        new JournalImport(
            (id, from, to) -> all.currentEventsByPersistenceId(id, from, 1),
            "source.journal",
            "source.snapshot-store");
    Runnable run =
        () -> get(Source.single("A|1").via(lagging.flow(kit.system())).run(kit.system()));
    old.write("a");
    run.run();
    old.write("b");

    assertThatThrownBy(run::run).hasMessageContaining("the query lacks events 2 to 2");
    assertThat(Diary.recover(kit, "A|1").recovered()).containsExactly("a");
  }

  @Test
  void anImportKeepsSequenceNumbersAndCanBeRepeated(RitsemCluster cluster) {
    ActorTestKit old = start(cluster, "source", "");
    Diary.Instance trimmed = Diary.recover(old, "A|trimmed");
    trimmed.write("a", "b");
    trimmed.run(diary -> diary.saveSnapshot("up to b"));
    trimmed.run(diary -> diary.deleteMessages(2));
    trimmed.write("c");
    Diary.Instance emptied = Diary.recover(old, "A|emptied");
    emptied.write("a", "b");
    emptied.run(diary -> diary.deleteMessages(2));
    ActorTestKit now = start(cluster, "target", "");
    ActorTestKit importer =
        start(cluster, "target", "source = ${ritsem.persistence} { topic = source }");
    JournalImport copy =
        new JournalImport(
            PersistenceQuery.get(importer.system())
                .getReadJournalFor(RitsemReadJournal.class, "source.query"),
            "source.journal",
            "source.snapshot-store");
    Runnable run =
        () ->
            get(
                Source.from(List.of("A|trimmed", "A|emptied"))
                    .via(copy.flow(importer.system()))
                    .run(importer.system()));

    run.run();
    trimmed.write("d");
    run.run();

    assertThat(Diary.recover(now, "A|trimmed").recovered()).containsExactly("up to b", "c", "d");
    get(RitsemPersistence.erase(now.system(), RitsemPersistence.JOURNAL, Set.of("A|trimmed")));
    run.run();
    assertThat(Diary.recover(now, "A|trimmed").recovered()).isEmpty();
    assertThat(Diary.recover(now, "A|emptied").write("c")).isEqualTo(3);
    assertThatThrownBy(run::run)
        .hasMessageContaining("Cannot import A|emptied: Ritsem's journal has other events");
  }
}
