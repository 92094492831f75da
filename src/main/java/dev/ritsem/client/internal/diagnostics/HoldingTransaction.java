package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ritsem.base.ShellWords;
import dev.ritsem.base.limit.ClientNames;
import org.jspecify.annotations.Nullable;

/**
 * The first open transaction of a partition. Consumers that read only committed records get none
 * behind its start.
 *
 * @param transactionalId null if no coordinator names it, or the user may not see it
 * @param seconds since it began; null if not known
 * @param endsInSeconds until its coordinator aborts it; null if not known
 */
public record HoldingTransaction(
    String topic,
    int partition,
    long startOffset,
    long producerId,
    @Nullable String transactionalId,
    @Nullable Long seconds,
    @Nullable Long endsInSeconds) {

  HoldingTransaction withoutId() {
    return new HoldingTransaction(
        topic, partition, startOffset, producerId, null, seconds, endsInSeconds);
  }

  /** For example {@code the open transaction billing-1 for 8 min}. */
  public String describe() {
    String name =
        transactionalId == null || !ClientNames.isKept(transactionalId)
            ? "an open transaction of producer %s in %s-%s".formatted(producerId, topic, partition)
            : "the open transaction " + transactionalId;
    return seconds == null ? name : name + " for " + Quantities.duration(seconds);
  }

  /** What to do about it. */
  @JsonProperty
  public String next() {
    if (transactionalId == null) {
      return "run 'ritsem transactions find-hanging --topic %s' to check whether the transaction is hanging"
          .formatted(topic);
    }
    if (!ClientNames.isKept(transactionalId)) {
      // Each of thousands of groups can have this sentence.
      return "its ID is too long to show; run 'ritsem transactions list' and look for producer "
          + producerId;
    }
    return "%sif its producer is gone, terminate it (ritsem transactions terminate %s)"
        .formatted(
            endsInSeconds == null
                ? ""
                : "the transaction times out in %s; ".formatted(Quantities.duration(endsInSeconds)),
            ShellWords.option("--transactional-id", transactionalId));
  }
}
