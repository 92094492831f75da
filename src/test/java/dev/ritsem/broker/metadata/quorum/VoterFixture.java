package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.ToVoter;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.OnDamage;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

/** One voter of three on a simulated disk, to which the test sends messages. */
abstract class VoterFixture {
  static final BrokerId SELF = new BrokerId(1);
  static final BrokerId OTHER = new BrokerId(2);
  static final WriterId WRITER = new WriterId(OTHER, new UUID(0, 2));
  static final WriterId RIVAL = new WriterId(new BrokerId(3), new UUID(0, 3));
  static final Path DIRECTORY = Path.of("/quorum");

  final SimulatedDisk disk = new SimulatedDisk();
  final List<QuorumMessage> sent = new ArrayList<>();
  private final IdSource ids = IdSource.from(Seeds.random(1));

  VoterLog log = openLog(8_192);
  VoterCore voter = newVoter();
  long nowMs = 100_000;

  VoterLog openLog(int segmentBytes) {
    try {
      return VoterLog.open(disk, DIRECTORY, ids, segmentBytes, OnDamage.REPAIR);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  VoterCore newVoter() {
    try {
      return new VoterCore(log, SELF, (to, message) -> sent.add(message), QuorumLimits.DEFAULT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void restartAfterPowerCut() {
    disk.restore(disk.durableCopy());
    log = openLog(8_192);
    voter = newVoter();
  }

  /** Everything that the voter sends because of a message. */
  List<QuorumMessage> receive(ToVoter message) {
    sent.clear();
    try {
      voter.receive(message, nowMs);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.copyOf(sent);
  }

  <T extends QuorumMessage> T answer(ToVoter message, Class<T> type) {
    assertThat(receive(message)).singleElement().isInstanceOf(type);
    return type.cast(sent.get(0));
  }

  /** Entries of the writer's own epoch, up to an index. */
  AppendResponse append(int epoch, LogEnd previous, long lastIndex, long committed) {
    return answer(
        new AppendRequest(
            WRITER,
            epoch,
            previous.index(),
            previous.epoch(),
            entries(epoch, previous.index() + 1, lastIndex),
            committed,
            0,
            List.of()),
        AppendResponse.class);
  }

  /** Gives an empty voter entries of epoch 1. */
  void fill(long lastIndex, long committed) {
    assertThat(append(1, new LogEnd(0, 0), lastIndex, committed).accepted()).isTrue();
  }

  /** The log starts at an index, after entries of epoch 1 that were deleted. */
  void startAt(long index) {
    receive(new CommittedEntriesResponse(OTHER, start(index, 1), 1, List.of()));
  }

  static LogStart start(long index, int previousEpoch) {
    return new LogStart(index, previousEpoch, index - 1, VoterSet.NONE, List.of());
  }

  static List<QuorumEntry> entries(int epoch, long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(index -> new QuorumEntry(index, epoch, Kind.VOTER_SET, VoterSet.NONE.encode()))
        .toList();
  }
}
