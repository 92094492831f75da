package dev.ritsem.base;

/**
 * The identity of an idempotent producer: its id, and the epoch that fences earlier users of the id
 * (KIP-98).
 *
 * @param producerId from 0; -1 if the producer is not idempotent
 * @param producerEpoch from 0 to 32767; -1 if the producer is not idempotent
 */
public record ProducerIdAndEpoch(long producerId, short producerEpoch) {
  public static final ProducerIdAndEpoch NONE = new ProducerIdAndEpoch(-1L, (short) -1);

  public boolean isPresent() {
    return producerId >= 0;
  }
}
