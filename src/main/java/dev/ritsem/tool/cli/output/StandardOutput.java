package dev.ritsem.tool.cli.output;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Standard output. If it is a pipe whose reader has exited ({@code ... | head}), the first write
 * fails with a {@link ReaderGoneException} and later ones do nothing.
 */
public final class StandardOutput extends OutputStream {
  private final OutputStream target;
  private final boolean pipe;
  private boolean readerGone;

  /**
   * Output to the process's descriptor.
   *
   * @param pipe whether a failed write means that the reader has exited
   */
  public StandardOutput(OutputStream target, boolean pipe) {
    this.target = target;
    this.pipe = pipe;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (readerGone) {
      return;
    }
    try {
      target.write(bytes, offset, length);
    } catch (IOException e) {
      if (!pipe) {
        throw e;
      }
      readerGone = true;
      throw new ReaderGoneException(e);
    }
  }

  /** The reader of the output has exited. Unchecked, so that no writer swallows it. */
  public static final class ReaderGoneException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ReaderGoneException(IOException cause) {
      super("standard output was closed", cause);
    }
  }
}
