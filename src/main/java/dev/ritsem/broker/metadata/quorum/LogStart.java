package dev.ritsem.broker.metadata.quorum;

import java.util.List;

/**
 * The start of a voter's log, with a summary of the committed entries that were deleted before it.
 *
 * @param index of the first retained entry
 * @param previousEpoch of the entry before it; 0 if there was none
 * @param asOf index of the last entry that the summary covers, at least {@code index - 1}. The
 *     contents are consistent only after all entries up to it are applied
 * @param voterSet the newest committed voter set
 * @param ids the summary of each persistence id
 */
record LogStart(long index, int previousEpoch, long asOf, VoterSet voterSet, List<IdState> ids) {
  static final LogStart FIRST = new LogStart(1, 0, 0, VoterSet.NONE, List.of());

  /**
   * The summary of a persistence id.
   *
   * @param deletedTo events up to this sequence number are deleted
   * @param highestSequenceNr the highest ever written
   */
  record IdState(String persistenceId, long deletedTo, long highestSequenceNr) {}

  LogStart {
    ids = List.copyOf(ids);
  }
}
