package dev.ritsem.wire.schema;

import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientPattern;
import dev.ritsem.base.limit.TaskAttempt;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The regular expressions of one JSON Schema, matched in linear time and up to a limit. */
final class JsonSchemaPatterns {
  /** Sizes with all repetitions expanded. Most patterns are small. */
  private static final int[] SIZES = {100, 2_500};

  /** Characters times sizes: a second at most. */
  private static final long WORK_MAX = 100_000_000;

  /** A match has no checkpoints, and this much takes up to 40 ms. */
  private static final long QUICK_WORK_MAX = 2_000_000;

  /** A checkpoint costs more than a short match. */
  private static final long WORK_PER_CHECKPOINT = 100_000;

  /** Compiling a pattern takes as long as matching it with so many characters. */
  private static final long COMPILING_WORK = 100;

  /** Of all compiled patterns together: some 13 MB at most. */
  private static final long TOTAL_SIZE_MAX = 100_000;

  /** A pattern keeps the states of its matches, each with a slot for each group. */
  private static final long SLOTS_PER_SIZE = 12;

  /** Measured with Unicode classes, which take the most. */
  private static final long BYTES_PER_SIZE = 130;

  private final SchemaMemory memory;
  private final Map<String, Compiled> patterns = new HashMap<>();
  private long totalSize;
  private long work;

  /**
   * A pattern that was read.
   *
   * @param pattern null if RE2 does not know it
   */
  private record Compiled(@Nullable ClientPattern pattern, int size) {}

  JsonSchemaPatterns() {
    this(SchemaMemory.uncharged());
  }

  JsonSchemaPatterns(SchemaMemory memory) {
    this.memory = memory;
  }

  /** Whether a pattern can be matched. Others, such as those that look ahead, match every text. */
  boolean isKnown(String regex) {
    return compiled(regex).pattern() != null;
  }

  /**
   * Whether a part of the text matches.
   *
   * @throws SchemaLimitException if all texts together take too much work
   */
  boolean matches(String regex, String text) {
    Compiled compiled = compiled(regex);
    if (compiled.pattern() == null) {
      return true;
    }
    count((long) compiled.size() * (text.length() + 1));
    return compiled.pattern().matches(text);
  }

  private Compiled compiled(String regex) {
    Compiled known = patterns.get(regex);
    if (known == null) {
      known = compile(regex);
      long groups = known.pattern() == null ? 0 : known.pattern().groupCount();
      long keptSize = known.size() + groups * known.size() / SLOTS_PER_SIZE;
      if (totalSize + keptSize > TOTAL_SIZE_MAX) {
        patterns.clear();
        memory.free(BYTES_PER_SIZE * totalSize);
        totalSize = 0;
      }
      totalSize += keptSize;
      memory.add(BYTES_PER_SIZE * keptSize);
      patterns.put(regex, known);
      count(COMPILING_WORK * (known.size() + regex.length()));
    }
    return known;
  }

  private void count(long more) {
    work += more;
    if (work > WORK_MAX) {
      throw new SchemaLimitException("the schema's patterns are too expensive to evaluate");
    }
    if (more > QUICK_WORK_MAX) {
      TaskAttempt.leaveQuickThreads();
    }
    if (work / WORK_PER_CHECKPOINT > (work - more) / WORK_PER_CHECKPOINT) {
      TaskAttempt.checkpoint();
    }
  }

  private static Compiled compile(String regex) {
    for (int size : SIZES) {
      try {
        String anywhere = "(?s:.*)(?:" + regex + ")(?s:.*)";
        return new Compiled(ClientPattern.compile(anywhere, size), size);
      } catch (WireException tooLargeOrUnknown) {
        // The next size, or no pattern.
      }
    }
    return new Compiled(null, 0);
  }
}
