package dev.ritsem.wire.calls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node is short of.
 *
 * @param memory null if nothing was refused for lack of it in the last minute
 */
public record ResourceReport(@Nullable MemoryShortage memory) {
  public static final ResourceReport NONE = new ResourceReport(null);

  /**
   * A lack of memory.
   *
   * @param effect what the node does about it, as a clause
   * @param heaviest the accounts that hold the most, in words
   */
  public record MemoryShortage(String effect, List<String> heaviest) {}
}
