package dev.ritsem.simulation;

import akka.actor.setup.Setup;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import com.typesafe.config.Config;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.replication.journal.LocalJournal;
import dev.ritsem.broker.replication.journal.LostEvents;
import dev.ritsem.simulation.invariant.Invariant;
import java.util.Optional;
import java.util.function.Consumer;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/** The replica journal, with its answers shown to the invariants. Akka creates it by reflection. */
public final class ObservedJournal extends LocalJournal {
  private final BrokerProcess process;
  private final BrokerId broker;

  /** Tells the journal of an actor system to which process it belongs. */
  static final class Owner extends Setup {
    private final BrokerProcess process;

    Owner(BrokerProcess process) {
      this.process = process;
    }
  }

  public ObservedJournal(Config config) {
    super(config);
    this.process = context().system().settings().setup().get(Owner.class).orElseThrow().process;
    this.broker = process.machine().id();
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    return whenAnswered(
        super.doAsyncWriteMessages(writes), rejections -> writes.forEach(this::acknowledged));
  }

  private void acknowledged(AtomicWrite write) {
    String id = write.persistenceId();
    report(id, invariant -> invariant.journalWritten(broker, id, write.highestSequenceNr()));
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String id, long fromSequenceNr) {
    return whenAnswered(
        super.doAsyncReadHighestSequenceNr(id, fromSequenceNr),
        highest -> report(id, invariant -> invariant.journalEndsAt(broker, id, highest)));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long countMax, Consumer<PersistentRepr> replayed) {
    long[] next = {from};
    Consumer<PersistentRepr> observed =
        event -> {
          long expected = next[0];
          next[0] = event.sequenceNr() + 1;
          if (!(event.payload() instanceof LostEvents)) {
            report(
                id,
                invariant -> invariant.journalReplayed(broker, id, expected, event.sequenceNr()));
          }
        };
    return super.doAsyncReplayMessages(id, from, to, countMax, observed.andThen(replayed));
  }

  private static <T> Future<T> whenAnswered(Future<T> answer, Consumer<T> listener) {
    return answer.map(
        value -> {
          listener.accept(value);
          return value;
        },
        ExecutionContext.fromExecutor(Runnable::run));
  }

  /** A persistence id begins with the topic's id. The journal drops those of deleted topics. */
  private void report(String id, Consumer<Invariant> event) {
    ClusterObserver observer = process.cluster().observer();
    if (observer.partitions().stream().anyMatch(one -> id.startsWith(one.id().topicId() + ":"))) {
      process.checkAfterAction(() -> observer.report(event));
    }
  }
}
