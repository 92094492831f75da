package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The committed entries as an observer sees them: the journal's invariants. The first node that
 * regards an entry as committed defines it, and all others must agree.
 */
final class QuorumLedger {
  private final TreeMap<Long, QuorumEntry> committed = new TreeMap<>();
  private final Map<Integer, WriterId> writers = new HashMap<>();

  /** The epochs of which something is committed. */
  private final Set<Integer> epochs = new HashSet<>();

  /** By epoch: the last entry that its writer found when it began. */
  private final TreeMap<Integer, Long> foundAtBegin = new TreeMap<>();

  /** Commands that were acknowledged: index of the last entry, and the epoch. */
  private final TreeMap<Long, Integer> acknowledged = new TreeMap<>();

  long lastIndex() {
    return committed.isEmpty() ? 0 : committed.lastKey();
  }

  /** Invariant "one writer per epoch": no epoch is won twice. */
  void begun(WriterId writer, int epoch, long found) {
    WriterId other = writers.putIfAbsent(epoch, writer);
    assertThat(other == null || other.equals(writer))
        .as("one writer per epoch: epoch %d was won by %s and %s", epoch, other, writer)
        .isTrue();
    foundAtBegin.put(epoch, found);
  }

  /** Invariant "committed entries stay": no node ever has another committed entry at this index. */
  void committed(QuorumEntry entry, Object by) {
    QuorumEntry known = committed.putIfAbsent(entry.index(), entry);
    if (known != null) {
      assertThat(entry).as("committed entries stay, at %s", by).isEqualTo(known);
      return;
    }
    checkOlderRefused(entry);
    Map.Entry<Long, QuorumEntry> before = committed.lowerEntry(entry.index());
    Map.Entry<Long, QuorumEntry> after = committed.higherEntry(entry.index());
    assertThat(entry.epoch())
        .as("epochs grow along the log: entry %d at %s", entry.index(), by)
        .isGreaterThanOrEqualTo(before == null ? 0 : before.getValue().epoch())
        .isLessThanOrEqualTo(after == null ? Integer.MAX_VALUE : after.getValue().epoch());
    checkAcknowledged(entry.index());
  }

  /** Invariant "acknowledged entries are committed", checked when either is known. */
  void acknowledged(long index, int epoch) {
    acknowledged.put(index, epoch);
    checkAcknowledged(index);
  }

  private void checkAcknowledged(long index) {
    QuorumEntry entry = committed.get(index);
    Integer epoch = acknowledged.get(index);
    if (entry != null && epoch != null) {
      assertThat(entry.epoch())
          .as("acknowledged entries are committed: entry %d", index)
          .isEqualTo(epoch);
    }
  }

  /**
   * Invariant "older writers are refused": a writer of which anything is committed has found
   * everything that is committed of older ones.
   */
  private void checkOlderRefused(QuorumEntry entry) {
    foundAtBegin
        .tailMap(entry.epoch(), false)
        .forEach((epoch, found) -> {
          if (epochs.contains(epoch)) {
            assertThat(entry.index())
                .as("older writers are refused: entry %s, epoch %d", entry, epoch)
                .isLessThanOrEqualTo(found);
          }
        });
    if (epochs.add(entry.epoch())) {
      committed.values().forEach(this::checkOlderRefused);
    }
  }

  /** Invariant "the newest log of a majority has everything that is committed". */
  void contained(VoterLog newest) {
    Map.Entry<Long, QuorumEntry> last = committed.lastEntry();
    if (last != null) {
      checkContained(newest, last.getKey(), last.getValue().epoch());
    }
    acknowledged.forEach((index, epoch) -> checkContained(newest, index, epoch));
  }

  private static void checkContained(VoterLog newest, long index, int epoch) {
    assertThat(newest.lastIndex())
        .as("the newest log of a majority has committed entry %d", index)
        .isGreaterThanOrEqualTo(index);
    if (index >= newest.start().index()) {
      assertThat(newest.epochAt(index)).as("epoch of committed entry %d", index).isEqualTo(epoch);
    }
  }
}
