package dev.ritsem.examples;

import dev.ritsem.client.state.State;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Topology;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;

/** Counts the words in a topic of lines, exactly once, across any number of instances. */
public final class WordCount {
  static final Topic<String, String> LINES = new Topic<>("lines", Serdes.String(), Serdes.String());
  static final Topic<String, Long> COUNTS = Topic.json("counts", Long.class);
  static final State<String, Long> WORDS = State.json("words", Long.class);

  private WordCount() {}

  public static void topology(Topology app) {
    app.add(
        app.source(LINES)
            .mapConcat(
                line -> words(line.value()).map(word -> line.withKey(word).withValue(1L)).toList())
            .via(app.repartition("words", Serdes.String(), Serdes.Long()))
            .via(app.aggregate(WORDS, () -> 0L, Long::sum))
            .to(app.sink(COUNTS)));
  }

  static Stream<String> words(String line) {
    return Stream.of(line.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+"))
        .filter(word -> !word.isEmpty());
  }
}
