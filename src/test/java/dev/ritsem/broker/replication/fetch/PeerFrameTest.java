package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PeerFrameTest {
  private static final TopicId TOPIC = new TopicId(0x0102030405060708L, 0x1112131415161718L);

  @Test
  void theBytesOfEveryFrameAreFixed() {
    assertThat(
            hex(to ->
                PeerFrame.writeFetch(to, 9, new FollowerFetchRequest(TOPIC, 3, 4, 5, -1, -1, 6))))
        .isEqualTo(
            "00000042"
                + "01"
                + "0000000000000009"
                + "01020304050607081112131415161718"
                + "00000003"
                + "00000004"
                + "0000000000000005"
                + "ffffffff"
                + "ffffffffffffffff"
                + "00000006"
                + "7fffffffffffffff"
                + "00");
    assertThat(hex(to -> PeerFrame.writeForget(to, 9, TOPIC, 3)))
        .isEqualTo(
            "0000001d"
                + "02"
                + "0000000000000009"
                + "01020304050607081112131415161718"
                + "00000003");
    assertThat(
            hex(to ->
                PeerFrame.writeAnswer(
                    to, 9, new FollowerFetchResponse.Records(TOPIC, 3, 4, 5, 6, 7, slice(2), 8))))
        .isEqualTo(
            "0000002f"
                + "10"
                + "0000000000000009"
                + "00000004"
                + "0000000000000005"
                + "0000000000000006"
                + "0000000000000007"
                + "0000000000000008");
    assertThat(
            hex(to ->
                PeerFrame.writeAnswer(to, 9, new FollowerFetchResponse.StreamEnded(TOPIC, 3, 4))))
        .isEqualTo("0000000d" + "19" + "0000000000000009" + "00000004");
    assertThat(
            hex(to ->
                PeerFrame.writeAnswer(
                    to,
                    9,
                    new FollowerFetchResponse.Records(TOPIC, 3, 4, 5, 6, 7, RecordsSlice.EMPTY))))
        .isEqualTo(
            "00000025"
                + "11"
                + "0000000000000009"
                + "00000004"
                + "0000000000000005"
                + "0000000000000006"
                + "0000000000000007");
    assertThat(
            hex(to ->
                PeerFrame.writeAnswer(
                    to, 9, new FollowerFetchResponse.Diverging(TOPIC, 3, 4, -1, 6))))
        .isEqualTo(
            "00000019" + "12" + "0000000000000009" + "00000004" + "ffffffff" + "0000000000000006");
    assertThat(
            hex(to ->
                PeerFrame.writeAnswer(
                    to,
                    9,
                    new FollowerFetchResponse.Refused(
                        TOPIC, 3, -1, ErrorCode.FENCED_LEADER_EPOCH))))
        .isEqualTo("0000000f" + "13" + "0000000000000009" + "ffffffff" + "004a");
    assertThat(hex(PeerFrame::writePing)).isEqualTo("00000001" + "20");
  }

  @Test
  void framesAreUnchangedOnTheOtherSide() {
    FollowerFetchRequest fetch = new FollowerFetchRequest(TOPIC, 3, 4, 5, 2, 1, 6);
    assertThat(PeerFrame.readAtLeader(frame(to -> PeerFrame.writeFetch(to, 9, fetch))))
        .isEqualTo(new PeerFrame.FetchFrame(9, fetch));
    assertThat(PeerFrame.readAtLeader(frame(to -> PeerFrame.writeForget(to, 9, TOPIC, 3))))
        .isEqualTo(new PeerFrame.Forget(9, TOPIC, 3));
    assertThat(PeerFrame.readAtLeader(frame(PeerFrame::writePing))).isEqualTo(new PeerFrame.Ping());

    assertThat(readAnswer(new FollowerFetchResponse.Diverging(TOPIC, 3, 4, -1, 6)))
        .isEqualTo(new FollowerFetchResponse.Diverging(TOPIC, 3, 4, -1, 6));
    assertThat(
            readAnswer(new FollowerFetchResponse.Refused(TOPIC, 3, -1, ErrorCode.UNKNOWN_TOPIC_ID)))
        .isEqualTo(new FollowerFetchResponse.Refused(TOPIC, 3, -1, ErrorCode.UNKNOWN_TOPIC_ID));
    FollowerFetchResponse.Restart restart =
        new FollowerFetchResponse.Restart(
            TOPIC, 3, 4, new RemoteStart(5, 6, ByteBuffer.wrap(new byte[] {7, 8})));
    ByteBuffer whole = ByteBuffer.allocate(100);
    PeerFrame.writeAnswer(whole, 9, restart);
    whole.put(restart.start().state().duplicate()).flip().getInt();
    PeerFrame.Answer read = (PeerFrame.Answer) PeerFrame.readAtFollower(whole);
    assertThat(read.toAnswer(TOPIC, 3)).isEqualTo(restart);
    FollowerFetchResponse.Records progress =
        new FollowerFetchResponse.Records(TOPIC, 3, 4, 5, 6, 7, RecordsSlice.EMPTY);
    assertThat(readAnswer(progress)).isEqualTo(progress);
  }

  @Test
  void purgeMarksAreReadAsWritten() {
    PurgeMark mark = new PurgeMark(7, -8);
    FollowerFetchRequest fetch =
        new FollowerFetchRequest(
            TOPIC, 3, 4, 5, 2, 5, 100, 0, FollowerFetchRequest.Purpose.REPLICATE, mark, null);
    FollowerFetchResponse purged = new FollowerFetchResponse.Purged(TOPIC, 3, 4, mark);

    assertThat(PeerFrame.readAtLeader(frame(to -> PeerFrame.writeFetch(to, 9, fetch))))
        .isEqualTo(new PeerFrame.FetchFrame(9, fetch));
    assertThat(readAnswer(purged)).isEqualTo(purged);
  }

  @Test
  void aResponseAboutUnverifiableRecordsIsReadAsItWasWritten() {
    FollowerFetchResponse unverifiable = new FollowerFetchResponse.Unverifiable(TOPIC, 3, 4);

    assertThat(readAnswer(unverifiable)).isEqualTo(unverifiable);
  }

  @Test
  void recordsAreTheBytesAfterTheHeader() throws Exception {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    PeerFrame.writeAnswer(
        bytes, 9, new FollowerFetchResponse.Records(TOPIC, 3, 4, 5, 6, 7, slice(2)));
    bytes.put((byte) 7).put((byte) 8).flip().getInt();

    PeerFrame.Records read = (PeerFrame.Records) PeerFrame.readAtFollower(bytes);

    assertThat(read.records().toByteBuffer()).isEqualTo(ByteBuffer.wrap(new byte[] {7, 8}));
  }

  @Test
  void invalidLengthsTypesAndValuesAreRejected() {
    refuses(PeerFrame::readAtLeader, "");
    refuses(PeerFrame::readAtLeader, "00");
    refuses(PeerFrame::readAtLeader, "10" + "00".repeat(40));
    refuses(PeerFrame::readAtLeader, "2000");
    refuses(PeerFrame::readAtLeader, "01" + "00".repeat(55));
    refuses(PeerFrame::readAtLeader, "01" + "00".repeat(56)); // max bytes 0
    refuses(PeerFrame::readAtFollower, "01" + "00".repeat(56));
    refuses(PeerFrame::readAtFollower, "10" + "00".repeat(28)); // records without a record
    refuses(PeerFrame::readAtFollower, "11" + "00".repeat(29));
    refuses(PeerFrame::readAtFollower, "11" + "00".repeat(8) + "ff" + "00".repeat(19));
    refuses(PeerFrame::readAtFollower, "13" + "00".repeat(15));
    refuses(PeerFrame::readAtFollower, "14" + "00".repeat(28)); // a start without its state
    refuses(PeerFrame::readAtFollower, "14" + "00".repeat(12) + "ff" + "00".repeat(40));
  }

  @Test
  void noBytesDoMoreThanBeRefused() {
    byte[] types = {1, 2, 16, 17, 18, 19, 20, 32};
    Seeds.forEach(
        PeerFrameTest.class,
        2_000,
        seed -> {
          Random random = Seeds.random(seed);
          byte[] bytes = new byte[random.nextInt(80)];
          random.nextBytes(bytes);
          if (bytes.length > 0 && random.nextBoolean()) {
            bytes[0] = types[random.nextInt(types.length)];
          }
          readOrRefuse(PeerFrame::readAtLeader, bytes);
          readOrRefuse(PeerFrame::readAtFollower, bytes);
          readOrRefuse(PeerHandshake::readRequest, bytes);
          readOrRefuse(PeerHandshake::readResponse, bytes);
        });
  }

  @Test
  void aDigestAndItsRequestSurviveTheWire() {
    OffsetRange offsets = new OffsetRange(5, 70);
    for (DigestRequest.Occasion occasion : DigestRequest.Occasion.values()) {
      FollowerFetchRequest fetch =
          FollowerFetchRequest.forDigest(
              new TopicIdPartition(TOPIC, "t", 3),
              4,
              new DigestRequest(
                  occasion, new DigestScope(offsets, new KeyHashRange(-1, 2, 3), 6, true)));
      assertThat(PeerFrame.readAtLeader(frame(to -> PeerFrame.writeFetch(to, 9, fetch))))
          .isEqualTo(new PeerFrame.FetchFrame(9, fetch));
    }
    FollowerFetchResponse digest =
        new FollowerFetchResponse.Digest(TOPIC, 3, 4, new LogDigest(offsets, 8, 9, true, 6, -7));
    assertThat(readAnswer(digest)).isEqualTo(digest);
  }

  private static void readOrRefuse(Function<ByteBuffer, Object> reader, byte[] bytes) {
    try {
      assertThat(reader.apply(ByteBuffer.wrap(bytes))).isNotNull();
    } catch (PeerProtocolException e) {
      assertThat(e).hasMessageMatching(".+");
    }
  }

  private static void refuses(Function<ByteBuffer, PeerFrame> reader, String hex) {
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    assertThatThrownBy(() -> reader.apply(bytes)).isInstanceOf(PeerProtocolException.class);
  }

  private static FollowerFetchResponse readAnswer(FollowerFetchResponse answer) {
    PeerFrame.Answer read =
        (PeerFrame.Answer)
            PeerFrame.readAtFollower(frame(to -> PeerFrame.writeAnswer(to, 9, answer)));
    assertThat(read.fetchId()).isEqualTo(9);
    return read.toAnswer(TOPIC, 3);
  }

  private static String hex(Consumer<ByteBuffer> writer) {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    writer.accept(bytes);
    byte[] written = new byte[bytes.flip().remaining()];
    bytes.get(written);
    return HexFormat.of().formatHex(written);
  }

  /** The written bytes, without the length prefix. */
  private static ByteBuffer frame(Consumer<ByteBuffer> writer) {
    ByteBuffer bytes = ByteBuffer.allocate(200);
    writer.accept(bytes);
    bytes.flip();
    assertThat(bytes.getInt()).isEqualTo(bytes.remaining());
    return bytes;
  }

  private static RecordsSlice slice(int bytes) {
    return new MemoryRecordsSlice(ByteBuffer.allocate(bytes));
  }
}
