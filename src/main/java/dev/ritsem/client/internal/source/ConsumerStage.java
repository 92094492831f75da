package dev.ritsem.client.internal.source;

import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.client.Control;
import dev.ritsem.client.internal.commit.DeliveredOffset;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.PartitionEnd;
import dev.ritsem.client.internal.group.OffsetCommitListener;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.wire.record.LogRecord;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The stage of a source that emits the records of all its partitions.
 *
 * @param <E> type of the elements
 */
public final class ConsumerStage<K, V, E>
    extends AbstractGraphStageWithMaterializedValue<SourceShape<E>, Control> {
  private final Outlet<E> out = Outlet.create("records");
  private final SourceShape<E> shape = SourceShape.of(out);
  private final ConsumerConfig<K, V> config;
  private final SourceCores cores;
  private final ElementMapper<K, V, E> mapper;

  public ConsumerStage(
      ConsumerConfig<K, V> config, SourceCores cores, ElementMapper<K, V, E> mapper) {
    this.config = config;
    this.cores = cores;
    this.mapper = mapper;
  }

  @Override
  public SourceShape<E> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, Control> createLogicAndMaterializedValuePair(Attributes attributes) {
    Logic logic = new Logic();
    return new Pair<>(logic, logic.control());
  }

  private final class Logic extends ConsumingLogic<K, V> {
    private final RecordDeserializer<K, V> reader = new RecordDeserializer<>(config);

    /** Whether a record waits for its commit before it is emitted. */
    private boolean holding;

    private boolean wasPulled;

    Logic() {
      super(shape, config.client(), cores);
    }

    @Override
    public void onPull() {
      emit();
      if (!wasPulled) {
        wasPulled = true;
        pump().requestPoll(); // the core may have dropped records before the first pull
      }
      if (isAvailable(out)) {
        completeIfDone();
      }
    }

    @Override
    void emit() {
      try {
        pushNext();
      } catch (RuntimeException e) {
        fail(e);
      }
    }

    /** Pushes the next element, if there is one. */
    private void pushNext() {
      boolean credited = false;
      while (isAvailable(out) && !holding) {
        if (pushEnd()) {
          break;
        }
        FetchedRecords ready = fetch().ready();
        if (ready == null || schemaWait.isPending()) {
          break;
        }
        LogRecord record = next(ready);
        if (record != null) {
          handOut(ready, record);
        } else {
          fetch().onConsumed(ready);
          credited = true;
        }
      }
      if (credited) {
        pump().poll();
      }
    }

    private boolean pushEnd() {
      if (mapper instanceof ElementMapper.WithEnds<K, V, E> with) {
        PartitionEnd end = fetch().takeEnd();
        if (end != null) {
          push(out, with.progress().end(end));
          return true;
        }
      }
      return false;
    }

    private void handOut(FetchedRecords from, LogRecord record) {
      ConsumerRecord<K, V> read;
      try {
        read = reader.read(from.origin(), record);
      } catch (SchemaPendingException pending) {
        from.putBack(record);
        schemaWait.begin(pending);
        return;
      }
      switch (mapper) {
        case ElementMapper.Plain<K, V, E> plain -> send(plain.element().of(read));
        case ElementMapper.WithEnds<K, V, E> with ->
            send(with.progress().record(read, fetch().lag(from.partition())));
        case ElementMapper.WithOffset<K, V, E> with ->
            send(with.element().of(read, handOver(from.partition(), record)));
        case ElementMapper.AfterCommit<K, V, E> after -> {
          DeliveredOffset offset = handOver(from.partition(), record);
          E element = after.element().of(read, offset);
          holding = true;
          group()
              .done(
                  List.of(offset.delivered()),
                  false,
                  outcome -> onCommittedBefore(element, outcome));
          pump().requestPoll();
        }
      }
    }

    private void send(E element) {
      delivered++;
      push(out, element);
    }

    /** Emits a record after its commit, unless the partition was revoked before. */
    private void onCommittedBefore(E element, OffsetCommitListener.Outcome outcome) {
      holding = false;
      if (outcome == OffsetCommitListener.Outcome.COMMITTED && isAvailable(out)) {
        send(element);
      }
    }
  }
}
