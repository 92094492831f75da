package dev.ritsem.testing;

import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.xerial.snappy.Snappy;

/** Batches as librdkafka compresses them. */
public final class SnappyBlocks {
  private SnappyBlocks() {}

  /** The records of an uncompressed batch in one block of Snappy. */
  public static ByteBuffer asOneBlock(ByteBuffer plain) throws IOException {
    int header = RecordBatch.HEADER_BYTES;
    byte[] block = Snappy.compress(Arrays.copyOfRange(plain.array(), header, plain.limit()));
    ByteBuffer batch = ByteBuffer.allocate(header + block.length);
    batch.put(plain.array(), 0, header).put(block).flip();
    batch.putInt(RecordBatch.LENGTH_AT, batch.limit() - RecordBatch.LOG_OVERHEAD_BYTES);
    batch.putShort(RecordBatch.ATTRIBUTES_AT, (short) Compression.SNAPPY.id());
    RecordBatch.at(batch, 0).writeCrc();
    return batch;
  }
}
