package dev.ritsem.client.internal.source;

import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException;
import akka.stream.javadsl.Source;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.client.AssignedSource;
import dev.ritsem.client.AssignmentHandler;
import dev.ritsem.client.Control;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.PartitionAssignment;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.group.AssignedPartition;
import dev.ritsem.client.internal.source.PartitionSource.Batch;
import dev.ritsem.client.internal.source.PartitionSource.Cut;
import dev.ritsem.client.internal.source.PartitionSource.Ended;
import dev.ritsem.client.internal.source.PartitionSource.Fail;
import dev.ritsem.client.internal.source.PartitionSource.Finish;
import dev.ritsem.client.internal.source.PartitionSource.Handed;
import dev.ritsem.client.internal.source.PartitionSource.Hold;
import dev.ritsem.client.internal.source.PartitionSource.Report;
import dev.ritsem.client.internal.source.PartitionSource.Requested;
import dev.ritsem.client.internal.source.PartitionSource.Started;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.wire.record.LogRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The stage of a source that emits a source for each assignment of a partition.
 *
 * <p>Records stay in the core, within its credit, until the source of their partition requests a
 * batch. When a partition is revoked, records that its source has not emitted count as not
 * delivered, so that only records in process are waited for.
 *
 * @param <A> type of the attachments
 * @param <E> type of the elements of a partition
 */
public final class PartitionedStage<K, V, A, E>
    extends AbstractGraphStageWithMaterializedValue<SourceShape<AssignedSource<A, E>>, Control> {
  /** Most elements in a batch for the source of a partition. */
  private static final int BATCH_MAX = 100;

  private final Outlet<AssignedSource<A, E>> out = Outlet.create("partitions");
  private final SourceShape<AssignedSource<A, E>> shape = SourceShape.of(out);
  private final ConsumerConfig<K, V> config;
  private final SourceCores cores;
  private final ElementMapper<K, V, E> mapper;
  private final Optional<AssignmentHandler<A>> handler;

  public PartitionedStage(
      ConsumerConfig<K, V> config,
      SourceCores cores,
      ElementMapper<K, V, E> mapper,
      Optional<AssignmentHandler<A>> handler) {
    this.config = config;
    this.cores = cores;
    this.mapper = mapper;
    this.handler = handler;
  }

  @Override
  public SourceShape<AssignedSource<A, E>> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, Control> createLogicAndMaterializedValuePair(Attributes attributes) {
    Logic logic = new Logic();
    return new Pair<>(logic, logic.control());
  }

  private final class Logic extends ConsumingLogic<K, V> {
    private final RecordDeserializer<K, V> reader = new RecordDeserializer<>(config);
    private final AsyncCallback<Report<E>> reports = StageCallbacks.create(this, this::onReport);

    /** The sources of current assignments, and of ended ones until they report their end. */
    private final Map<PartitionAssignment, PartitionSource<E>> sources = new LinkedHashMap<>();

    private final Queue<PartitionSource<E>> pendingSources = new ArrayDeque<>();
    private final Set<TopicPartition> paused = new HashSet<>();
    private final @Nullable Supervision<A> supervision;

    Logic() {
      super(shape, config.client(), cores);
      supervision =
          handler
              .map(asked ->
                  new Supervision<A>(
                      asked, StageCallbacks.create(this, this::onAnswered), settings))
              .orElse(null);
    }

    private void onAnswered(Supervision.Answer<A> answer) {
      RuntimeException rejected =
          supervision == null ? null : supervision.onResponse(answer, group());
      if (rejected != null) {
        fail(rejected);
      } else {
        pump().requestPoll();
      }
    }

    @Override
    public void onPull() {
      pushNextSource();
      completeIfDone();
    }

    @Override
    void emit() {
      end();
      if (!supervise()) {
        return;
      }
      begin();
      boolean credited = false;
      for (PartitionSource<E> source : sources.values()) {
        if (source.isRequesting()) {
          credited |= feed(source);
        }
      }
      if (credited) {
        pump().poll();
      }
    }

    /** Calls the assignment handler; false if the stage has failed. */
    private boolean supervise() {
      try {
        if (supervision != null) {
          supervision.proceed(group(), nowMs(), sources::containsKey);
        }
        return true;
      } catch (RuntimeException e) {
        fail(e);
        return false;
      }
    }

    /** Ends the sources of assignments that have ended or have no more records. */
    private void end() {
      List<PartitionSource<E>> over = new ArrayList<>();
      for (PartitionSource<E> source : sources.values()) {
        if (!source.assignment.isReading() || source.assignment.isExhausted()) {
          over.add(source);
        }
      }
      over.forEach(
          source -> endAs(source, source.assignment.isReading() ? new Finish<>() : new Cut<>()));
    }

    private void endAs(PartitionSource<E> source, PartitionSource.Order<E> order) {
      if (source.isRunning()) {
        source.tell(order);
      } else if (order instanceof Cut) {
        // It never began: nothing was delivered.
        pendingSources.remove(source);
        sources.remove(source.assignment);
      }
    }

    /** Creates the sources of new assignments. */
    private void begin() {
      for (PartitionAssignment assignment : core().assignments()) {
        if (assignment.isReading() && !sources.containsKey(assignment)) {
          PartitionSource<E> source = new PartitionSource<>(assignment, reports);
          sources.put(assignment, source);
          pendingSources.add(source);
        }
      }
      pushNextSource();
    }

    private void pushNextSource() {
      if (isAvailable(out)) {
        PartitionSource<E> next = pendingSources.poll();
        if (next != null) {
          push(
              out,
              new AssignedSource<>(
                  next.assignment.partition(),
                  supervision == null
                      ? Optional.empty()
                      : supervision.attachment(next.assignment.partition()),
                  Source.fromGraph(new PartitionSourceStage<>(next))));
        }
      }
    }

    /**
     * Sends a batch to a source.
     *
     * @return whether credit was returned
     */
    private boolean feed(PartitionSource<E> source) {
      List<Handed<E>> batch = new ArrayList<>();
      TopicPartition partition = source.assignment.partition();
      FetchedRecords ready = source.assignment.isReading() ? fetch().ready(partition) : null;
      boolean credited = false;
      while (ready != null && batch.size() < BATCH_MAX) {
        Handed<E> next = take(ready);
        if (next != null) {
          batch.add(next);
          continue;
        }
        if (!batch.isEmpty() || failure() != null || schemaWait.isPending()) {
          // Its bytes are added to the credit when the elements made from them are taken. Nothing
          // may follow a record that could not be read.
          break;
        }
        fetch().onConsumed(ready);
        credited = true;
        ready = fetch().ready(partition);
      }
      if (!batch.isEmpty()) {
        delivered += batch.size();
        source.tell(new Batch<>(batch));
      }
      return credited;
    }

    private @Nullable Handed<E> take(FetchedRecords from) {
      try {
        LogRecord record = schemaWait.isPending() ? null : next(from);
        return record == null ? null : readOrPutBack(from, record);
      } catch (RuntimeException e) {
        // The stage fails, and with it the sources that it emitted, with the same cause.
        fail(e);
        return null;
      }
    }

    private @Nullable Handed<E> readOrPutBack(FetchedRecords from, LogRecord record) {
      try {
        return new Handed<>(record.offset(), element(from, record));
      } catch (SchemaPendingException pending) {
        from.putBack(record);
        schemaWait.begin(pending);
        return null;
      }
    }

    private E element(FetchedRecords from, LogRecord record) {
      ConsumerRecord<K, V> read = reader.read(from.origin(), record);
      if (mapper instanceof ElementMapper.WithOffset<K, V, E> with) {
        return with.element().of(read, handOver(from.partition(), record));
      } else if (mapper instanceof ElementMapper.Plain<K, V, E> plain) {
        return plain.element().of(read);
      }
      throw new IllegalStateException("not supported by partitioned sources: " + mapper);
    }

    private void onReport(Report<E> report) {
      PartitionSource<E> source = report.source();
      switch (report) {
        case Started<E> start -> onStarted(source, start.orders());
        case Requested<E> _ -> {
          source.request();
          if (source.isRequesting() && feed(source)) {
            pump().poll();
          } else if (source.isRequesting()) {
            pump().requestPoll(); // the core may have skipped the partition until now
          }
          if (source.assignment.isExhausted()) {
            endAs(source, new Finish<>());
            completeIfDone();
          }
        }
        case Ended<E> ended -> {
          onEnded(source, ended);
          proceed();
        }
      }
    }

    private void onStarted(
        PartitionSource<E> source, AsyncCallback<PartitionSource.Order<E>> orders) {
      source.started(orders);
      if (!sources.containsKey(source.assignment)) {
        source.tell(new Cut<>());
      } else if (paused.contains(source.assignment.partition())) {
        source.tell(new Hold<>(true));
      }
      proceed();
    }

    private void onEnded(PartitionSource<E> source, Ended<E> ended) {
      sources.remove(source.assignment);
      long unseen = source.unseen(ended);
      if (unseen >= 0 && source.assignment instanceof AssignedPartition assigned) {
        if (mapper instanceof ElementMapper.WithOffset) {
          assigned.takenBack(unseen);
        }
      }
      if (source.assignment.isExhausted()) {
        core().dismiss(source.assignment);
      }
      Throwable cause = ended.cause();
      if (cause == null || source.isDismissed() || !source.assignment.isReading()) {
        return;
      }
      if (cause instanceof SubscriptionWithCancelException.NonFailureCancellation) {
        core().dismiss(source.assignment);
      } else if (mapper instanceof ElementMapper.WithOffset) {
        core().restart(source.assignment, unseen, nowMs());
      } else {
        continueFrom(source, unseen);
      }
    }

    private void continueFrom(PartitionSource<E> source, long unseen) {
      TopicPartition partition = source.assignment.partition();
      Long position = unseen >= 0 ? Long.valueOf(unseen) : core().positions().get(partition);
      if (position != null) {
        core().seek(partition, new Position.Known(position));
      }
    }

    @Override
    void onPaused(Iterable<TopicPartition> partitions, boolean on) {
      for (TopicPartition partition : partitions) {
        if (on) {
          paused.add(partition);
        } else {
          paused.remove(partition);
        }
      }
      for (PartitionSource<E> source : sources.values()) {
        source.tell(new Hold<>(paused.contains(source.assignment.partition())));
      }
    }

    @Override
    boolean isHandedOut() {
      return pendingSources.isEmpty() || isClosed(out);
    }

    @Override
    public void postStop() {
      RuntimeException cause = failure();
      for (PartitionSource<E> source : sources.values()) {
        source.failure = cause;
        source.tell(cause == null ? new Cut<>() : new Fail<>(cause));
      }
      super.postStop();
    }
  }
}
