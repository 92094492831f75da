package dev.ritsem.wire.protocol;

import dev.ritsem.wire.record.RecordsSlice;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A response, or a request, laid out for sending: one buffer, and the large record slices that go
 * out between its bytes.
 *
 * <pre>
 *   inline[0 .. at(0)) | slice 0 | inline[at(0) .. at(1)) | slice 1 | ... | inline[at(n-1) .. end)
 * </pre>
 *
 * <p>Positions count from the first byte of {@link #inline}, the 4-byte length included. The owner
 * releases every slice exactly once.
 */
public final class EncodedResponse {
  private final ByteBuffer inline;
  private final List<RecordsSlice> slices;
  private final int[] positions;
  private final int sizeInBytes;

  EncodedResponse(ByteBuffer inline, List<RecordsSlice> slices, int[] positions, int sizeInBytes) {
    this.inline = inline;
    this.slices = slices;
    this.positions = positions;
    this.sizeInBytes = sizeInBytes;
  }

  /** The bytes outside of the slices, from position to limit. */
  public ByteBuffer inline() {
    return inline;
  }

  /** The large record slices, in order; empty for nearly every response. */
  public List<RecordsSlice> slices() {
    return slices;
  }

  /** The number of inline bytes before the slice with this index. */
  public int inlineBytesBefore(int sliceIndex) {
    return positions[sliceIndex];
  }

  /** The total size, including the 4-byte length. */
  public int sizeInBytes() {
    return sizeInBytes;
  }

  public void release() {
    slices.forEach(RecordsSlice::release);
  }
}
