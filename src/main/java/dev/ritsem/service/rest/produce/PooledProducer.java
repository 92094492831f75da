package dev.ritsem.service.rest.produce;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.internal.transport.MetadataSize;
import dev.ritsem.client.internal.transport.NodeConnector;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A producer of the {@link ProducerPool}, with the charge for what it remembers: the metadata of
 * each topic, and a queue for each partition that it has written to. Has one borrower at a time.
 */
final class PooledProducer {
  /** The account of the producers that are not borrowed. */
  static final String IDLE = "(idle HTTP producers)";

  private static final long PRODUCER_BYTES = 16_384;
  private static final long QUEUE_BYTES = 350;

  /** The most that a user is charged for what the producer has learned from others. */
  private static final long INHERITED_BYTES_MAX = 500_000;

  private final SendProducer<ByteBuffer, ByteBuffer> producer;
  private final SharedBudget<String>.Claim idle;

  /** The partitions with a queue, by topic. */
  private final Map<String, BitSet> written = new HashMap<>();

  /** The borrower's claim; null while the producer is idle. */
  private volatile SharedBudget<String>.@Nullable Claim borrowed;

  /** The last borrower, who pays at the leaders. It stays, because a failed write may go on. */
  private volatile String payer = IDLE;

  private final AtomicLong queueBytes = new AtomicLong();
  private volatile long metadataBytes;

  /**
   * @param onLost called when the budget takes back the memory of the idle producer
   */
  PooledProducer(
      NodeConnector node,
      Function<NodeConnector, SendProducer<ByteBuffer, ByteBuffer>> producers,
      SharedBudget<String> budget,
      Consumer<PooledProducer> onLost) {
    this.idle = budget.claim(IDLE, 0, () -> onLost.accept(this));
    this.producer =
        producers.apply(MetadataSize.watching(node.paidBy(() -> payer), this::onMetadata));
  }

  /** Its topics can grow even while it is idle. */
  private void onMetadata(long bytes) {
    metadataBytes = bytes;
    charge();
  }

  /** Whether this user may borrow it. Thread-safe. */
  boolean suits(String user) {
    return user.equals(payer) || bytes() <= INHERITED_BYTES_MAX;
  }

  private long bytes() {
    return PRODUCER_BYTES + queueBytes.get() + metadataBytes;
  }

  /** Moves the charge to a borrower's claim, which is not made smaller. */
  SendProducer<ByteBuffer, ByteBuffer> borrow(
      String user, SharedBudget<String>.Claim claim, String topic, Set<Integer> partitions) {
    BitSet known = written.computeIfAbsent(topic, first -> new BitSet());
    int before = known.cardinality();
    partitions.forEach(known::set);
    long more = QUEUE_BYTES * (known.cardinality() - before);
    queueBytes.addAndGet(more);
    payer = user;
    borrowed = claim;
    idle.resize(0);
    charge();
    return producer;
  }

  /** Has no borrower any more; the next {@link #charge} goes to {@link #IDLE}. */
  void giveBack() {
    borrowed = null;
  }

  /** Brings the charge up to date. Thread-safe. */
  void charge() {
    SharedBudget<String>.Claim claim = borrowed;
    long bytes = bytes();
    if (claim == null) {
      idle.resize(bytes);
    } else {
      claim.resize(Math.max(bytes, claim.amount()));
    }
  }

  void close() {
    idle.release();
    producer.close();
  }
}
