package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes a snapshot of Kafka's metadata: batches of records between control records, all with the
 * epoch of the last record that the snapshot replaces.
 */
final class KraftSnapshotWriter {
  private static final int RECORDS_PER_BATCH = 1_000;

  /** The version of {@code kraft.version} with which the voters are in the log (KIP-853). */
  private static final int VOTERS_IN_LOG = 1;

  private final int epoch;
  private final long nowMs;
  private final List<ByteBuffer> batches = new ArrayList<>();
  private long offset;

  private KraftSnapshotWriter(int epoch, long nowMs) {
    this.epoch = epoch;
    this.nowMs = nowMs;
  }

  /**
   * The content of the file.
   *
   * @param voters empty if only Kafka's settings name them
   */
  static ByteBuffer write(
      List<KraftRecord> records, KraftSnapshotId id, List<KraftVoter> voters, long nowMs) {
    KraftSnapshotWriter writer = new KraftSnapshotWriter(id.epoch(), nowMs);
    writer.control(ControlRecordType.SNAPSHOT_HEADER, fields().int64(nowMs));
    if (!voters.isEmpty()) {
      writer.control(ControlRecordType.KRAFT_VERSION, fields().int16(VOTERS_IN_LOG));
      writer.control(ControlRecordType.KRAFT_VOTERS, voters(voters));
    }
    for (int from = 0; from < records.size(); from += RECORDS_PER_BATCH) {
      writer.records(records.subList(from, Math.min(records.size(), from + RECORDS_PER_BATCH)));
    }
    writer.control(ControlRecordType.SNAPSHOT_FOOTER, fields());
    ByteBuffer file =
        ByteBuffer.allocate(writer.batches.stream().mapToInt(ByteBuffer::remaining).sum());
    writer.batches.forEach(file::put);
    return file.flip();
  }

  /** Each control record begins with its version, 0. */
  private static FieldWriter fields() {
    return new FieldWriter(/* flexible= */ true).int16(0);
  }

  private static FieldWriter voters(List<KraftVoter> voters) {
    FieldWriter fields = fields().arrayLength(voters.size());
    for (KraftVoter voter : voters) {
      fields
          .int32(voter.id())
          .uuid(voter.directory())
          .arrayLength(1)
          .string(voter.endpoint().listenerName())
          .string(voter.endpoint().host())
          .int16(voter.endpoint().port())
          .endOfStructure()
          // The versions of kraft.version that the voter supports.
          .int16(0)
          .int16(VOTERS_IN_LOG)
          .endOfStructure()
          .endOfStructure();
    }
    return fields;
  }

  private void control(ControlRecordType type, FieldWriter fields) {
    ByteBuffer value = ByteBuffer.wrap(fields.endOfStructure().toBytes());
    append(
        new BatchBuilder(Compression.NONE).control(true),
        batch -> batch.append(nowMs, type.recordKey(), value, List.of()));
    offset++;
  }

  private void records(List<KraftRecord> records) {
    append(
        new BatchBuilder(Compression.NONE),
        batch ->
            records.forEach(
                record -> batch.append(nowMs, null, KraftRecordWriter.write(record), List.of())));
    offset += records.size();
  }

  private void append(BatchBuilder builder, Consumer<BatchBuilder> content) {
    try (BatchBuilder batch = builder) {
      batch.baseOffset(offset).partitionLeaderEpoch(epoch);
      content.accept(batch);
      batches.add(batch.build());
    }
  }
}
