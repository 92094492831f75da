package dev.ritsem.broker.log;

/** The CRC-32C of each index of a closed segment, with which an upload of its files is compared. */
public record IndexCrcs(long offsets, long times, long transactions) {
  /** Whether the transaction index has entries. A truncation can leave an empty file. */
  public boolean hasTransactions() {
    return transactions != 0;
  }
}
