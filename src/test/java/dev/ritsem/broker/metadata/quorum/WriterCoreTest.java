package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.LogTailResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.PreVoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Resignation;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Confirmed;
import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WriterCoreTest {
  private static final BrokerId NODE = new BrokerId(1);
  private static final WriterId WRITER = new WriterId(NODE, new UUID(0, 1));

  private final List<QuorumMessage> sent = new ArrayList<>();
  private final WriterCore writer =
      new WriterCore(
          WRITER,
          List.of(NODE),
          (to, message) -> sent.add(message),
          Seeds.random(1),
          QuorumLimits.DEFAULT);

  @Test
  void aWriterTellsTheVotersThatItResigns() {
    CompletableFuture<Confirmed> read = writer.confirm(0);

    writer.resign();

    assertThat(read).isCompletedExceptionally();
    assertThat(sent).last().isEqualTo(new Resignation(WRITER));
  }

  @Test
  void aLongTailIsReadForAsLongAsItArrives() {
    var _ = writer.confirm(0);
    VoterId voter = new VoterId(NODE, new UUID(1, 1));
    writer.receive(new VoteResponse(voter, WRITER, 1, 5, 0, 0, VoterSet.NONE, List.of()), 0);

    for (int index = 1; index <= 5; index++) {
      QuorumEntry entry = new QuorumEntry(index, 0, QuorumEntry.Kind.WHOLE, ByteBuffer.allocate(1));
      writer.tick(index * 1_000L);
      writer.receive(
          new LogTailResponse(voter, WRITER, 1, index, 0, List.of(entry)), index * 1_000L);
    }

    assertThat(writer.writerEpoch()).isNotNull();
  }

  /** A controller that restarts keeps its node's writer, so it would never leave the epoch. */
  @Test
  void aWriterThatNoMajorityConfirmsStartsAnElection() {
    CompletableFuture<Confirmed> first = writer.confirm(0);
    VoterId voter = new VoterId(NODE, new UUID(1, 1));
    writer.receive(new VoteResponse(voter, WRITER, 1, 0, 0, 0, VoterSet.NONE, List.of()), 0);
    assertThat(writer.writerEpoch()).isNotNull();

    writer.tick(WriterCore.CONFIRM_LIMIT_MS);
    assertThat(first).isCompletedExceptionally();
    CompletableFuture<Confirmed> second = writer.confirm(WriterCore.CONFIRM_LIMIT_MS);
    writer.tick(WriterCore.CONFIRM_LIMIT_MS + 1_000);

    assertThat(second).isNotDone();
    assertThat(sent).last().isEqualTo(new PreVoteRequest(WRITER, 2));
  }
}
