package dev.ritsem.client.persistence;

import static dev.ritsem.client.persistence.Diary.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.persistence.query.Offset;
import akka.persistence.query.typed.EventEnvelope;
import akka.stream.javadsl.Sink;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.ClusterMove;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Entities and a projection whose journal a link or a backup moves to another cluster. */
@Tag("pre-merge")
@Timeout(180)
class JournalAfterSwitchTest {
  private final List<ActorTestKit> kits = new ArrayList<>();

  @AfterEach
  void stop() {
    kits.forEach(ActorTestKit::shutdownTestKit);
  }

  @ParameterizedTest
  @EnumSource
  void entitiesAndQueriesContinue(ClusterMove move, @TempDir Path directory) {
    try (RitsemCluster old = RitsemCluster.start();
        RitsemCluster next = RitsemCluster.start()) {
      ActorTestKit before = start(old);
      Diary.Instance diary = Diary.recover(before, "A|1");
      diary.write("a", "b");
      diary.run(running -> running.saveSnapshot("up to b"));
      Offset projected = after(before, Offset.noOffset()).getLast().offset();
      diary.write("c");

      move.run(old, next, directory);
      ActorTestKit moved = start(next);
      Diary.Instance recovered = Diary.recover(moved, "A|1");

      assertThat(recovered.recovered()).containsExactly("up to b", "c");
      assertThat(recovered.write("d")).isEqualTo(4);
      assertThat(after(moved, projected)).map(EventEnvelope::event).containsExactly("c", "d");
    }
  }

  private ActorTestKit start(RitsemCluster cluster) {
    kits.add(
        ActorTestKit.create(
            "site" + kits.size(),
            ConfigFactory.load(
                Diary.config(cluster, "ritsem.persistence { topic = events, partitions = 2 }"))));
    return kits.getLast();
  }

  private static List<EventEnvelope<String>> after(ActorTestKit kit, Offset offset) {
    return get(
        RitsemReadJournal.get(kit.system())
            .<String>currentEventsBySlices("A", 0, 1023, offset)
            .runWith(Sink.seq(), kit.system()));
  }
}
