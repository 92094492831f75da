package dev.ritsem.wire.calls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node, or the cluster that it sees, is short of.
 *
 * @param memory null if nothing was refused for lack of it in the last minute
 * @param fullDirectories log directories that refuse records
 * @param demoted the brokers that are demoted, as far as this node knows, with the reason
 * @param emptyVoters voters that have returned without their data since the last change of the
 *     metadata, if they are too many for a quorum
 */
public record ResourceReport(
    @Nullable MemoryShortage memory,
    List<String> fullDirectories,
    List<Demotion> demoted,
    List<Integer> emptyVoters) {
  public static final ResourceReport NONE =
      new ResourceReport(null, List.of(), List.of(), List.of());

  /** A broker that is sick. */
  public record Demotion(int broker, String reason) {}

  /**
   * A lack of memory.
   *
   * @param effect what the node does about it, as a clause
   * @param heaviest the accounts that hold the most, in words
   */
  public record MemoryShortage(String effect, List<String> heaviest) {}

  /** What to do about a lost quorum. */
  public static final String QUORUM_REMEDY =
      "If their disks are only not mounted, mount them. Otherwise stop a voter that still has its data, and run 'ritsem rebuild-quorum' there";

  /** Says that so many voters are empty. */
  public static String lostQuorum(List<Integer> emptyVoters) {
    return "The metadata quorum is lost: the voters %s have returned without their data"
        .formatted(emptyVoters);
  }
}
