package dev.ritsem.wire.calls;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import java.util.List;

/**
 * How far a tiered partition is copied to the remote storage, for operators.
 *
 * @param copiedBytes size of the segments that are there
 * @param waitingBytes size of the closed segments that are not
 * @param delayS for how many seconds nothing was copied although it is due; -1 if the node has no
 *     remote storage
 * @param reason of the delay; empty if there is none
 * @param next what to do about it
 * @param damaged the first ranges of offsets that are damaged or missing there
 */
public record RemoteCopy(
    long copiedBytes,
    long waitingBytes,
    long delayS,
    String reason,
    String next,
    List<OffsetRange> damaged) {

  /** Shorter delays are usual: of a busy storage, or after a start. */
  private static final long LATE_S = 180;

  private static final long WITHOUT_STORAGE = -1;

  /** The state of each replica of a tiered topic at a node that has no remote storage. */
  public static RemoteCopy withoutStorage(BrokerId node) {
    return new RemoteCopy(
        0,
        0,
        WITHOUT_STORAGE,
        "node %s has no remote storage".formatted(node.value()),
        "Restart it with the same tiered storage settings as the other nodes, such as ritsem.tier",
        List.of());
  }

  /** Whether a replica can neither copy nor read old records. */
  public boolean lacksStorage() {
    return delayS == WITHOUT_STORAGE;
  }

  /** Whether nothing was copied for minutes. */
  public boolean isLate() {
    return delayS >= LATE_S;
  }
}
