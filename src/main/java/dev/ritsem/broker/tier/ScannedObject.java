package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import java.util.List;
import java.util.Optional;

/**
 * What a scan has found in the object of a remote segment.
 *
 * @param pieces all intact batches, in order
 * @param damaged the offsets that the object should have and does not, in order
 */
record ScannedObject(List<Piece> pieces, List<OffsetRange> damaged) {
  /**
   * Adjacent intact batches that are downloaded together.
   *
   * @param offsets includes those before the first batch that compaction has removed
   */
  record Piece(int position, int bytes, OffsetRange offsets) {}

  Optional<Piece> pieceWith(long offset) {
    return pieces.stream().filter(piece -> piece.offsets().contains(offset)).findFirst();
  }

  Optional<OffsetRange> damageAt(long offset) {
    return damaged.stream().filter(range -> range.contains(offset)).findFirst();
  }
}
