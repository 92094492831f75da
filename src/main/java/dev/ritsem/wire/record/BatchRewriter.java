package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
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
   * @throws BatchRejected if the result is larger than the topic allows
   */
  RecordBatch rewrite(boolean offsetsInOrder, long recordBytes) throws IOException {
    int bytesMax = Math.min(rules.maxMessageBytes(), BatchBuffer.rewrittenBytesMax(batch));
    BatchBuffer buffer = new BatchBuffer(batch.sizeInBytes(), bytesMax);
    try (InputStream input =
            source.decompress(batch.recordsBytes(), BatchValidator.decompressedMax(rules));
        OutputStream output =
            target.compress(buffer, rules.levels().forBytes(recordBytes).of(target))) {
      RecordCursor records = RecordCursor.over(input);
      if (offsetsInOrder) {
        records.copyAll(output);
      } else {
        renumber(records, output);
      }
    }
    if (buffer.overflowed() && bytesMax < rules.maxMessageBytes()) {
      throw new BatchRejected(
          ErrorCode.MESSAGE_TOO_LARGE,
          "In the topic's codec, the batch would take over a sixteenth of the broker's heap. Send smaller batches");
    } else if (buffer.overflowed()) {
      throw BatchValidator.tooLarge(rules.maxMessageBytes() + 1L, rules);
    }
    return finish(buffer.buffer());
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
