package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.publishing.ControlMessageSerializer;
import dev.ritsem.broker.metadata.quorum.LogStart.IdState;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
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
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Messages between voters and writers are unchanged after encoding, and fit into a frame. */
class QuorumMessageTest {
  private static final int FRAME_BYTES = 2 * 1024 * 1024;
  private static final WriterId WRITER = new WriterId(new BrokerId(1), new UUID(1, 2));
  private static final VoterId VOTER = new VoterId(new BrokerId(2), new UUID(3, 4));
  private static final VoterSet VOTER_SET =
      new VoterSet(
          List.of(
              new VoterSet.Member(new BrokerId(1), new UUID(5, 6)),
              new VoterSet.Member(new BrokerId(2), null)));

  /** One in the middle of a larger array, as the cores have them. */
  private static final QuorumEntry ENTRY =
      new QuorumEntry(7, 3, Kind.WHOLE, ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}).slice(1, 3));

  private static List<QuorumMessage> messages() {
    LogStart start = new LogStart(5, 2, 6, VOTER_SET, List.of(new IdState("id", 3, 4)));
    List<StoredIndex> stored = List.of(new StoredIndex(VOTER, 6));
    VoteResponse vote = new VoteResponse(VOTER, WRITER, 2, 9, 1, 8, VOTER_SET, stored);
    return List.of(
        new PreVoteRequest(WRITER, 1),
        new PreVoteResponse(VOTER, WRITER, 1),
        new Resignation(WRITER),
        new VoteRequest(WRITER, 2),
        vote,
        new IncompleteVoteResponse(vote, new LogEnd(2, 12)),
        new RepairRequest(new BrokerId(2), new LogEnd(1, 6), 5),
        new RepairResponse(new LogEnd(1, 6), List.of(ENTRY)),
        new Rejection(VOTER, WRITER, 2, 3),
        new LogTailRequest(WRITER, 2, 9),
        new LogTailResponse(VOTER, WRITER, 2, 7, 3, List.of(ENTRY)),
        new AppendRequest(WRITER, 2, 6, 1, List.of(ENTRY, ENTRY), 5, 4, stored),
        new AppendResponse(VOTER, WRITER, 2, true, 7, 5, 4),
        new CatchUpRequest(WRITER, 2, new BrokerId(3), 9, stored),
        new CommittedEntriesRequest(new BrokerId(2), 4),
        new CommittedEntriesResponse(new BrokerId(3), start, 2, List.of(ENTRY)),
        new CommittedEntriesResponse(new BrokerId(3), null, 2, List.of()));
  }

  @Test
  void everyMessageSurvivesTheWay() {
    withSerialization(serialization -> {
      for (QuorumMessage message : messages()) {
        byte[] bytes = serialization.serialize(message).get();
        String manifest =
            Serializers.manifestFor(serialization.findSerializerFor(message), message);
        Object read =
            serialization
                .deserialize(bytes, serialization.findSerializerFor(message).identifier(), manifest)
                .get();
        assertThat(read).isEqualTo(message);
      }
    });
  }

  @Test
  void everyKindOfMessageIsTried() {
    Stream<Class<?>> kinds =
        Stream.of(QuorumMessage.class.getPermittedSubclasses())
            .flatMap(kind ->
                kind.getPermittedSubclasses() == null
                    ? Stream.of(kind)
                    : Stream.of(kind.getPermittedSubclasses()));
    assertThat(messages().stream().<Class<?>>map(Object::getClass).distinct())
        .containsExactlyInAnyOrderElementsOf(kinds.distinct().toList());
  }

  @Test
  void theLargestMessageFitsIntoAFrame() {
    withSerialization(serialization -> {
      ByteBuffer payload = ByteBuffer.allocate(QuorumLimits.DEFAULT.entryBytes());
      QuorumEntry large = new QuorumEntry(1, 1, Kind.FIRST, payload);
      AppendRequest append =
          new AppendRequest(WRITER, 1, 0, 0, List.of(ENTRY, large), 0, 0, List.of());
      assertThat(serialization.serialize(append).get()).hasSizeLessThan(FRAME_BYTES / 2);
    });
  }

  /** Something that is tried with a node's serialization. */
  private interface Trial {
    void run(Serialization serialization);
  }

  private static void withSerialization(Trial trial) {
    ActorSystem system =
        ActorSystem.create(
            "messages",
            ConfigFactory.parseString("akka.loglevel = WARNING")
                .withFallback(ControlMessageSerializer.config())
                .withFallback(ConfigFactory.load()));
    try {
      trial.run(SerializationExtension.get(system));
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }
}
