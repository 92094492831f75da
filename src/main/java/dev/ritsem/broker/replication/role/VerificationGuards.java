package dev.ritsem.broker.replication.role;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.log.Log;
import dev.ritsem.wire.record.RecordBatch;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The verification guards of one leader: at most one per producer id, epoch and account, from the
 * transaction's first batch until that or a marker is in the log.
 *
 * <p>Thread-safe: connections get guards, the owner of the log voids them. Without guards, which is
 * nearly always, that costs the owner one read of a counter.
 */
public final class VerificationGuards {
  /** Bound of one account's transactions that are about to begin in one partition. */
  static final int GUARDS_MAX = 10_000;

  /** The same for all accounts, so that one cannot take all places. */
  private static final int TOTAL_MAX = GUARDS_MAX + GUARDS_MAX / 4;

  /** So many of an account are limited only by the memory budget, whatever the others have. */
  private static final int ALWAYS_ADMITTED = 100;

  /** Anyone can name any producer id, and must not pass the verdict on to its owner. */
  private record Key(String account, short epoch) {}

  private final Limiter<String> places = new Limiter<>();

  /** By producer id. */
  private final Map<Long, Map<Key, VerificationGuard>> guards = Shrinking.map();

  private volatile int count;

  /** The leader's role is over: connections that still know these guards get forgotten ones. */
  private boolean ended;

  public VerificationGuards() {}

  /**
   * The guard of a batch; null if its transaction is open in the log, and no earlier batch waits.
   *
   * @param log null if it is not open: then it has no open transaction
   * @param adds whether the coordinator is to add the partition to the transaction, and not only to
   *     verify it
   * @throws WireException NOT_ENOUGH_REPLICAS if there is no room for another guard, which the
   *     client takes as a reason to try again
   */
  public @Nullable VerificationGuard guard(
      @Nullable Log log,
      String account,
      long producerId,
      short producerEpoch,
      int baseSequence,
      boolean adds) {
    if (isEmpty() && log != null && log.producers().hasOpenTransaction(producerId, producerEpoch)) {
      return null;
    }
    Key key = new Key(account, producerEpoch);
    synchronized (this) {
      Map<Key, VerificationGuard> ofProducer = guards.get(producerId);
      VerificationGuard known = ofProducer == null ? null : ofProducer.get(key);
      // Again, because a guard goes after its transaction is shown to be open.
      if (log != null && log.producers().hasOpenTransaction(producerId, producerEpoch)) {
        return known != null && known.isSought() ? known : null;
      }
      if (ended) {
        VerificationGuard late = new VerificationGuard(baseSequence, adds);
        late.forget();
        return late;
      }
      if (known != null) {
        known.seen(baseSequence);
        return known;
      }
      long totalMax = places.heldBy(account) < ALWAYS_ADMITTED ? Long.MAX_VALUE : TOTAL_MAX;
      if (!places.tryAcquire(account, 1, totalMax, GUARDS_MAX)) {
        throw new WireException(
            ErrorCode.NOT_ENOUGH_REPLICAS,
            "More than %s transactions are waiting to start in this partition"
                .formatted(GUARDS_MAX));
      }
      VerificationGuard guard = new VerificationGuard(baseSequence, adds);
      guards.computeIfAbsent(producerId, first -> Shrinking.map()).put(key, guard);
      count++;
      return guard;
    }
  }

  public int size() {
    return count;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /**
   * Batches were appended to the log. Invalidates the guards of transactions that began or ended
   * with them. If each transaction has its own epoch, the marker's epoch is that of the next
   * transaction, which may already wait behind a guard.
   */
  void appended(AppendRequest request) {
    if (isEmpty()) {
      return;
    }
    RecordBatch batch = request.firstBatch();
    if (batch.isTransactional()) {
      boolean ofTheNext =
          batch.isControl()
              && request.markerVersion() >= TransactionEnd.VERSION_WITH_EPOCH_PER_TRANSACTION;
      settled(batch.producerId(), batch.producerEpoch() - (ofTheNext ? 1 : 0), batch.isControl());
    }
  }

  /**
   * @param lastEpoch the epoch of the transaction that has begun or ended; those of later epochs
   *     wait for other transactions
   */
  private synchronized void settled(long producerId, int lastEpoch, boolean hasEnded) {
    Map<Key, VerificationGuard> ofProducer = guards.get(producerId);
    if (ofProducer == null) {
      return;
    }
    Iterator<Map.Entry<Key, VerificationGuard>> all = ofProducer.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Key, VerificationGuard> guard = all.next();
      if (guard.getKey().epoch() <= lastEpoch) {
        guard.getValue().makeVoid();
        // While it lets batches pass, later ones of the transaction have to queue behind them.
        if (hasEnded || guard.getKey().epoch() < lastEpoch || !guard.getValue().isSought()) {
          release(guard.getKey());
          all.remove();
        }
      }
    }
    if (ofProducer.isEmpty()) {
      guards.remove(producerId);
    }
  }

  /** The leader's role is over. */
  public synchronized void forgetAll() {
    ended = true;
    forgetIf((key, guard) -> true);
  }

  /**
   * Forgets the guards of the accounts that have the most, until no more than so many remain. Their
   * producers are told to retry.
   */
  public synchronized void shrinkTo(int kept) {
    List<String> lightestFirst =
        guards.values().stream()
            .flatMap(ofProducer -> ofProducer.keySet().stream())
            .map(Key::account)
            .distinct()
            .sorted(Comparator.comparingLong(places::heldBy))
            .toList();
    Set<String> spared = new HashSet<>();
    long sum = 0;
    for (String account : lightestFirst) {
      sum += places.heldBy(account);
      if (sum <= kept) {
        spared.add(account);
      }
    }
    forgetIf((key, guard) -> !spared.contains(key.account()));
  }

  private synchronized void release(Key key) {
    places.release(key.account(), 1);
    count--;
  }

  /**
   * Removes guards that were not used since the last call, because their producers have stopped.
   */
  public void forgetUnsettled() {
    forgetIf((key, guard) -> guard.isUnused());
  }

  private synchronized void forgetIf(BiPredicate<Key, VerificationGuard> isForgotten) {
    Iterator<Map<Key, VerificationGuard>> producers = guards.values().iterator();
    while (producers.hasNext()) {
      Map<Key, VerificationGuard> ofProducer = producers.next();
      Iterator<Map.Entry<Key, VerificationGuard>> all = ofProducer.entrySet().iterator();
      while (all.hasNext()) {
        Map.Entry<Key, VerificationGuard> guard = all.next();
        if (isForgotten.test(guard.getKey(), guard.getValue())) {
          guard.getValue().forget();
          release(guard.getKey());
          all.remove();
        }
      }
      if (ofProducer.isEmpty()) {
        producers.remove();
      }
    }
  }
}
