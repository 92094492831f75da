package dev.ritsem.server;

import dev.ritsem.log.RemoteLogState;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.OffsetRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * How far a tiered partition is copied to the remote storage, for operators. Its leader adds it to
 * DescribeLogDirs, in a tagged field that other clients skip.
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
  private static final int TAG = 10_102;
  private static final int LINES = 3;
  private static final int FIRST_RANGE_AT = 3;
  private static final int RANGES_MAX = 100;

  /** Shorter delays are usual: of a busy storage, or after a start. */
  private static final long LATE_S = 180;

  private static final long WITHOUT_STORAGE = -1;

  /** Of each replica of a tiered topic at a node that has no remote storage. */
  public static RemoteCopy withoutStorage(BrokerId node) {
    return new RemoteCopy(
        0,
        0,
        WITHOUT_STORAGE,
        "node %d has no remote storage".formatted(node.value()),
        "Restart it with the settings of the other nodes for tiered storage, such as ritsem.tier",
        List.of());
  }

  static RemoteCopy of(RemoteLogState state) {
    RemoteLogState.Delay delay = state.delay();
    return new RemoteCopy(
        state.bytes(),
        state.toCopy().bytes(),
        delay == null ? 0 : TimeUnit.MILLISECONDS.toSeconds(delay.ms()),
        delay == null ? "" : oneLine(delay.reason()),
        delay == null ? "" : oneLine(delay.next()),
        state.damaged().stream().limit(RANGES_MAX).toList());
  }

  private static String oneLine(String text) {
    return text.replace('\n', ' ').strip();
  }

  /** Adds the state to a response of at least version 2, if there is one. */
  public static void add(RemoteLogState state, DescribeLogDirsPartition partition) {
    if (!state.equals(RemoteLogState.NONE)) {
      of(state).addTo(partition);
    }
  }

  /** Adds this to a response of at least version 2. */
  public void addTo(DescribeLogDirsPartition partition) {
    String ranges =
        damaged.stream()
            .map(range -> " " + range.from() + " " + range.to())
            .collect(Collectors.joining());
    String text =
        "%d %d %d%s\n%s\n%s".formatted(copiedBytes, waitingBytes, delayS, ranges, reason, next);
    partition
        .unknownTaggedFields()
        .add(new RawTaggedField(TAG, text.getBytes(StandardCharsets.UTF_8)));
  }

  /** The state in a response; null if there is none. */
  public static @Nullable RemoteCopy in(DescribeLogDirsPartition partition) {
    for (RawTaggedField field : partition.unknownTaggedFields()) {
      if (field.tag() == TAG) {
        String[] lines = new String(field.data(), StandardCharsets.UTF_8).split("\n", LINES);
        List<Long> numbers = List.of(lines[0].split(" ")).stream().map(Long::valueOf).toList();
        List<OffsetRange> damaged = new ArrayList<>();
        for (int i = FIRST_RANGE_AT; i + 1 < numbers.size(); i += 2) {
          damaged.add(new OffsetRange(numbers.get(i), numbers.get(i + 1)));
        }
        return new RemoteCopy(
            numbers.get(0),
            numbers.get(1),
            numbers.get(2),
            lines[1],
            lines[2],
            List.copyOf(damaged));
      }
    }
    return null;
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
