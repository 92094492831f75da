package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * For each voter, the last committed entry that it is known to have stored. No voter removes
 * committed entries from the end of its log, so one that has fewer runs on an old copy of its
 * files. It cannot see that by itself; the writer and the other voters keep the evidence.
 */
final class StoredIndexes {
  private final Map<VoterId, Long> indexes = new LinkedHashMap<>();

  void add(StoredIndex stored) {
    indexes.merge(stored.voter(), stored.index(), Math::max);
  }

  void addAll(List<StoredIndex> stored) {
    stored.forEach(this::add);
  }

  void retain(Predicate<VoterId> wanted) {
    indexes.keySet().removeIf(wanted.negate());
  }

  /** Whether a voter whose log ends at this index has forgotten entries. */
  boolean hasForgotten(VoterId voter, long lastIndex) {
    return lastIndex < indexes.getOrDefault(voter, 0L);
  }

  List<StoredIndex> toList() {
    return indexes.entrySet().stream()
        .map(entry -> new StoredIndex(entry.getKey(), entry.getValue()))
        .toList();
  }
}
