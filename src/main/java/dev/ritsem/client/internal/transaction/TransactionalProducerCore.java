package dev.ritsem.client.internal.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.CoordinatorLookup;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.producer.ProducerCore;
import dev.ritsem.client.internal.producer.ProducerLimits;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * The core of a transactional producer: it commits records and consumed offsets together. The first
 * record that {@link #producer} takes begins a transaction, {@link #commit} ends it, and the core
 * is ready again when the transaction is committed.
 *
 * <p>Errors are retried for {@code max.block.ms}. Any other failure aborts the transaction and ends
 * the core; its successor fences it and starts at the committed offsets. Besides produce requests,
 * one request is in flight at a time.
 */
public final class TransactionalProducerCore implements ClientCore {
  /** The pause while the markers of the previous transaction are being written. */
  private static final long CONCURRENT_TRANSACTIONS_PAUSE_MS = 20;

  /** The state of the core. */
  private enum State {
    /** There is no producer id yet; records are taken, and wait. */
    INITIALIZING,
    /** A transaction is open, or begins with the next record. */
    READY,
    /** The transaction is being committed; no records are taken. */
    COMMITTING,
    /** The transaction is being aborted. */
    ABORTING,
    /** Nothing more is sent. */
    ENDED
  }

  private final TransactionLimits limits;
  private final TransactionScope scope;
  private final ProducerCore producer;
  private final TransactionRequests requests;
  private final Backoff backoff;
  private final CoordinatorLookup lookup;
  private final GroupCoordinators groups;
  private final OffsetsInTransaction offsets = new OffsetsInTransaction();

  private State state = State.INITIALIZING;
  private boolean versionsKnown;
  private ProducerIdAndEpoch previous = ProducerIdAndEpoch.NONE;

  /** The time limit of the current state; {@link Long#MAX_VALUE} for READY. */
  private long changeBeforeMs;

  /** Whether one of the transaction's requests is in flight. */
  private boolean requested;

  /** Whether EndTxn was sent with a commit; an abort is impossible then. */
  private boolean commitSent;

  /** Whether the core ends after the commit that was sent. */
  private boolean endsAfterCommit;

  /** Whether the core has ended with a transaction that it did not see committed. */
  private boolean endedInTransaction;

  private long retryAtMs = Long.MIN_VALUE;
  private long polledMs = Long.MIN_VALUE;
  private int failures;
  private long commits;
  private @Nullable RuntimeException failure;

  public TransactionalProducerCore(
      List<BrokerAddress> bootstrap,
      ProducerLimits producerLimits,
      TransactionLimits limits,
      @Nullable Partitioner partitioner,
      RandomGenerator random,
      long nowMs) {
    this.limits = limits;
    this.scope = new TransactionScope(limits.transactionalId());
    this.producer = new ProducerCore(bootstrap, producerLimits, partitioner, scope, random, nowMs);
    this.requests = new TransactionRequests(limits, scope);
    this.backoff = new Backoff(limits.retryBackoffMs(), limits.retryBackoffMaxMs(), random);
    this.lookup =
        new CoordinatorLookup(
            CoordinatorType.TRANSACTION,
            limits.transactionalId(),
            producer.metadata(),
            backoff,
            new TransactionCall.FindCoordinator());
    this.groups = new GroupCoordinators(producer.metadata(), backoff);
    this.changeBeforeMs = Clock.later(nowMs, limits.maxBlockMs());
  }

  /**
   * Continues after a core that aborted its transaction; call it before the first poll. If another
   * producer has taken over the transactional id, this core is fenced instead of fencing it
   * (KIP-360).
   */
  public void continueFrom(TransactionalProducerCore aborted) {
    previous = aborted.scope.producer();
  }

  /** The producer of the records; use it only while {@link #takesRecords}. */
  public ProducerCore producer() {
    return producer;
  }

  /** Whether records can join the transaction. */
  public boolean takesRecords() {
    return state == State.INITIALIZING || state == State.READY;
  }

  /** Whether the producer has its id and no transaction is being committed. */
  public boolean isReady() {
    return state == State.READY;
  }

  /** Whether nothing more is sent. */
  public boolean isEnded() {
    return state == State.ENDED;
  }

  /** The reason of the abort; null if nothing failed. */
  public @Nullable RuntimeException failure() {
    return failure;
  }

  /** Commits the records and these offsets; only while {@link #isReady}. */
  public void commit(List<TransactionOffsets> given, long nowMs) {
    if (state != State.READY) {
      throw new IllegalStateException("cannot commit in state " + state);
    }
    given.forEach(offsets::add);
    producer.flush(true);
    commitSent = false;
    enter(State.COMMITTING, nowMs);
  }

  /** A member whose epoch the group rejected as too old; null if there is none. */
  public @Nullable GroupMemberIdentity staleMember() {
    OffsetsInTransaction.OfGroup next = offsets.next();
    return state == State.COMMITTING && next != null && next.isStale() ? next.member() : null;
  }

  /** Retries the member's offsets with its new epoch. */
  public void renew(GroupMemberIdentity member) {
    offsets.renew(member);
  }

  /**
   * Aborts the transaction and ends the core. A commit that was sent is waited for.
   *
   * @param cause the reason, or null for an end without failure
   */
  public void abort(@Nullable RuntimeException cause, long nowMs) {
    failure = failure == null ? cause : failure;
    if (state == State.INITIALIZING) {
      end();
    } else if (state == State.COMMITTING && commitSent) {
      endsAfterCommit = true;
    } else if (state == State.READY || state == State.COMMITTING) {
      producer.abandon();
      offsets.clear();
      enter(State.ABORTING, nowMs);
    }
  }

  private void enter(State next, long nowMs) {
    state = next;
    failures = 0;
    retryAtMs = Long.MIN_VALUE;
    changeBeforeMs = next == State.READY ? Long.MAX_VALUE : Clock.later(nowMs, limits.maxBlockMs());
  }

  private void end() {
    endedInTransaction |= scope.isKnown() || !producer.isIdle();
    state = State.ENDED;
    producer.abandon();
  }

  private void fatal(RuntimeException cause) {
    failure = cause;
    end();
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    if (state == State.ENDED) {
      return;
    }
    polledMs = nowMs;
    producer.poll(nowMs, out);
    noticeFailure(nowMs);
    noticeDelay(nowMs);
    lookup.poll(nowMs, out);
    groups.poll(nowMs, out);
    BrokerAddress coordinator = lookup.coordinator();
    if (coordinator != null && !requested && nowMs >= retryAtMs) {
      askNext(coordinator, nowMs, out);
    }
  }

  private void noticeFailure(long nowMs) {
    RuntimeException cause = producer.failure();
    if (cause == null || state == State.ABORTING) {
      return;
    }
    if (TransactionVerdict.isAbortable(cause)) {
      abort(cause, nowMs);
    } else {
      fatal(cause);
    }
  }

  private void noticeDelay(long nowMs) {
    if (state == State.ENDED || nowMs < changeBeforeMs) {
      return;
    }
    String what =
        "Timeout expired after %s ms while transactional id %s was %s"
            .formatted(limits.maxBlockMs(), limits.transactionalId(), state);
    switch (state) {
      case INITIALIZING -> fatal(new TimeoutException(what));
      case COMMITTING -> {
        if (commitSent) {
          fatal(
              new TimeoutException(what + "; the transaction may or may not have been committed"));
        } else {
          abort(new TimeoutException(what), nowMs);
        }
      }
      // The coordinator aborts an open transaction after its timeout.
      case ABORTING -> end();
      default -> {}
    }
  }

  /** Sends the one request that is due, if any is. */
  private void askNext(BrokerAddress coordinator, long nowMs, Consumer<OutgoingRequest> out) {
    switch (state) {
      case INITIALIZING ->
          ask(
              versionsKnown ? requests.init(coordinator, previous) : requests.versions(coordinator),
              out);
      case READY -> registerPartitions(coordinator, out);
      case COMMITTING -> {
        if (!registerPartitions(coordinator, out) && !commitOffsets(coordinator, nowMs, out)) {
          finish(coordinator, nowMs, out);
        }
      }
      case ABORTING -> {
        if (!producer.hasInFlight() && scope.isKnown()) {
          ask(requests.end(coordinator, false), out);
        } else if (!producer.hasInFlight()) {
          end();
        }
      }
      case ENDED -> {}
    }
  }

  /** Whether something is to be registered before it can be written. */
  private boolean registerPartitions(BrokerAddress coordinator, Consumer<OutgoingRequest> out) {
    Set<TopicPartition> partitions = scope.unregistered();
    if (partitions.isEmpty()) {
      return false;
    }
    scope.registering();
    ask(requests.addPartitions(coordinator, partitions), out);
    return true;
  }

  /** Whether offsets are still to be committed. */
  private boolean commitOffsets(
      BrokerAddress coordinator, long nowMs, Consumer<OutgoingRequest> out) {
    OffsetsInTransaction.OfGroup group = offsets.next();
    if (group == null) {
      return false;
    }
    if (group.isStale()) {
      return true;
    }
    if (scope.protocol() == TransactionProtocol.V1 && !group.isRegistered()) {
      scope.registering();
      ask(requests.addOffsets(coordinator, group), out);
      return true;
    }
    BrokerAddress groupCoordinator = groups.find(group.groupId(), nowMs, out);
    if (groupCoordinator != null) {
      scope.registering();
      ask(requests.commitOffsets(groupCoordinator, group), out);
    }
    return true;
  }

  private void finish(BrokerAddress coordinator, long nowMs, Consumer<OutgoingRequest> out) {
    if (!producer.isIdle()) {
      return;
    }
    if (scope.isKnown()) {
      commitSent = true;
      ask(requests.end(coordinator, true), out);
    } else {
      committed(scope.producer(), nowMs);
    }
  }

  private void ask(OutgoingRequest request, Consumer<OutgoingRequest> out) {
    requested = true;
    out.accept(request);
  }

  private void committed(ProducerIdAndEpoch next, long nowMs) {
    commits++;
    scope.next(next);
    producer.flush(false);
    enter(State.READY, nowMs);
    if (endsAfterCommit) {
      end();
    }
  }

  @Override
  public void report(MetricSample sample) {
    producer.report(sample);
    sample.add(StreamMetric.TRANSACTIONS_COMMITTED, commits);
    sample.add(StreamMetric.TRANSACTIONS_FAILED, endedInTransaction ? 1 : 0);
  }

  @Override
  public long wakeAtMs() {
    if (state == State.ENDED) {
      return Long.MAX_VALUE;
    }
    long wake =
        LongStream.of(producer.wakeAtMs(), lookup.wakeAtMs(), groups.wakeAtMs(), changeBeforeMs)
            .min()
            .getAsLong();
    // What could have gone out by now waits for something else, not for time.
    return !requested && retryAtMs > polledMs ? Math.min(wake, retryAtMs) : wake;
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    if (!(request.context() instanceof TransactionCall call)) {
      producer.onResponse(request, response, nowMs);
      return;
    }
    producer.metadata().onBrokerResponded(nowMs);
    if (call instanceof TransactionCall.FindCoordinator) {
      onFound(lookup, response, call.what(), nowMs);
    } else if (call instanceof TransactionCall.FindGroupCoordinator requested) {
      onFound(groups.of(requested.groupId()), response, call.what(), nowMs);
    } else {
      requested = false;
      if (state != State.ENDED) {
        onTransactionResponse(request, call, response, nowMs);
      }
    }
  }

  private void onFound(CoordinatorLookup found, ApiMessage response, String what, long nowMs) {
    ErrorCode error = found.onResponse((FindCoordinatorResponseData) response, nowMs);
    if (error != ErrorCode.NONE) {
      decide(TransactionVerdict.of(error), error, what, nowMs);
    }
  }

  private void onTransactionResponse(
      OutgoingRequest request, TransactionCall call, ApiMessage response, long nowMs) {
    ErrorCode error = TransactionResponses.error(response);
    if (call instanceof TransactionCall.CommitOffsets committed) {
      onOffsets(committed.offsets(), request.broker(), error, nowMs);
    } else if (call instanceof TransactionCall.End ended) {
      onEnded(ended, request.broker(), (EndTxnResponseData) response, nowMs);
    } else if (settled(error, request.broker(), call.what(), nowMs)) {
      onSuccess(call, response, nowMs);
    }
  }

  private void onSuccess(TransactionCall call, ApiMessage response, long nowMs) {
    if (response instanceof ApiVersionsResponseData versions) {
      scope.protocol(TransactionProtocol.of(versions));
      versionsKnown = true;
    } else if (response instanceof InitProducerIdResponseData given) {
      scope.producer(new ProducerIdAndEpoch(given.producerId(), given.producerEpoch()));
      enter(State.READY, nowMs);
    } else if (call instanceof TransactionCall.AddPartitions added) {
      scope.registered(added.partitions());
    } else if (call instanceof TransactionCall.AddOffsets added) {
      added.offsets().registered();
    }
  }

  private void onOffsets(
      OffsetsInTransaction.OfGroup group, BrokerAddress broker, ErrorCode error, long nowMs) {
    TransactionVerdict verdict = TransactionVerdict.of(error);
    if (verdict == TransactionVerdict.STALE_MEMBER) {
      group.becameStale();
      pause(error, nowMs);
    } else if (verdict == TransactionVerdict.ELSEWHERE) {
      groups.of(group.groupId()).wrong(broker, nowMs);
    } else if (settled(error, broker, "committing offsets of group " + group.groupId(), nowMs)) {
      offsets.committed(group);
    }
  }

  private void onEnded(
      TransactionCall.End ended, BrokerAddress broker, EndTxnResponseData response, long nowMs) {
    ErrorCode error = ErrorCode.of(response.errorCode());
    ProducerIdAndEpoch next =
        error == ErrorCode.NONE && response.producerId() >= 0
            ? new ProducerIdAndEpoch(response.producerId(), response.producerEpoch())
            : scope.producer();
    if (ended.committed()) {
      if (settled(error, broker, "committing", nowMs)) {
        committed(next, nowMs);
      } else if (TransactionVerdict.of(error) == TransactionVerdict.ABORTABLE) {
        commitSent = false;
        abort(null, nowMs);
      }
      return;
    }
    TransactionVerdict verdict = TransactionVerdict.of(error);
    if (verdict == TransactionVerdict.LATER || verdict == TransactionVerdict.ELSEWHERE) {
      settled(error, broker, "aborting", nowMs);
    } else {
      if (error == ErrorCode.PRODUCER_FENCED) {
        // All earlier failures have this cause.
        failure = TransactionVerdict.exception(error, limits.transactionalId(), "aborting");
      }
      scope.next(next);
      end();
    }
  }

  /** Whether the response is a success; if it is not, what follows from it is done. */
  private boolean settled(ErrorCode error, BrokerAddress broker, String what, long nowMs) {
    TransactionVerdict verdict = TransactionVerdict.of(error);
    if (verdict == TransactionVerdict.DONE) {
      failures = 0;
      return true;
    }
    if (verdict == TransactionVerdict.ELSEWHERE) {
      lookup.wrong(broker, nowMs);
    } else {
      decide(verdict, error, what, nowMs);
    }
    return false;
  }

  private void decide(TransactionVerdict verdict, ErrorCode error, String what, long nowMs) {
    switch (verdict) {
      case FATAL -> fatal(TransactionVerdict.exception(error, limits.transactionalId(), what));
      case ABORTABLE, STALE_MEMBER -> {
        RuntimeException cause =
            TransactionVerdict.exception(error, limits.transactionalId(), what);
        if (state == State.INITIALIZING) {
          fatal(cause);
        } else {
          abort(cause, nowMs);
        }
      }
      default -> pause(error, nowMs);
    }
  }

  private void pause(ErrorCode error, long nowMs) {
    failures++;
    retryAtMs =
        nowMs
            + (error == ErrorCode.CONCURRENT_TRANSACTIONS
                ? CONCURRENT_TRANSACTIONS_PAUSE_MS
                : backoff.pauseMs(failures));
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable cause, long nowMs) {
    if (!(request.context() instanceof TransactionCall call)) {
      producer.onFailure(request, cause, nowMs);
      return;
    }
    if (!(cause instanceof RetriableException)) {
      fatal(cause instanceof RuntimeException runtime ? runtime : new ApiException(cause));
      return;
    }
    producer.metadata().onUnreachable(request.broker(), cause);
    if (call instanceof TransactionCall.FindCoordinator) {
      lookup.onFailure(nowMs);
      return;
    }
    if (call instanceof TransactionCall.FindGroupCoordinator group) {
      groups.of(group.groupId()).onFailure(nowMs);
      return;
    }
    requested = false;
    pause(ErrorCode.NONE, nowMs);
    if (call instanceof TransactionCall.CommitOffsets committed) {
      groups.of(committed.offsets().groupId()).wrong(request.broker(), nowMs);
    } else {
      lookup.wrong(request.broker(), nowMs);
    }
  }
}
