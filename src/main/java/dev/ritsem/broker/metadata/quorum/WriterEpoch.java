package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.quorum.ElectionRound.Outcome;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CatchUpRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * An epoch of a writer after its election, like a leader's term in Raft. It replicates the entries
 * that it found and its own, and advances the commit index.
 *
 * <p>An entry of this epoch, with all entries before it, is committed when a majority has stored
 * it. This does not hold for entries of earlier epochs, which a newer log may still replace. So
 * each epoch starts with an entry of its own: the voter set. The newest voter set in the log is
 * used, committed or not; the next change waits until it is committed.
 */
final class WriterEpoch {
  /** The retry interval of a request without response. */
  static final long RETRY_MS = 300;

  /**
   * The heartbeat interval. Heartbeats find voters that came back or missed a message; Akka Cluster
   * detects the failure of the writer's node.
   */
  static final long HEARTBEAT_MS = 2_500;

  /** The limit for uncommitted data. */
  private static final long WAITING_BYTES_MAX = 2L * JournalCommand.BYTES_MAX;

  private final WriterId self;
  private final int epoch;
  private final QuorumMessageSink out;

  /**
   * The nodes that get the entries: the members of the voter set, named voters that are not in it
   * yet, and this node, which reads them.
   */
  private final Map<BrokerId, VoterProgress> voters = new TreeMap<>();

  private List<BrokerId> named;
  private final WriterLog log;
  private final long foundIndex;
  private final Deque<WaitingCommand> commands = new ArrayDeque<>();
  private final List<WaitingRound> rounds = new ArrayList<>();

  private final StoredIndexes stored = new StoredIndexes();

  private VoterSet voterSet;
  private long voterSetIndex;

  /** The commit index; never decreases. */
  private long committed;

  /** The newest heartbeat round. */
  private long round;

  /** Whether a read has expired without a majority. */
  private boolean stalled;

  private record WaitingCommand(long index, long untilMs, CompletableFuture<Long> done) {}

  private record WaitingRound(long round, long index, Reader reader) {}

  /** A pending read and its deadline. */
  record Reader(long untilMs, CompletableFuture<Confirmed> done) {}

  /**
   * A confirmed read: the writer was still the newest after the read was requested.
   *
   * @param committed the commit index, which covers all appends before the read
   */
  record Confirmed(int epoch, long committed) {}

  /**
   * @param named the voters on which leases and memberships depend, ordered by id
   */
  WriterEpoch(
      WriterId self,
      List<BrokerId> named,
      int epoch,
      QuorumMessageSink out,
      Outcome outcome,
      WriterLog log,
      long nowMs) {
    this.self = self;
    this.epoch = epoch;
    this.out = out;
    this.log = log;
    this.foundIndex = log.lastIndex();
    this.committed = outcome.committed();
    this.voterSet = outcome.voterSet();
    this.named = named;
    stored.addAll(outcome.stored());
    updateRecipients();
    for (VoteResponse vote : outcome.votes()) {
      VoterProgress voter = voters.get(vote.voter().node());
      // Others may have been named since the election began.
      if (voter != null) {
        voter.recordResponse(vote.voter().incarnation(), log.firstIndex(), nowMs);
        voter.committed = vote.committed();
      }
    }
    appendVoterSet(voterSet);
  }

  /** Other voters are named. Those that are not in the voter set catch up. */
  void votersAre(List<BrokerId> next) {
    named = next;
    updateRecipients();
  }

  private void updateRecipients() {
    Set<BrokerId> recipients = new HashSet<>(voterSet.ids());
    recipients.addAll(named);
    recipients.add(self.node());
    voters.keySet().retainAll(recipients);
    recipients.forEach(
        id -> voters.computeIfAbsent(id, added -> new VoterProgress(added, log.firstIndex())));
  }

  int epoch() {
    return epoch;
  }

  long committed() {
    return committed;
  }

  long lastIndex() {
    return log.lastIndex();
  }

  /** Index of the last entry of earlier epochs. */
  long foundIndex() {
    return foundIndex;
  }

  VoterSet voterSet() {
    return voterSet;
  }

  Collection<VoterProgress> voters() {
    return voters.values();
  }

  /**
   * Appends a command; completes with the index of its last entry when it is committed.
   *
   * @param untilMs the deadline; the command may still be committed after it
   */
  CompletableFuture<Long> append(ByteBuffer command, long nowMs, long untilMs) {
    CompletableFuture<Long> done = new CompletableFuture<>();
    if (log.bytes() > WAITING_BYTES_MAX) {
      done.completeExceptionally(
          new NotWriterException("too many uncommitted commands: " + log.bytes() + " bytes"));
      return done;
    }
    commands.addLast(new WaitingCommand(log.appendCommand(epoch, command), untilMs, done));
    sendDue(nowMs);
    return done;
  }

  /**
   * Adds a voter to the set or removes one; completes when that is committed.
   *
   * @param untilMs the deadline; the change may still be committed after it
   * @throws WireException with an error of KIP-853 if the change is not possible now
   */
  CompletableFuture<Long> change(VoterChange change, long nowMs, long untilMs) {
    if (committed < voterSetIndex) {
      throw new WireException(
          ErrorCode.REQUEST_TIMED_OUT,
          "Request timed out waiting for voters to commit the latest voter change");
    }
    appendVoterSet(change.added() ? withAdded(change.voter()) : withRemoved(change, nowMs));
    CompletableFuture<Long> done = new CompletableFuture<>();
    commands.addLast(new WaitingCommand(voterSetIndex, untilMs, done));
    sendDue(nowMs);
    return done;
  }

  private VoterSet withAdded(BrokerId id) {
    if (voterSet.has(id)) {
      throw new WireException(
          ErrorCode.DUPLICATE_VOTER,
          "The voter id for %s is already part of the set of voters %s."
              .formatted(id, voterSet.ids()));
    }
    VoterProgress voter = voters.get(id);
    if (voter == null) {
      throw WireException.invalidRequest(
          "Node %s is not replicating the metadata yet; nodes %s are"
              .formatted(id, voters.keySet()));
    }
    UUID incarnation = voter.incarnation();
    if (incarnation == null) {
      throw new WireException(
          ErrorCode.REQUEST_TIMED_OUT,
          "New voter %s is not ready to receive requests".formatted(id));
    }
    if (voter.matched < committed) {
      throw new WireException(
          ErrorCode.REQUEST_TIMED_OUT,
          "Aborted add voter operation for %s since it is lagging behind".formatted(id));
    }
    return voterSet.including(id, incarnation);
  }

  private VoterSet withRemoved(VoterChange change, long nowMs) {
    BrokerId id = change.voter();
    UUID incarnation = Objects.requireNonNullElse(voterSet.incarnationOf(id), VoterSet.ABSENT);
    VoterSet next = voterSet.without(id);
    if (!voterSet.has(id) || !incarnation.equals(change.directory()) || next.members().isEmpty()) {
      throw new WireException(
          ErrorCode.VOTER_NOT_FOUND,
          "Cannot remove voter %s with directory %s from the set of voters %s"
              .formatted(id, change.directory(), voterSet.members()));
    }
    if (!next.fits(named)) {
      throw WireException.invalidRequest(
          "Voters change one at a time: only %s of %s would remain".formatted(next.ids(), named));
    }
    long reachable =
        voters.values().stream()
            .filter(voter -> next.has(voter.id()) && counts(voter) && voter.isReachable(nowMs))
            .count();
    if (reachable < next.majority()) {
      throw new WireException(
          ErrorCode.REQUEST_TIMED_OUT,
          "Only %s of the remaining voters %s are responding".formatted(reachable, next.ids()));
    }
    return next;
  }

  /**
   * Confirms a read when a majority still accepts this epoch and all earlier appends are committed.
   */
  void confirm(Reader reader, long nowMs) {
    round++;
    rounds.add(new WaitingRound(round, log.lastIndex(), reader));
    sendDue(nowMs);
  }

  void onAppendResponse(AppendResponse response, long nowMs) {
    VoterProgress voter = voters.get(response.voter().node());
    if (voter == null
        || !voter.recordResponse(response.voter().incarnation(), log.firstIndex(), nowMs)) {
      return;
    }
    voter.round = Math.max(voter.round, response.round());
    voter.committed = response.committed();
    if (response.accepted()) {
      voter.accepted(response.matched(), nowMs);
    } else {
      // The voter may have lost entries that it had confirmed. Committed ones are equal in all
      // logs.
      voter.matched = -1;
      voter.next = Math.min(voter.committed, log.lastIndex()) + 1;
      voter.farBehind = voter.next < log.firstIndex();
    }
    if (voter.matched >= log.lastIndex()) {
      voter.caughtUpMs = nowMs;
    }
    advance();
    recordStoredIndexes();
    updateVoterSet(nowMs);
    log.trim(
        voters.values().stream().mapToLong(v -> v.matched).min().orElseThrow(),
        Math.min(
            committed, voters.values().stream().mapToLong(v -> v.committed).max().orElseThrow()));
    sendDue(nowMs);
  }

  private void recordStoredIndexes() {
    for (VoterProgress voter : voters.values()) {
      UUID incarnation = voter.incarnation();
      if (incarnation != null) {
        stored.add(
            new StoredIndex(
                new VoterId(voter.id(), incarnation), Math.min(voter.matched, committed)));
      }
    }
    stored.retain(voterSet::hasNotReplaced);
  }

  /** What a voter needs to recognize an old copy, of its own files or of another voter's. */
  private List<StoredIndex> storedIndexesFor(VoterProgress voter) {
    // With one or two members every majority has all of them, and none could be added again.
    boolean replaceable = voterSet.majority() < voterSet.members().size();
    List<StoredIndex> known = new ArrayList<>(stored.toList());
    known.removeIf(one -> !replaceable && voterSet.counts(one.voter()));
    // This epoch ignores the responses of a former incarnation, so a copy of one needs a new id.
    voter.formerIds().stream()
        .filter(former -> !voterSet.counts(former))
        .forEach(former -> known.add(new StoredIndex(former, Long.MAX_VALUE)));
    return known;
  }

  boolean isStalled() {
    return stalled;
  }

  /** Whether no command, read or request is pending. */
  boolean isQuiet() {
    return commands.isEmpty()
        && rounds.isEmpty()
        && voters.values().stream().noneMatch(voter -> voter.requestPending);
  }

  /** Sends due messages and expires commands and reads. */
  void tick(long nowMs) {
    commands.removeIf(command -> expired(command.untilMs(), command.done(), nowMs));
    stalled |=
        rounds.removeIf(
            waiting -> expired(waiting.reader().untilMs(), waiting.reader().done(), nowMs));
    sendDue(nowMs);
  }

  /**
   * Ends the epoch; pending commands fail with an unknown outcome.
   *
   * @return the pending reads, which a later epoch can complete
   */
  List<Reader> end(String reason) {
    NotWriterException over = new NotWriterException(reason);
    List<WaitingCommand> failed = List.copyOf(commands);
    commands.clear();
    failed.forEach(command -> command.done().completeExceptionally(over));
    List<Reader> readers = rounds.stream().map(WaitingRound::reader).toList();
    rounds.clear();
    return readers;
  }

  private static boolean expired(long untilMs, CompletableFuture<?> done, long nowMs) {
    return nowMs >= untilMs
        && done.completeExceptionally(
            new NotWriterException("too few voters responded in time; the outcome is unknown"));
  }

  private void appendVoterSet(VoterSet next) {
    voterSet = next;
    voterSetIndex = log.append(epoch, Kind.VOTER_SET, next.encode());
  }

  private void sendDue(long nowMs) {
    voters.values().forEach(voter -> sendDue(voter, nowMs));
  }

  private void sendDue(VoterProgress voter, long nowMs) {
    long sinceSentMs = nowMs - voter.sentMs;
    if (voter.requestPending && sinceSentMs < RETRY_MS) {
      return;
    }
    // Also during a catch-up: its source may have lost the entries.
    boolean heartbeatDue = nowMs - voter.appendSentMs >= HEARTBEAT_MS;
    voter.farBehind = voter.farBehind || voter.next < log.firstIndex();
    if (heartbeatDue || (!voter.farBehind && isBehind(voter))) {
      send(voter, nowMs);
    } else if (voter.farBehind && voters.size() > 1) {
      voter.sent(-1, nowMs);
      out.send(
          voter.id(),
          new CatchUpRequest(self, epoch, sourceFor(voter), committed, storedIndexesFor(voter)));
    }
  }

  private boolean isBehind(VoterProgress voter) {
    // A confirmed read continues at the local voter, which must have applied the committed entries.
    boolean lacksCommitIndex = voter.id().equals(self.node()) && voter.committed < committed;
    return voter.next <= log.lastIndex() || voter.round < round || lacksCommitIndex;
  }

  private void send(VoterProgress voter, long nowMs) {
    voter.appendSentMs = nowMs;
    long next = Math.max(voter.next, log.firstIndex());
    // An unreachable voter gets only heartbeats, so that no large messages are buffered for it.
    List<QuorumEntry> entries = voter.isReachable(nowMs) ? log.from(next) : List.of();
    voter.sent(entries.isEmpty() ? -1 : next + entries.size() - 1, nowMs);
    out.send(
        voter.id(),
        new AppendRequest(
            self,
            epoch,
            next - 1,
            log.epochAt(next - 1),
            entries,
            committed,
            round,
            storedIndexesFor(voter)));
  }

  /**
   * The voter with the highest commit index, preferably the local one. If none is ahead, all may be
   * damaged, and each is tried in turn.
   */
  private BrokerId sourceFor(VoterProgress behind) {
    return voters.values().stream()
        .filter(voter -> voter != behind && voter.committed > behind.committed)
        .max(
            Comparator.<VoterProgress>comparingLong(voter -> voter.committed)
                .thenComparing(voter -> voter.id().equals(self.node())))
        .map(VoterProgress::id)
        .orElseGet(() -> behind.nextAmong(voters.keySet()));
  }

  private void advance() {
    long stored = storedByMajority();
    if (stored > committed && log.epochAt(stored) == epoch) {
      committed = stored;
    }
    while (!commands.isEmpty() && commands.getFirst().index() <= committed) {
      WaitingCommand command = commands.removeFirst();
      command.done().complete(command.index());
    }
    Iterator<WaitingRound> waiting = rounds.iterator();
    List<WaitingRound> confirmed = new ArrayList<>();
    while (waiting.hasNext()) {
      WaitingRound next = waiting.next();
      if (next.index() <= committed && isConfirmed(next.round())) {
        waiting.remove();
        confirmed.add(next);
      }
    }
    confirmed.forEach(next -> next.reader().done().complete(new Confirmed(epoch, committed)));
  }

  /** The highest index that a majority has stored; -1 if too few voters count. */
  private long storedByMajority() {
    List<Long> matched =
        voters.values().stream()
            .filter(this::counts)
            .map(voter -> voter.matched)
            .sorted(Comparator.reverseOrder())
            .toList();
    int majority = voterSet.majority();
    return matched.size() < majority ? -1 : matched.get(majority - 1);
  }

  private boolean isConfirmed(long wanted) {
    return voters.values().stream().filter(voter -> counts(voter) && voter.round >= wanted).count()
        >= voterSet.majority();
  }

  boolean counts(VoterProgress voter) {
    UUID incarnation = voter.incarnation();
    return incarnation != null && voterSet.counts(voter.id(), incarnation);
  }

  /**
   * Removes a voter that came back with another disk, or adds it after it has caught up: one change
   * at a time, after the previous one is committed.
   */
  private void updateVoterSet(long nowMs) {
    if (committed < voterSetIndex) {
      return;
    }
    for (VoterProgress voter : voters.values()) {
      UUID incarnation = voter.incarnation();
      if (incarnation == null || counts(voter) || !voterSet.has(voter.id())) {
        continue;
      }
      if (voterSet.incarnationOf(voter.id()) == null) {
        if (voter.matched >= committed) {
          appendVoterSet(voterSet.with(voter.id(), incarnation));
          return;
        }
      } else if (respondingVoters(nowMs) >= voterSet.majority()) {
        appendVoterSet(voterSet.with(voter.id(), null));
        return;
      }
    }
  }

  /** The number of counting voters that responded recently. */
  private long respondingVoters(long nowMs) {
    return voters.values().stream()
        .filter(voter -> counts(voter) && voter.respondedRecently(nowMs))
        .count();
  }
}
