package dev.ritsem.multijvm.operators;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A stateful operator and its input, in the order of processing.
 *
 * @param sizeMs the window size, the session gap or the join's time difference
 * @param extraRetentionMs how much longer than by default Kafka Streams stores a session
 */
record OperatorScenario(
    Kind kind, int sizeMs, int advanceMs, int graceMs, int extraRetentionMs, List<Input> inputs) {
  static final String LEFT = "left";
  static final String RIGHT = "right";

  private static final int RECORDS = 120;

  enum Kind {
    REKEYED_AGGREGATE,
    TUMBLING,
    HOPPING,
    SESSION,
    TABLE_INNER,
    TABLE_LEFT,
    GLOBAL_INNER,
    GLOBAL_LEFT,
    STREAM_INNER,
    STREAM_LEFT,
    STREAM_OUTER;

    boolean isJoin() {
      return compareTo(TABLE_INNER) >= 0;
    }

    boolean joinsStreams() {
      return compareTo(STREAM_INNER) >= 0;
    }
  }

  record Input(String topic, @Nullable String key, @Nullable String value, long timeMs) {}

  /** Windows last a few milliseconds, so ties and records on a boundary are frequent. */
  static OperatorScenario random(Kind kind, Random random) {
    int sizeMs = random.nextInt(1, 9);
    int advanceMs = kind == Kind.HOPPING ? 1 + random.nextInt(sizeMs) : sizeMs;
    int graceMs = random.nextInt(4) == 0 ? 0 : random.nextInt(12);
    int keys = random.nextInt(1, 5);
    int spanMs = 2 * (sizeMs + graceMs) + 2;
    Queue<Input> left = new ArrayDeque<>();
    Queue<Input> right = new ArrayDeque<>();
    long nowMs = 0;
    for (int i = 0; i < RECORDS; i++) {
      nowMs += random.nextInt(random.nextInt(10) == 0 ? spanMs : 3);
      boolean isRight = kind.isJoin() && random.nextBoolean();
      boolean allowsTombstone =
          kind.isJoin() ? isRight && !kind.joinsStreams() : kind != Kind.REKEYED_AGGREGATE;
      Queue<Input> topic = isRight ? right : left;
      topic.add(
          new Input(
              isRight ? RIGHT : LEFT,
              Character.toString('a' + random.nextInt(keys)),
              allowsTombstone && random.nextInt(6) == 0 ? null : "v" + i,
              random.nextBoolean() ? nowMs : Math.max(0, nowMs - random.nextInt(spanMs))));
    }
    // With one more millisecond, Kafka Streams stores exactly the sessions that are open.
    return new OperatorScenario(kind, sizeMs, advanceMs, graceMs, 1, merge(left, right));
  }

  /** A task takes the input whose next record is older. Kafka Streams leaves ties unspecified. */
  private static List<Input> merge(Queue<Input> left, Queue<Input> right) {
    List<Input> merged = new ArrayList<>();
    while (!left.isEmpty() && !right.isEmpty()) {
      merged.add(
          left.element().timeMs() < right.element().timeMs() ? left.remove() : right.remove());
    }
    merged.addAll(left);
    merged.addAll(right);
    return merged;
  }

  OperatorScenario withInputs(List<Input> others) {
    return new OperatorScenario(kind, sizeMs, advanceMs, graceMs, extraRetentionMs, others);
  }

  /** The stream time when an input arrives. */
  long streamTimeMs(Input input) {
    return inputs.stream()
        .limit(inputs.indexOf(input) + 1L)
        .mapToLong(Input::timeMs)
        .max()
        .orElseThrow();
  }

  long delayMs(Input input) {
    return streamTimeMs(input) - input.timeMs();
  }
}
