package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Rewrites a valid batch that cannot be stored as it is: in the topic's codec, or with consecutive
 * offsets. Streams from one codec into the other, up to the topic's maximum batch size.
 */
final class BatchRewriter {
  private final RecordBatch batch;
  private final Compression source;
  private final Compression target;
  private final BatchRules rules;

  BatchRewriter(RecordBatch batch, Compression source, Compression target, BatchRules rules) {
    this.batch = batch;
    this.source = source;
    this.target = target;
    this.rules = rules;
  }

  /**
   * @param offsetsInOrder whether the records can be copied unchanged
   * @param recordBytes their size without compression
   * @throws BatchRejected if the result is larger than the topic allows, or takes too long
   */
  RecordBatch rewrite(
      boolean offsetsInOrder, long recordBytes, CompressionTime time, PeakMemory memory)
      throws IOException {
    int bytesMax = Math.min(rules.maxMessageBytes(), BatchBuffer.rewrittenBytesMax(batch));
    Recompression recompression =
        new Recompression(batch, bytesMax, time, memory, output -> copy(offsetsInOrder, output));
    BatchBuffer buffer =
        recompression.write(target, rules.levels().forBytes(recordBytes), recordBytes);
    if (buffer != null) {
      return finish(buffer.buffer());
    } else if (recompression.wasLate()) {
      // Retriable: a quicker try may have stored it, and producers split a batch that is too large.
      throw new BatchRejected(
          ErrorCode.REQUEST_TIMED_OUT,
          "The batch takes too long to compress with the topic's codec. Send smaller batches, or use that codec");
    } else if (bytesMax < rules.maxMessageBytes()) {
      throw new BatchRejected(
          ErrorCode.MESSAGE_TOO_LARGE,
          "In the topic's codec, the batch would take over a sixteenth of the broker's heap. Send smaller batches");
    }
    throw BatchValidator.tooLarge(rules.maxMessageBytes() + 1L, rules);
  }

  private void copy(boolean offsetsInOrder, OutputStream output) throws IOException {
    // The validator has read all of it within its limit.
    try (InputStream input = source.decompress(batch.recordsBytes(), Long.MAX_VALUE)) {
      RecordCursor records = RecordCursor.over(input);
      if (offsetsInOrder) {
        records.copyAll(output);
      } else {
        renumber(records, output);
      }
    }
  }

  /** Sets each record's offset delta to its position, and updates its length. */
  private void renumber(RecordCursor records, OutputStream output) throws IOException {
    RecordPrefix prefix = new RecordPrefix();
    for (int index = 0; index < batch.recordsCount(); index++) {
      int length = records.readVarint();
      long end = records.consumed() + length;
      byte attributes = records.readByte();
      long timestampDelta = records.readVarlong();
      records.readVarint();
      // Not computed from the old length, because the numbers read may have superfluous bytes.
      long rest = end - records.consumed();
      long newLength = 1 + Varints.sizeOf(timestampDelta) + Varints.sizeOf(index) + rest;
      prefix.write(Math.toIntExact(newLength), attributes, timestampDelta, index, output);
      records.copy(rest, output);
    }
  }

  private RecordBatch finish(ByteBuffer buffer) {
    int size = buffer.position();
    buffer.put(0, batch.buffer(), batch.position(), RecordBatch.HEADER_BYTES);
    buffer.flip();
    buffer.putInt(RecordBatch.LENGTH_AT, size - RecordBatch.LOG_OVERHEAD_BYTES);
    RecordBatch rewritten = RecordBatch.at(buffer, 0);
    rewritten.setCompression(target);
    rewritten.writeCrc();
    return rewritten;
  }
}
