package dev.ritsem.client.internal.consumer;

/**
 * How far a partition has been read. All values are -1 while they are unknown.
 *
 * @param position the next offset to deliver
 * @param endOffset the high watermark in the last response, which includes open transactions
 * @param caughtUpAtMs when a response last showed that everything is fetched and no open
 *     transaction is stalling the partition
 */
public record ReadProgress(long position, long endOffset, long caughtUpAtMs) {
  static final ReadProgress UNKNOWN = new ReadProgress(-1, -1, -1);
}
