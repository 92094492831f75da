package dev.ritsem.client.internal.persistence;

import akka.actor.ActorSystem;
import akka.dispatch.Futures;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import com.typesafe.config.Config;
import dev.ritsem.client.KeyedTopic.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The journal plugin. It fails a write where other journals reject it, because an entity continues
 * after a rejection with a gap in its sequence numbers, which the broker does not accept.
 */
public final class TopicJournal extends AsyncWriteJournal {
  /** Limits for combining the writes of {@code persistAsync}; they never split an atomic write. */
  private static final int COMBINED_BYTES_MAX = 64 * 1024;

  private static final int COMBINED_EVENTS_MAX = 200;

  private final ActorSystem system = context().system();
  private final EntityCalls calls = new EntityCalls();
  private final JournalConnection journal;

  private record Append(String persistenceId, long expected, List<Entry<byte[]>> entries) {
    long bytes() {
      return entries.stream().mapToLong(entry -> entry.value().length).sum();
    }

    boolean canTake(Append next) {
      return persistenceId.equals(next.persistenceId)
          && expected + entries.size() == next.expected
          && entries.size() + next.entries.size() <= COMBINED_EVENTS_MAX
          && bytes() + next.bytes() <= COMBINED_BYTES_MAX;
    }
  }

  public TopicJournal(Config config, String pluginId) {
    this.journal = JournalConnections.of(system).forPlugin(pluginId);
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    List<Optional<Exception>> noRejections = new ArrayList<>(1);
    Deque<Append> appends = new ArrayDeque<>(1);
    for (AtomicWrite write : writes) {
      Append next =
          new Append(write.persistenceId(), write.lowestSequenceNr() - 1, new ArrayList<>());
      CollectionConverters.asJava(write.payload())
          .forEach(event -> next.entries().add(journal.format().ofEvent(event)));
      if (!appends.isEmpty() && appends.getLast().canTake(next)) {
        appends.getLast().entries().addAll(next.entries());
      } else {
        appends.add(next);
      }
      noRejections.add(Optional.empty());
    }
    return appends.isEmpty()
        ? Futures.successful(noRejections)
        : calls.run(
            appends.getFirst().persistenceId(),
            () -> store(appends).thenApply(stored -> noRejections));
  }

  /**
   * Never pipelined: after a conflict, the next append could fit onto the other writer's events.
   */
  private CompletionStage<?> store(Deque<Append> appends) {
    CompletionStage<?> stored = store(appends.remove());
    for (Append append : appends) {
      stored = stored.thenCompose(previous -> store(append));
    }
    return stored;
  }

  private CompletionStage<?> store(Append append) {
    return journal.append(append.persistenceId(), append.expected(), append.entries());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return calls.run(
        persistenceId,
        () -> journal.deleteEvents(persistenceId, toSequenceNr).thenAccept(deleted -> {}));
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    return calls.run(persistenceId, () -> journal.highestSequenceNr(persistenceId));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> callback) {
    return EntityCalls.toScala(
        journal
            .replay(persistenceId, Math.max(1, fromSequenceNr), toSequenceNr)
            .take(max)
            .runForeach(callback::accept, system)
            .thenAccept(done -> {}));
  }
}
