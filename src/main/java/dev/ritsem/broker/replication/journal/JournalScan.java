package dev.ritsem.broker.replication.journal;

import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.replication.journal.JournalIndex.Location;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries in the bytes of a journal segment, also those after damage. An entry names its
 * persistence id and sequence number, so it is valid wherever its batch is found.
 *
 * @param entries those of all batches with a valid checksum, in the order of the file
 * @param intactBytes the size of the part before the first bytes that the journal has not written
 *     there
 */
record JournalScan(List<Found> entries, int intactBytes, int fileBytes) {
  record Found(JournalEntry entry, Location location) {}

  static JournalScan of(JournalSegment segment, ByteBuffer bytes) {
    List<Found> found = new ArrayList<>();
    int intactBytes = 0;
    for (int position = 0; position + RecordBatch.HEADER_BYTES <= bytes.limit(); ) {
      List<JournalEntry> entries = entriesAt(bytes, position);
      if (entries.isEmpty()) {
        position++;
        continue;
      }
      RecordBatch batch = RecordBatch.at(bytes, position);
      if (position == intactBytes && hasHeader(batch, segment.baseOffset() + found.size())) {
        intactBytes += batch.sizeInBytes();
      }
      for (int i = 0; i < entries.size(); i++) {
        Location at = new Location(segment, position, batch.sizeInBytes(), i, entries.size());
        found.add(new Found(entries.get(i), at));
      }
      // A misdirected batch may overlap this one with its first bytes, which have no checksum.
      position += batch.sizeInBytes() - RecordBatch.LOG_OVERHEAD_BYTES;
    }
    return new JournalScan(found, intactBytes, bytes.limit());
  }

  /** The entries of the intact part. */
  List<Found> intactEntries() {
    return entries.stream().filter(one -> one.location().position() < intactBytes).toList();
  }

  /** Checks the fields that the batch's checksum leaves out. */
  static boolean hasHeader(RecordBatch batch, long baseOffset) {
    return batch.baseOffset() == baseOffset
        && batch.partitionLeaderEpoch() == LeaderEpoch.NONE.value();
  }

  /** The records of an uncompressed batch with a valid checksum; empty if there is none. */
  static List<LogRecord> recordsAt(ByteBuffer bytes, int position) {
    if (!RecordBatch.fits(bytes, position)) {
      return List.of();
    }
    RecordBatch batch = RecordBatch.at(bytes, position);
    return batch.magic() == RecordBatch.MAGIC_V2 && batch.attributes() == 0 && batch.hasValidCrc()
        ? RecordIterator.toList(batch)
        : List.of();
  }

  /** Empty unless a batch of the journal begins there. A misdirected write leaves other batches. */
  static List<JournalEntry> entriesAt(ByteBuffer bytes, int position) {
    List<LogRecord> records = recordsAt(bytes, position);
    List<JournalEntry> entries = new ArrayList<>(records.size());
    records.forEach(record -> JournalEntry.of(record).ifPresent(entries::add));
    return entries.size() == records.size() ? entries : List.of();
  }
}
