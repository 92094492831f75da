package dev.ritsem.wire.schema;

import java.util.ArrayList;
import java.util.List;

/** What a comparison has found: the first sentences, none of them very long. */
final class Problems {
  private static final int COUNT_MAX = 100;
  private static final int LENGTH_MAX = 1_000;

  private final List<String> sentences = new ArrayList<>();

  /** Adds a sentence, as long as there is room. */
  void add(String sentence) {
    if (!isFull()) {
      sentences.add(
          sentence.length() > LENGTH_MAX ? sentence.substring(0, LENGTH_MAX) + "…" : sentence);
    }
  }

  boolean isFull() {
    return sentences.size() >= COUNT_MAX;
  }

  int count() {
    return sentences.size();
  }

  /** Forgets what was added since there were so many. */
  void keep(int count) {
    sentences.subList(count, sentences.size()).clear();
  }

  List<String> toList() {
    return List.copyOf(sentences);
  }
}
