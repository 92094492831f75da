package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalContents.Place;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CatchUpRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.IncompleteVoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.LogTailRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.LogTailResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.PreVoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.PreVoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Rejection;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.RepairRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.RepairResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Resignation;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.ToVoter;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The core of a voter: its votes, its log and its commit index. Each response has the incarnation
 * of its disk; the writer decides whether the voter is in the voter set.
 *
 * <ul>
 *   <li>It votes for one writer per epoch and rejects messages of lower epochs.
 *   <li>It appends an entry only after the same entry as in the writer's log. So two logs with the
 *       same epoch at an index are equal up to it (Raft's log matching). Conflicting entries were
 *       never committed and are truncated.
 *   <li>It responds after its state has been flushed to disk.
 *   <li>It deletes committed entries that are no longer needed. A voter that is behind the writer's
 *       cached entries fetches committed ones from another voter.
 *   <li>After damage it reports the end that its log had, until the log has reached it again. When
 *       it learns that it runs on an old copy of its files, it becomes a new incarnation.
 * </ul>
 *
 * <p>Not thread-safe. After a disk failure it sends no response, as if the message was lost. After
 * a {@link DamagedJournalException} its owner calls {@link #repair}. Times are in milliseconds of a
 * monotonic clock.
 */
final class VoterCore {
  /**
   * The time without contact after which a voter accepts a pre-vote for another writer: more than
   * two heartbeats.
   */
  static final long WRITER_TIMEOUT_MS = 6_000;

  /** The retry interval of a request for committed entries. */
  private static final long ENTRIES_RETRY_MS = 500;

  private static final Logger logger = LoggerFactory.getLogger(VoterCore.class);

  private final VoterLog log;
  private VoterId self;
  private final QuorumMessageSink out;
  private final QuorumLimits limits;
  private JournalContents contents;

  /** The commit index. Entries up to it are applied to the contents. */
  private long committed;

  /** The commit index before the last repair: readers must not see the contents go back. */
  private long committedBeforeRepair;

  /** Whether the log was incomplete when that was last checked. */
  private boolean repairing;

  /** Whether a repair has failed halfway. It must be repeated before the log is used. */
  private boolean repairInterrupted;

  private @Nullable WriterId lastWriter;
  private long lastContactMs;
  private @Nullable CatchUpRequest catchUp;
  private long entriesRequestedMs;

  VoterCore(VoterLog log, BrokerId node, QuorumMessageSink out, QuorumLimits limits)
      throws IOException {
    this.log = log;
    this.self = new VoterId(node, log.incarnation());
    this.out = out;
    this.limits = limits;
    this.contents = new JournalContents(log.start());
    this.committed = log.start().index() - 1;
    this.repairing = log.isIncomplete();
    refill(Map.of());
  }

  /**
   * Checks a part of the files; repeated calls check all of them.
   *
   * @throws DamagedJournalException if entries are damaged
   */
  void verify() throws IOException {
    finishRepair();
    log.verifyNextSegment();
  }

  /** Sets damaged files aside and continues with what is intact; other voters supply the rest. */
  void repair() throws IOException {
    repairInterrupted = true;
    log.repair();
    repairInterrupted = false;
    self = new VoterId(self.node(), log.incarnation());
    committedBeforeRepair = Math.max(committedBeforeRepair, committed);
    contents = new JournalContents(log.start());
    committed = log.start().index() - 1;
    repairing = true;
    refill(Map.of());
  }

  private void finishRepair() throws IOException {
    if (repairInterrupted) {
      repair();
    }
  }

  /** Flushes the log, after adding what it can of the entries that it has lost. */
  private void refill(Map<LogEnd, QuorumEntry> offered) throws IOException {
    log.refill(offered);
    commitTo(log.committedOnDisk());
    if (repairing && !log.isIncomplete()) {
      repairing = false;
      logger.info("Metadata journal repaired: the log ends with {}", log.end());
    }
  }

  VoterId id() {
    return self;
  }

  /**
   * The lowest epoch that is accepted: that of the last vote, or of the last entry, which may have
   * been fetched from a voter that follows a newer writer.
   */
  int currentEpoch() {
    return Math.max(log.currentEpoch(), log.end().max(log.flushedEnd()).epoch());
  }

  long committed() {
    return committed;
  }

  /** Whether all entries up to an index are applied and the contents are consistent. */
  boolean isReadableAt(long index) {
    return !repairInterrupted
        && committed >= Math.max(Math.max(index, committedBeforeRepair), log.start().asOf());
  }

  long lastIndex() {
    return log.lastIndex();
  }

  JournalContents contents() {
    return contents;
  }

  ByteBuffer command(Place place) throws IOException {
    return log.command(place);
  }

  /** Reads events of a persistence id in order, up to a number of events and bytes. */
  List<Event> events(String persistenceId, long from, long to, int countMax, int bytesMax)
      throws IOException {
    return log.events(contents.events(persistenceId, from, to), countMax, bytesMax);
  }

  void receive(ToVoter message, long nowMs) throws IOException {
    finishRepair();
    switch (message) {
      case AppendRequest append -> onAppendRequest(append, nowMs);
      case VoteRequest request -> onVoteRequest(request, nowMs);
      case PreVoteRequest request -> onPreVoteRequest(request, nowMs);
      case Resignation resignation -> onResignation(resignation);
      case LogTailRequest read -> onLogTailRequest(read);
      case CatchUpRequest request -> onCatchUpRequest(request, nowMs);
      case CommittedEntriesRequest request -> onCommittedEntriesRequest(request);
      case CommittedEntriesResponse response -> onCommittedEntriesResponse(response, nowMs);
      case RepairRequest request -> onRepairRequest(request);
      case RepairResponse response -> onRepairResponse(response);
    }
  }

  private void onPreVoteRequest(PreVoteRequest request, long nowMs) {
    boolean available =
        lastWriter == null
            || lastWriter.equals(request.writer())
            || nowMs - lastContactMs >= WRITER_TIMEOUT_MS;
    if (available && request.epoch() > currentEpoch()) {
      respond(request.writer(), new PreVoteResponse(self, request.writer(), request.epoch()));
    } else {
      reject(request.writer(), request.epoch());
    }
  }

  private void onResignation(Resignation resignation) {
    if (resignation.writer().equals(lastWriter)) {
      lastWriter = null;
    }
  }

  private void onVoteRequest(VoteRequest request, long nowMs) throws IOException {
    WriterId writer = request.writer();
    boolean repeated =
        request.epoch() == currentEpoch()
            && request.epoch() == log.currentEpoch()
            && writer.equals(log.votedFor());
    if (!repeated && request.epoch() <= currentEpoch()) {
      reject(writer, request.epoch());
      return;
    }
    if (!repeated) {
      log.vote(request.epoch(), writer);
      noteContact(writer, nowMs);
    }
    // The reported end of the log must survive a crash.
    refill(Map.of());
    VoteResponse vote =
        new VoteResponse(
            self,
            writer,
            request.epoch(),
            log.lastIndex(),
            log.lastEpoch(),
            committed,
            log.voterSet(),
            log.others());
    respond(writer, log.isIncomplete() ? new IncompleteVoteResponse(vote, log.flushedEnd()) : vote);
  }

  private void onRepairRequest(RepairRequest request) throws IOException {
    LogEnd end = request.end();
    if (end.index() < log.start().index() - 1 || !hasPrevious(end.index(), end.epoch())) {
      onCommittedEntriesRequest(
          new CommittedEntriesRequest(request.damaged(), request.committed() + 1));
    } else if (end.index() < log.lastIndex()) {
      out.send(
          request.damaged(),
          new RepairResponse(
              end, log.read(end.index() + 1, log.lastIndex(), limits.messageBytes())));
    }
  }

  private void onRepairResponse(RepairResponse response) throws IOException {
    Map<LogEnd, QuorumEntry> offered = new HashMap<>();
    LogEnd previous = response.previous();
    for (QuorumEntry entry : response.entries()) {
      offered.put(previous, entry);
      previous = LogEnd.of(entry);
    }
    refill(offered);
  }

  /**
   * Keeps what the writer knows of the other voters, and checks what it knows of this one. An old
   * copy has also forgotten votes, so catching up is not sufficient: it must be added again.
   */
  private void compareWith(List<StoredIndex> stored) throws IOException {
    StoredIndexes known = new StoredIndexes();
    known.addAll(log.others());
    known.addAll(stored);
    if (known.hasForgotten(self, Math.max(log.lastIndex(), log.flushedEnd().index()))) {
      log.renewIncarnation();
      self = new VoterId(self.node(), log.incarnation());
      logger.warn(
          "Metadata journal: these files are an old copy that ends with {}; this voter"
              + " will count toward the majority once it has caught up",
          log.end());
    }
    known.retain(voter ->
        !voter.node().equals(self.node())
            && (log.voterSet().hasNotReplaced(voter) || contents.voterSet().counts(voter)));
    // The state file has limited room, and the members matter most.
    log.othersAre(
        known.toList().stream()
            .sorted(Comparator.comparing(one -> !log.voterSet().has(one.voter().node())))
            .toList());
  }

  private void onLogTailRequest(LogTailRequest read) throws IOException {
    WriterId writer = read.writer();
    if (read.epoch() != currentEpoch() || !writer.equals(log.votedFor())) {
      reject(writer, read.epoch());
      return;
    }
    if (read.from() < log.start().index() || read.from() > log.lastIndex()) {
      return;
    }
    respond(
        writer,
        new LogTailResponse(
            self,
            writer,
            read.epoch(),
            read.from(),
            log.epochAt(read.from() - 1),
            log.read(read.from(), log.lastIndex(), limits.messageBytes())));
  }

  private void onAppendRequest(AppendRequest append, long nowMs) throws IOException {
    if (!acceptEpoch(append.writer(), append.epoch(), nowMs)) {
      return;
    }
    compareWith(append.stored());
    boolean accepted = hasPrevious(append.previousIndex(), append.previousEpoch());
    long matched = append.previousIndex() + append.entries().size();
    if (accepted) {
      appendMissing(append.entries(), append.committed());
      commitTo(Math.min(append.committed(), matched));
    }
    respond(
        append.writer(),
        new AppendResponse(
            self, append.writer(), append.epoch(), accepted, matched, committed, append.round()));
  }

  /** Rejects a lower epoch and adopts a higher one; returns whether the message is accepted. */
  private boolean acceptEpoch(WriterId writer, int epoch, long nowMs) throws IOException {
    if (epoch < currentEpoch()) {
      reject(writer, epoch);
      return false;
    }
    if (epoch > log.currentEpoch()) {
      // Only the winner of an election sends entries, so this is the only writer of its epoch.
      log.vote(epoch, writer);
    }
    noteContact(writer, nowMs);
    return true;
  }

  /** Whether the log has this entry. Deleted entries were committed, so they match. */
  private boolean hasPrevious(long index, int epoch) {
    return index < log.start().index() - 1
        || (index <= log.lastIndex() && log.epochAt(index) == epoch);
  }

  /**
   * Appends the missing ones of entries that follow a matching entry, and truncates conflicting
   * ones.
   */
  private void appendMissing(List<QuorumEntry> entries, long knownCommitted) throws IOException {
    int first = 0;
    while (first < entries.size() && has(entries.get(first))) {
      first++;
    }
    List<QuorumEntry> missing = entries.subList(first, entries.size());
    if (!missing.isEmpty()) {
      long index = missing.get(0).index();
      if (index <= committed) {
        throw new IllegalStateException(
            "entry %s of epoch %s would replace a committed one"
                .formatted(index, missing.get(0).epoch()));
      }
      log.truncateFrom(index);
      log.append(missing, Math.min(knownCommitted, index - 1));
    }
    refill(Map.of());
  }

  private boolean has(QuorumEntry entry) {
    long index = entry.index();
    return index < log.start().index()
        || (index <= log.lastIndex() && log.epochAt(index) == entry.epoch());
  }

  private void onCatchUpRequest(CatchUpRequest request, long nowMs) throws IOException {
    if (!acceptEpoch(request.writer(), request.epoch(), nowMs)) {
      return;
    }
    compareWith(request.stored());
    if (committed >= request.target()) {
      finishCatchUp(request);
      return;
    }
    boolean requested = catchUp != null && catchUp.source().equals(request.source());
    catchUp = request;
    if (!requested || nowMs - entriesRequestedMs >= ENTRIES_RETRY_MS) {
      requestEntries(request, nowMs);
    }
  }

  private void requestEntries(CatchUpRequest request, long nowMs) {
    entriesRequestedMs = nowMs;
    out.send(request.source(), new CommittedEntriesRequest(self.node(), committed + 1));
    if (log.isIncomplete()) {
      // A source that is damaged too may not know that its entries are committed.
      out.send(request.source(), new RepairRequest(self.node(), log.end(), committed));
    }
  }

  private void onCommittedEntriesRequest(CommittedEntriesRequest request) throws IOException {
    LogStart start = request.from() < log.start().index() ? currentStart() : null;
    long from = Math.max(request.from(), log.start().index());
    if (start == null && from > committed) {
      return;
    }
    out.send(
        request.requester(),
        new CommittedEntriesResponse(
            self.node(),
            start,
            log.epochAt(from - 1),
            log.read(from, committed, limits.messageBytes())));
  }

  private LogStart currentStart() {
    return new LogStart(
        log.start().index(),
        log.start().previousEpoch(),
        contentsAsOf(),
        contents.voterSet(),
        contents.idStates());
  }

  private void onCommittedEntriesResponse(CommittedEntriesResponse response, long nowMs)
      throws IOException {
    LogStart start = response.start();
    if (start != null && start.index() - 1 > committed) {
      restartFrom(start);
      refill(Map.of());
    }
    List<QuorumEntry> entries = response.entries();
    if (entries.isEmpty() || entries.get(0).index() > committed + 1) {
      return;
    }
    long last = entries.getLast().index();
    if (last > committed) {
      // Committed entries are skipped, so that they are never replaced.
      appendMissing(entries.stream().filter(entry -> entry.index() > committed).toList(), last);
      commitTo(last);
    }
    CatchUpRequest request = catchUp;
    if (request == null) {
      return;
    }
    if (committed < request.target()) {
      requestEntries(request, nowMs);
    } else {
      finishCatchUp(request);
    }
  }

  private void finishCatchUp(CatchUpRequest request) {
    catchUp = null;
    respond(
        request.writer(),
        new AppendResponse(self, request.writer(), request.epoch(), false, 0, committed, 0));
  }

  /** Restarts the log at another voter's start, unless this log contains everything before it. */
  private void restartFrom(LogStart start) throws IOException {
    long before = start.index() - 1;
    if (before <= log.lastIndex() && log.epochAt(before) == start.previousEpoch()) {
      commitTo(before);
      return;
    }
    // No entry after a conflicting one was committed, so no committed entry is lost.
    log.restartAt(start);
    contents = new JournalContents(start);
    committed = before;
  }

  private void commitTo(long index) throws IOException {
    while (committed < index) {
      List<QuorumEntry> next = log.read(committed + 1, index, limits.messageBytes());
      for (QuorumEntry entry : next) {
        contents.apply(entry);
        committed = entry.index();
      }
    }
    if (log.isCutDue(contents.retainedFrom())) {
      log.cut(contents.retainedFrom(), contentsAsOf(), contents.voterSet(), contents.idStates());
    }
  }

  /**
   * The last entry that the contents may know of. After a restart the start of the log may cover
   * entries that are not known to be committed again.
   */
  private long contentsAsOf() {
    return Math.max(committed, log.start().asOf());
  }

  private void noteContact(WriterId writer, long nowMs) {
    lastWriter = writer;
    lastContactMs = nowMs;
  }

  private void reject(WriterId writer, int epoch) {
    respond(writer, new Rejection(self, writer, epoch, currentEpoch()));
  }

  private void respond(WriterId writer, QuorumMessage message) {
    out.send(writer.node(), message);
  }
}
