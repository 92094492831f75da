package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.quorum.ElectionRound.Outcome;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.IncompleteVoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.LogTailRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.LogTailResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.PreVoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.PreVoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Rejection;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.RepairRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Resignation;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.ToWriter;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Confirmed;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Reader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The core of a node's writer: it wins an election, completes the log and then appends to it.
 *
 * <ol>
 *   <li>A read ({@link #confirm}) starts an election. A writer that was replaced before starts with
 *       a pre-vote and waits while its successor is active.
 *   <li>It requests votes for a new epoch. The votes of a majority show which log is the newest.
 *   <li>It reads that log from the commit index on.
 *   <li>It writes ({@link WriterEpoch}) until a voter reports a higher epoch, or a read finds no
 *       majority in time. Pending commands then fail with an unknown outcome.
 * </ol>
 *
 * <p>An append never starts an election. Its sender must have recovered in the same epoch, so that
 * it does not append to a state that another writer has changed.
 *
 * <p>Not thread-safe. Times are in milliseconds of a monotonic clock.
 */
final class WriterCore {
  /** The time limit for committing a command. */
  static final long COMMAND_LIMIT_MS = 10_000;

  /** The time limit of a read. */
  static final long CONFIRM_LIMIT_MS = 25_000;

  private static final int BACKOFF_MIN_MS = 20;
  private static final int BACKOFF_MAX_MS = 200;

  /** The time limit for reading the newest log; then a new election starts. */
  private static final long READING_LIMIT_MS = 1_500;

  private static final int WAITING_MAX = 1_000;

  private final WriterId self;

  /** The named voters, ordered by id. The log says which of them count. */
  private List<BrokerId> voters;

  private final QuorumMessageSink out;
  private final RandomGenerator random;
  private final QuorumLimits limits;

  /** Pending reads that wait for an election. */
  private final Deque<Reader> readers = new ArrayDeque<>();

  private Phase phase = new Idle();

  /** The highest known epoch. */
  private int highestEpoch;

  /** Whether another writer has replaced this one, or may have. */
  private boolean replaced;

  /** The state of the writer. */
  private sealed interface Phase {}

  /** Waits for a read. */
  private record Idle() implements Phase {}

  /** Waits before the next election. */
  private record BackingOff(long untilMs) implements Phase {}

  /** Collects pre-votes. */
  private static final class PreVoting implements Phase {
    private final Set<BrokerId> granted = new HashSet<>();
    private long sentMs;
  }

  /** Collects votes. */
  private static final class Voting implements Phase {
    private final int epoch;
    private final ElectionRound round;
    private long sentMs;

    private Voting(int epoch, List<BrokerId> voters) {
      this.epoch = epoch;
      this.round = new ElectionRound(voters);
    }
  }

  /** Reads the end of the newest log from a voter. */
  private static final class Reading implements Phase {
    private final int epoch;
    private final Outcome outcome;
    private long progressMs;
    private @Nullable WriterLog log;
    private long sentMs;

    private Reading(int epoch, Outcome outcome, long nowMs) {
      this.epoch = epoch;
      this.outcome = outcome;
      this.progressMs = nowMs;
    }

    private long next() {
      return log == null ? outcome.committed() + 1 : log.lastIndex() + 1;
    }
  }

  /** Writes. */
  private record Writing(WriterEpoch writerEpoch) implements Phase {}

  /**
   * @param voters the named ones, ordered by id
   */
  WriterCore(
      WriterId self,
      List<BrokerId> voters,
      QuorumMessageSink out,
      RandomGenerator random,
      QuorumLimits limits) {
    this.self = self;
    this.voters = List.copyOf(voters);
    this.out = out;
    this.random = random;
    this.limits = limits;
  }

  WriterId id() {
    return self;
  }

  /** Other voters are named. */
  void votersAre(List<BrokerId> named) {
    voters = List.copyOf(named);
    if (phase instanceof Writing writing) {
      writing.writerEpoch().votersAre(voters);
    }
  }

  List<BrokerId> voters() {
    return voters;
  }

  /** The current epoch of this writer; null while it does not write. */
  @Nullable WriterEpoch writerEpoch() {
    return phase instanceof Writing writing ? writing.writerEpoch() : null;
  }

  int highestEpoch() {
    return highestEpoch;
  }

  /** Whether {@link #tick} has nothing to do. */
  boolean isIdle() {
    return phase instanceof Idle;
  }

  /** Whether {@link #tick} only has to send heartbeats. */
  boolean isQuiet() {
    return phase instanceof Writing writing && readers.isEmpty() && writing.writerEpoch().isQuiet();
  }

  /**
   * Confirms a read: completes when this is the newest writer and all earlier appends, of any
   * writer, are committed.
   */
  CompletableFuture<Confirmed> confirm(long nowMs) {
    CompletableFuture<Confirmed> done = new CompletableFuture<>();
    long untilMs = nowMs + CONFIRM_LIMIT_MS;
    if (readers.size() >= WAITING_MAX) {
      done.completeExceptionally(new NotWriterException("too many pending reads of the quorum"));
    } else if (phase instanceof Writing writing) {
      writing.writerEpoch().confirm(new Reader(untilMs, done), nowMs);
    } else {
      readers.addLast(new Reader(untilMs, done));
      if (phase instanceof Idle) {
        attempt(nowMs);
      }
    }
    return done;
  }

  /**
   * Appends a command.
   *
   * @param epoch in which its sender has recovered
   * @return the index of its last entry, when it is committed; fails if the outcome is unknown
   */
  CompletableFuture<Long> append(int epoch, ByteBuffer command, long nowMs) {
    if (phase instanceof Writing writing && writing.writerEpoch().epoch() == epoch) {
      return writing.writerEpoch().append(command, nowMs, nowMs + COMMAND_LIMIT_MS);
    }
    return CompletableFuture.failedFuture(
        new NotWriterException("this node is no longer the writer of epoch " + epoch));
  }

  /**
   * Changes the voter set; completes when that is committed. Fails with a WireException if it is
   * not possible, and with a {@link NotWriterException} if the outcome is unknown.
   */
  CompletableFuture<Long> change(VoterChange change, long nowMs) {
    if (phase instanceof Writing writing) {
      try {
        return writing.writerEpoch().change(change, nowMs, nowMs + COMMAND_LIMIT_MS);
      } catch (WireException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
    return CompletableFuture.failedFuture(
        new NotWriterException("this node is not the writer of the quorum"));
  }

  /**
   * Stops writing or the election, so that a replaced writer can return without waiting for a
   * timeout. The next controller on this node is a new one, which does not wait for a successor.
   */
  void resign() {
    replaced = false;
    String reason = "this node has resigned as writer";
    Phase before = phase;
    phase = new Idle();
    if (before instanceof Writing writing) {
      readers.addAll(writing.writerEpoch().end(reason));
    }
    failReaders(new NotWriterException(reason));
    if (!(before instanceof Idle)) {
      requested().forEach(voter -> out.send(voter, new Resignation(self)));
    }
  }

  void receive(ToWriter message, long nowMs) {
    switch (message) {
      case Rejection rejection -> onRejection(rejection, nowMs);
      case AppendResponse appended -> {
        if (phase instanceof Writing writing
            && isCurrent(appended.writer(), appended.epoch(), writing.writerEpoch().epoch())) {
          writing.writerEpoch().onAppendResponse(appended, nowMs);
        }
      }
      case VoteResponse vote -> onVoteResponse(vote, vote.end(), nowMs);
      case IncompleteVoteResponse incomplete ->
          onVoteResponse(incomplete.vote(), incomplete.flushed(), nowMs);
      case LogTailResponse tail -> onLogTailResponse(tail, nowMs);
      case PreVoteResponse response -> onPreVoteResponse(response, nowMs);
    }
  }

  void tick(long nowMs) {
    readers.removeIf(reader ->
        nowMs >= reader.untilMs()
            && reader.done().completeExceptionally(new NotWriterException(whyNotElected())));
    if (phase instanceof Writing writing) {
      writing.writerEpoch().tick(nowMs);
      if (writing.writerEpoch().isStalled()) {
        // What this epoch knows of the voters may be the obstacle. An election asks them again.
        stepDown(writing, "a majority of the voters did not confirm this writer", nowMs);
      }
    } else if (readers.isEmpty()) {
      phase = new Idle();
    } else if (phase instanceof BackingOff backingOff && nowMs >= backingOff.untilMs()) {
      attempt(nowMs);
    } else if (phase instanceof PreVoting preVoting && isDue(preVoting.sentMs, nowMs)) {
      requestPreVotes(preVoting, nowMs);
    } else if (phase instanceof Voting voting && isDue(voting.sentMs, nowMs)) {
      requestVotes(voting, nowMs);
    } else if (phase instanceof Reading reading && isDue(reading.sentMs, nowMs)) {
      if (nowMs - reading.progressMs >= READING_LIMIT_MS) {
        startElection(nowMs);
      } else {
        requestTail(reading, nowMs);
      }
    }
  }

  private String whyNotElected() {
    List<BrokerId> incomplete =
        phase instanceof Voting voting ? voting.round.incompleteVoters() : List.of();
    return incomplete.isEmpty()
        ? "too few voters responded in time"
        : "the voters %s have lost metadata, and no other voter has supplied it; start all voters"
            .formatted(incomplete);
  }

  private void stepDown(Writing writing, String reason, long nowMs) {
    replaced = true;
    // First, so that senders of failed commands cannot append again.
    backOff(nowMs);
    readers.addAll(writing.writerEpoch().end(reason));
  }

  private static boolean isDue(long sentMs, long nowMs) {
    return nowMs - sentMs >= WriterEpoch.RETRY_MS;
  }

  private void attempt(long nowMs) {
    if (replaced) {
      PreVoting preVoting = new PreVoting();
      phase = preVoting;
      requestPreVotes(preVoting, nowMs);
    } else {
      startElection(nowMs);
    }
  }

  private void requestPreVotes(PreVoting preVoting, long nowMs) {
    preVoting.sentMs = nowMs;
    // Earlier pre-votes are outdated.
    preVoting.granted.clear();
    requested().forEach(voter -> out.send(voter, new PreVoteRequest(self, highestEpoch + 1)));
  }

  private void onPreVoteResponse(PreVoteResponse response, long nowMs) {
    if (phase instanceof PreVoting preVoting
        && isCurrent(response.writer(), response.epoch(), highestEpoch + 1)) {
      preVoting.granted.add(response.voter().node());
      if (voters.stream().filter(preVoting.granted::contains).count()
          >= VoterSet.majorityOf(voters.size())) {
        startElection(nowMs);
      }
    }
  }

  /** A writer that is no voter uses the log of its own node, too. */
  private Collection<BrokerId> requested() {
    Set<BrokerId> requested = new LinkedHashSet<>(voters);
    requested.add(self.node());
    return requested;
  }

  private void startElection(long nowMs) {
    highestEpoch++;
    Voting voting = new Voting(highestEpoch, voters);
    phase = voting;
    requestVotes(voting, nowMs);
  }

  private void requestVotes(Voting voting, long nowMs) {
    voting.sentMs = nowMs;
    // Also from those that have voted: a damaged log may have been repaired since.
    requested().forEach(voter -> out.send(voter, new VoteRequest(self, voting.epoch)));
  }

  private void onVoteResponse(VoteResponse vote, LogEnd flushed, long nowMs) {
    if (!(phase instanceof Voting voting)
        || !isCurrent(vote.writer(), vote.epoch(), voting.epoch)) {
      return;
    }
    voting.round.add(vote, flushed);
    Outcome outcome;
    try {
      outcome = voting.round.outcome();
    } catch (DifferentVotersException e) {
      phase = new Idle();
      failReaders(e);
      return;
    }
    if (outcome != null) {
      Reading reading = new Reading(voting.epoch, outcome, nowMs);
      phase = reading;
      requestTail(reading, nowMs);
    } else if (vote.end().isBefore(flushed)) {
      requestRepair(vote);
    }
  }

  /** Without a writer the damaged voters complete each other's logs. */
  private void requestRepair(VoteResponse vote) {
    BrokerId damaged = vote.voter().node();
    requested().stream()
        .filter(voter -> !voter.equals(damaged))
        .forEach(
            voter -> out.send(voter, new RepairRequest(damaged, vote.end(), vote.committed())));
  }

  private void requestTail(Reading reading, long nowMs) {
    VoteResponse newest = reading.outcome.newest();
    long committed = reading.outcome.committed();
    if (newest.lastIndex() < committed) {
      throw new IllegalStateException(
          "entry %s is committed, but the newest log of a majority lacks it: %s"
              .formatted(committed, newest));
    }
    if (newest.lastIndex() == committed) {
      write(reading, new WriterLog(limits, committed, newest.lastEpoch()), nowMs);
    } else {
      reading.sentMs = nowMs;
      out.send(newest.voter().node(), new LogTailRequest(self, reading.epoch, reading.next()));
    }
  }

  private void onLogTailResponse(LogTailResponse tail, long nowMs) {
    if (!(phase instanceof Reading reading)
        || !isCurrent(tail.writer(), tail.epoch(), reading.epoch)
        || !tail.voter().equals(reading.outcome.newest().voter())
        || tail.from() != reading.next()) {
      return;
    }
    WriterLog log =
        reading.log == null
            ? new WriterLog(limits, tail.from() - 1, tail.previousEpoch())
            : reading.log;
    reading.log = log;
    // A repair may have extended the log since the vote, which was decided for this end.
    long lastIndex = reading.outcome.newest().lastIndex();
    tail.entries().stream().filter(entry -> entry.index() <= lastIndex).forEach(log::add);
    if (!tail.entries().isEmpty()) {
      reading.progressMs = nowMs;
    }
    if (log.lastIndex() >= lastIndex) {
      write(reading, log, nowMs);
    } else {
      requestTail(reading, nowMs);
    }
  }

  private void write(Reading reading, WriterLog log, long nowMs) {
    replaced = false;
    WriterEpoch writerEpoch =
        new WriterEpoch(self, voters, reading.epoch, out, reading.outcome, log, nowMs);
    phase = new Writing(writerEpoch);
    while (!readers.isEmpty()) {
      writerEpoch.confirm(readers.removeFirst(), nowMs);
    }
    writerEpoch.tick(nowMs);
  }

  private void onRejection(Rejection rejection, long nowMs) {
    if (!rejection.writer().equals(self)) {
      return;
    }
    highestEpoch = Math.max(highestEpoch, rejection.currentEpoch());
    if (phase instanceof Writing writing
        && rejection.currentEpoch() > writing.writerEpoch().epoch()) {
      stepDown(
          writing,
          "another node has become the writer in epoch " + rejection.currentEpoch(),
          nowMs);
    } else if (phase instanceof Voting voting && rejection.currentEpoch() >= voting.epoch) {
      retry(voting, rejection, nowMs);
    } else if (phase instanceof Reading reading && rejection.currentEpoch() > reading.epoch) {
      backOff(nowMs);
    }
  }

  /**
   * After a restart the first rejection only reports the current epoch; later ones mean a competing
   * candidate.
   */
  private void retry(Voting voting, Rejection rejection, long nowMs) {
    boolean epochUnknown = rejection.rejectedEpoch() == voting.epoch && voting.epoch == 1;
    if (epochUnknown) {
      startElection(nowMs);
    } else {
      backOff(nowMs);
    }
  }

  private void backOff(long nowMs) {
    phase = new BackingOff(nowMs + random.nextInt(BACKOFF_MIN_MS, BACKOFF_MAX_MS));
  }

  private void failReaders(RuntimeException reason) {
    List<Reader> failed = List.copyOf(readers);
    readers.clear();
    failed.forEach(reader -> reader.done().completeExceptionally(reason));
  }

  private boolean isCurrent(WriterId writer, int epoch, int current) {
    return writer.equals(self) && epoch == current;
  }
}
