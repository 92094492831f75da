package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ControlMessage;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The protocol between writers and voters. Messages may be lost, delayed, duplicated or reordered.
 * An index is an entry's position in the log; an epoch corresponds to Raft's term.
 */
public sealed interface QuorumMessage extends ControlMessage {
  /** A message to a node's voter. */
  sealed interface ToVoter extends QuorumMessage, VoterCommand {}

  /** A response of a voter to a node's writer. */
  sealed interface ToWriter extends QuorumMessage, WriterCommand {
    VoterId voter();
  }

  /**
   * The identity of a writer, valid until its node restarts.
   *
   * @param life a new id for each start of the node
   */
  record WriterId(BrokerId node, UUID life) {}

  /**
   * The identity of a voter, valid as long as its disk keeps its data.
   *
   * @param incarnation a new id whenever the voter has lost its state, like the directory id in
   *     KIP-853
   */
  record VoterId(BrokerId node, UUID incarnation) {}

  /** The last committed entry that a voter is known to have stored; see {@link StoredIndexes}. */
  record StoredIndex(VoterId voter, long index) {}

  /**
   * Asks whether the voter would vote for this writer; changes no state. It prevents a replaced
   * writer from interrupting its successor while that one is active.
   */
  record PreVoteRequest(WriterId writer, int epoch) implements ToVoter {}

  /** The voter is in contact with no other writer and would vote for this one. */
  record PreVoteResponse(VoterId voter, WriterId writer, int epoch) implements ToWriter {}

  /**
   * The writer has stopped, so another one gets a pre-vote at once. Safety does not depend on it.
   */
  record Resignation(WriterId writer) implements ToVoter {}

  /** Requests the voter's vote for an epoch. A voter then rejects messages of lower epochs. */
  record VoteRequest(WriterId writer, int epoch) implements ToVoter {}

  /**
   * The vote.
   *
   * @param lastEpoch of the entry at {@code lastIndex}; 0 if the log is empty
   * @param committed the voter's commit index
   * @param voterSet the newest voter set in the voter's log, committed or not
   * @param stored what this voter knows of the other voters
   */
  record VoteResponse(
      VoterId voter,
      WriterId writer,
      int epoch,
      long lastIndex,
      int lastEpoch,
      long committed,
      VoterSet voterSet,
      List<StoredIndex> stored)
      implements ToWriter {
    LogEnd end() {
      return new LogEnd(lastEpoch, lastIndex);
    }
  }

  /**
   * The vote of a voter whose log has lost entries. It is a message of its own so that no writer
   * can count it by mistake.
   *
   * @param flushed the end that the log had
   */
  record IncompleteVoteResponse(VoteResponse vote, LogEnd flushed) implements ToWriter {
    @Override
    public VoterId voter() {
      return vote.voter();
    }
  }

  /**
   * Requests entries for a voter with an incomplete log; sent by a candidate that needs its vote.
   *
   * @param end of the damaged voter's log
   * @param committed the damaged voter's commit index
   */
  record RepairRequest(BrokerId damaged, LogEnd end, long committed) implements ToVoter {}

  /**
   * Entries after the end of an incomplete log, committed or not, up to the size limit of a
   * message.
   */
  record RepairResponse(LogEnd previous, List<QuorumEntry> entries) implements ToVoter {}

  /**
   * The rejection of any request, because of a newer epoch or, for a pre-vote, an active writer.
   *
   * @param rejectedEpoch the epoch of the rejected request
   * @param currentEpoch the voter's current epoch
   */
  record Rejection(VoterId voter, WriterId writer, int rejectedEpoch, int currentEpoch)
      implements ToWriter {}

  /** Requests the end of the newest log, from an index on, from a voter that has it. */
  record LogTailRequest(WriterId writer, int epoch, long from) implements ToVoter {}

  /**
   * Entries from {@code from} on, up to the size limit of a message.
   *
   * @param previousEpoch of the entry before {@code from}
   */
  record LogTailResponse(
      VoterId voter,
      WriterId writer,
      int epoch,
      long from,
      int previousEpoch,
      List<QuorumEntry> entries)
      implements ToWriter {}

  /**
   * Entries to append, like Raft's AppendEntries; without entries it is a heartbeat.
   *
   * @param previousIndex of the entry before the first of {@code entries}
   * @param committed the writer's commit index
   * @param round the newest heartbeat round; its confirmation by a majority allows a read
   * @param stored what the writer knows of the voters
   */
  record AppendRequest(
      WriterId writer,
      int epoch,
      long previousIndex,
      int previousEpoch,
      List<QuorumEntry> entries,
      long committed,
      long round,
      List<StoredIndex> stored)
      implements ToVoter {}

  /**
   * The response to {@link AppendRequest}, sent after the entries were flushed to disk.
   *
   * @param accepted whether the voter's log contains the entry before the sent ones
   * @param matched if accepted, the last index at which the voter's log is known to match the
   *     writer's
   * @param committed the voter's commit index
   */
  record AppendResponse(
      VoterId voter,
      WriterId writer,
      int epoch,
      boolean accepted,
      long matched,
      long committed,
      long round)
      implements ToWriter {}

  /** Requests a voter that is far behind to fetch committed entries from another voter. */
  record CatchUpRequest(
      WriterId writer, int epoch, BrokerId source, long target, List<StoredIndex> stored)
      implements ToVoter {}

  /** Requests committed entries from an index on. */
  record CommittedEntriesRequest(BrokerId requester, long from) implements ToVoter {}

  /**
   * Committed entries, up to the size limit of a message.
   *
   * @param start the summary of deleted entries, if the requested ones were deleted
   * @param previousEpoch of the entry before the first one
   */
  record CommittedEntriesResponse(
      BrokerId source, @Nullable LogStart start, int previousEpoch, List<QuorumEntry> entries)
      implements ToVoter {}
}
