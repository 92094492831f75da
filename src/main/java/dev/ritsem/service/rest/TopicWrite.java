package dev.ritsem.service.rest;

import dev.ritsem.model.ErrorCode;
import dev.ritsem.record.BatchBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;

/**
 * The way of one request's records into a topic: decides which batches the leaders get next, and
 * what their responses mean. Not thread-safe.
 *
 * <p>A partition has one batch under way at a time, so its records keep their order. A batch is
 * sent again, with the same records, until it is stored or refused.
 */
final class TopicWrite {
  /** Most topics take batches of a megabyte. */
  private static final int BATCH_BYTES_MAX = 900_000;

  private final List<RecordToWrite> records;

  /** By the number of the record; null until it is stored or refused. */
  private final WrittenRecord[] results;

  /** By partition: the numbers of the records in each batch that is not stored. None is empty. */
  private final Map<Integer, Deque<List<Integer>>> open = new TreeMap<>();

  /** By partition: why its first batch is not stored yet. */
  private final Map<Integer, ErrorCode> delayed = new HashMap<>();

  /**
   * @param partitions of the records, in their order; -1 for one that does not exist
   */
  TopicWrite(List<RecordToWrite> records, int[] partitions) {
    this.records = records;
    this.results = new WrittenRecord[records.size()];
    Map<Integer, Long> lastBytes = new HashMap<>();
    for (int i = 0; i < partitions.length; i++) {
      if (partitions[i] < 0) {
        results[i] =
            new WrittenRecord(
                -1, -1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic has no such partition");
        continue;
      }
      RecordToWrite record = records.get(i);
      long bytes = BatchBuilder.sizeInBytesMax(record.key(), record.value(), record.headers());
      Deque<List<Integer>> batches =
          open.computeIfAbsent(partitions[i], partition -> new ArrayDeque<>());
      long sum = lastBytes.getOrDefault(partitions[i], 0L) + bytes;
      if (batches.isEmpty() || sum > BATCH_BYTES_MAX) {
        batches.add(new ArrayList<>());
        sum = bytes;
      }
      batches.getLast().add(i);
      lastBytes.put(partitions[i], sum);
    }
  }

  boolean isDone() {
    return open.isEmpty();
  }

  /** The first batch of each partition that has one. */
  Map<Integer, List<RecordToWrite>> next() {
    Map<Integer, List<RecordToWrite>> next = new TreeMap<>();
    open.forEach(
        (partition, batches) ->
            next.put(partition, batches.getFirst().stream().map(records::get).toList()));
    return next;
  }

  /**
   * Takes the response to the first batch of a partition.
   *
   * @return whether it has brought the batch, or a part of it, to an end
   */
  boolean onResponse(int partition, PartitionProduceResponse response) {
    ErrorCode error = ErrorCode.of(response.errorCode());
    Deque<List<Integer>> batches = Objects.requireNonNull(open.get(partition));
    List<Integer> batch = batches.removeFirst();
    if (error == ErrorCode.NONE) {
      long offset = response.baseOffset();
      for (int record : batch) {
        results[record] = new WrittenRecord(partition, offset++, error, "");
      }
    } else if (error == ErrorCode.MESSAGE_TOO_LARGE && batch.size() > 1) {
      int half = batch.size() / 2;
      batches.addFirst(batch.subList(half, batch.size()));
      batches.addFirst(batch.subList(0, half));
    } else if (error.retriable()) {
      batches.addFirst(batch);
      delayed.put(partition, error);
      return false;
    } else {
      List<Integer> rest = refuse(partition, batch, error, response);
      if (!rest.isEmpty()) {
        batches.addFirst(rest);
      }
    }
    delayed.remove(partition);
    if (batches.isEmpty()) {
      open.remove(partition);
    }
    return true;
  }

  /**
   * Refuses a batch, or only those of its records that the broker has named.
   *
   * @return the others, which can be sent without them
   */
  private List<Integer> refuse(
      int partition, List<Integer> batch, ErrorCode error, PartitionProduceResponse response) {
    String reason = response.errorMessage() == null ? textOf(error) : response.errorMessage();
    Set<Integer> refused = new HashSet<>();
    for (BatchIndexAndErrorMessage one : response.recordErrors()) {
      if (one.batchIndex() >= 0 && one.batchIndex() < batch.size()) {
        int record = batch.get(one.batchIndex());
        String own = one.batchIndexErrorMessage();
        results[record] = new WrittenRecord(partition, -1, error, own == null ? reason : own);
        refused.add(record);
      }
    }
    if (refused.isEmpty()) {
      batch.forEach(record -> results[record] = new WrittenRecord(partition, -1, error, reason));
      return List.of();
    }
    return batch.stream().filter(record -> !refused.contains(record)).toList();
  }

  private static String textOf(ErrorCode error) {
    return switch (error) {
      case MESSAGE_TOO_LARGE ->
          "the record is larger than the topic allows; its setting is max.message.bytes";
      default -> "the topic does not take it: " + error;
    };
  }

  /** There was no response, so the first batch of a partition may be stored. */
  void onSilence(int partition) {
    delayed.put(partition, ErrorCode.REQUEST_TIMED_OUT);
  }

  /** The partition has no leader at the moment. */
  void onMissingLeader(int partition) {
    delayed.putIfAbsent(partition, ErrorCode.LEADER_NOT_AVAILABLE);
  }

  /** The time is over: all records that are not stored have failed. */
  void giveUp() {
    open.forEach(
        (partition, batches) -> {
          ErrorCode reason = delayed.getOrDefault(partition, ErrorCode.REQUEST_TIMED_OUT);
          for (List<Integer> batch : batches) {
            for (int record : batch) {
              results[record] =
                  new WrittenRecord(
                      partition,
                      -1,
                      reason,
                      "not confirmed, but perhaps stored: partition %d does not take records now (%s); try again later"
                          .formatted(partition, reason));
            }
          }
        });
    open.clear();
  }

  /** What became of each record, in their order. Only when this is done. */
  List<WrittenRecord> results() {
    return Arrays.asList(results);
  }
}
