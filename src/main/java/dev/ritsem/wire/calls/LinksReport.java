package dev.ritsem.wire.calls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one broker knows about the links. */
public record LinksReport(List<Entry> links) {
  /**
   * One link.
   *
   * @param topics its mirrors
   * @param partitions those that this broker copies, and all that have stopped
   * @param sync null unless this broker copies the link's topics and offsets
   */
  public record Entry(
      LinkDefinition definition,
      LinkState state,
      List<Topic> topics,
      List<Progress> partitions,
      @Nullable Sync sync) {}

  /** A mirror. */
  public record Topic(String name, int partitions) {}

  /**
   * One partition of a mirror. Numbers are -1 if they are not known.
   *
   * @param lagRecords by how many offsets it was behind at the source's last response
   * @param lagMs the age of the newest state of the source that it is known to have. The source has
   *     then confirmed its leader epochs
   * @param missedRecords how many offsets the source has deleted before this leader could copy them
   * @param problem why it does not advance; empty if it does
   */
  public record Progress(
      String topic,
      int partition,
      long highWatermark,
      long lagRecords,
      long lagMs,
      long missedRecords,
      boolean isStopped,
      String problem) {}

  /**
   * The copy of topics and group offsets.
   *
   * @param offsetsAgeMs since the offsets were read that have been copied last; -1 if none were
   */
  public record Sync(long offsetsAgeMs, List<String> problems) {}
}
