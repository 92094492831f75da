package dev.ritsem.simulation.invariant;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.simulation.invariant.StoredBatch.StoredRecord;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Each key's committed sequence numbers are 1, 2, 3 and so on. A read or a conflict shows the key
 * as it was committed at some moment between the request and its response, and a batch with a
 * conflict is never stored. The values of records are unique, and begin with their sequence number
 * and a colon.
 */
public final class KeysAreLinearizable implements Invariant {
  private final Map<TopicIdPartition, Map<String, List<StoredRecord>>> records = new HashMap<>();

  /** The values of the records that were committed or rejected. */
  private final Set<String> decided = new HashSet<>();

  @Override
  public void committed(CommittedLog log, StoredBatch batch) {
    for (StoredRecord record : batch.records()) {
      List<StoredRecord> ofKey = recordsOf(log, record.key());
      ofKey.add(record);
      require(
          record.value().startsWith(ofKey.size() + ":"),
          "%s is record %s of its key",
          record,
          ofKey.size());
      require(decided.add(record.value()), "%s was rejected, but is committed", record);
    }
  }

  @Override
  public void lossAccepted(CommittedLog log) {
    records
        .getOrDefault(log.partition(), Map.of())
        .values()
        .forEach(ofKey -> ofKey.removeIf(record -> record.offset() >= log.endOffset()));
  }

  @Override
  public void conflicted(
      CommittedLog log, long endAtRequest, KeyedBatches.Numbered first, long lastSequence) {
    requireCurrent(log, endAtRequest, first.key(), lastSequence);
    require(first.sequence() != lastSequence + 1, "%s was rejected without a conflict", first);
    require(decided.add(first.value()), "%s is committed, but was rejected", first);
  }

  @Override
  public void readByKey(CommittedLog log, long endAtRequest, KeyRead read, KeyPage page) {
    String key = new String(read.key(), UTF_8);
    requireCurrent(log, endAtRequest, key, page.lastSequence());
    List<StoredRecord> range =
        new ArrayList<>(
            recordsOf(log, key).stream()
                .limit(Math.min(page.lastSequence(), read.toSequence()))
                .skip(read.fromSequence() - 1)
                .toList());
    if (read.newestFirst()) {
      Collections.reverse(range);
    }
    List<String> expected =
        range.stream().limit(read.maxRecords()).map(StoredRecord::value).toList();
    List<String> actual = KeyedBatches.values(page);
    require(
        actual.equals(expected), "a read of %s returned %s instead of %s", key, actual, expected);
  }

  private void requireCurrent(CommittedLog log, long endAtRequest, String key, long lastSequence) {
    List<StoredRecord> ofKey = recordsOf(log, key);
    long before = ofKey.stream().filter(record -> record.offset() < endAtRequest).count();
    require(
        lastSequence >= before,
        "stale: %s of %s had reached %s, but a client then saw %s",
        key,
        log,
        before,
        lastSequence);
    require(
        lastSequence <= ofKey.size(),
        "a client saw the uncommitted record %s of %s",
        lastSequence,
        key);
  }

  private List<StoredRecord> recordsOf(CommittedLog log, String key) {
    return records
        .computeIfAbsent(log.partition(), partition -> new HashMap<>())
        .computeIfAbsent(key, first -> new ArrayList<>());
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void require(boolean holds, String format, Object... arguments) {
    if (!holds) {
      throw new Violation(KeysAreLinearizable.class, format.formatted(arguments));
    }
  }
}
