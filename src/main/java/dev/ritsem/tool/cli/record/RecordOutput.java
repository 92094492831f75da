package dev.ritsem.tool.cli.record;

import dev.ritsem.tool.cli.output.StandardOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Writes and counts records until the reader closes the output. */
final class RecordOutput {
  private final RecordFormat format;
  private final OutputStream out;

  /** Whether each record is shown when it arrives, and not when the buffer is full. */
  private boolean prompt;

  private final LongAdder count = new LongAdder();
  private boolean readerGone;

  RecordOutput(RecordFormat format, OutputStream out, boolean prompt) {
    this.format = format;
    this.out = out;
    this.prompt = prompt;
  }

  /** Writes a record; false if the reader has closed the output. */
  boolean write(ConsumerRecord<byte[], byte[]> record) {
    try {
      format.write(record, out);
      if (prompt) {
        out.flush();
      }
      count.increment();
      return true;
    } catch (StandardOutput.ReaderGoneException e) {
      readerGone = true;
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the records", e);
    }
  }

  /** Before the first record, if a written record is committed. */
  void flushEach() {
    prompt = true;
  }

  long count() {
    return count.sum();
  }

  boolean readerGone() {
    return readerGone;
  }
}
