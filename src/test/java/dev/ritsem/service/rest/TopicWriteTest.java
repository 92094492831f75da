package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.junit.jupiter.api.Test;

class TopicWriteTest {
  @Test
  void eachPartitionGetsItsRecordsInOrder() {
    TopicWrite write = write(new int[] {1, 0, 1}, "a", "b", "c");
    assertThat(values(write, 0)).containsExactly("b");
    assertThat(values(write, 1)).containsExactly("a", "c");

    assertThat(write.onResponse(1, stored(70))).isTrue();
    assertThat(write.onResponse(0, stored(5))).isTrue();

    assertThat(write.isDone()).isTrue();
    assertThat(write.results()).map(WrittenRecord::offset).containsExactly(70L, 5L, 71L);
  }

  @Test
  void aPartitionHasOneBatchUnderWay() {
    TopicWrite write = write(new int[] {0, 0}, "a".repeat(800_000), "b".repeat(200_000));
    assertThat(values(write, 0)).hasSize(1);

    write.onResponse(0, stored(0));

    assertThat(values(write, 0)).containsExactly("b".repeat(200_000));
  }

  @Test
  void theSameBatchIsSentAgainUntilItIsStored() {
    TopicWrite write = write(new int[] {0, 0}, "a", "b");

    assertThat(write.onResponse(0, refused(ErrorCode.NOT_LEADER_OR_FOLLOWER))).isFalse();
    write.onSilence(0);

    assertThat(values(write, 0)).containsExactly("a", "b");
    write.giveUp();
    assertThat(write.isDone()).isTrue();
    assertThat(write.results())
        .allSatisfy(
            record -> {
              assertThat(record.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
              assertThat(record.message()).contains("perhaps stored", "partition 0");
            });
  }

  @Test
  void onlyTheRecordThatIsTooLargeFails() {
    TopicWrite write = write(new int[] {0, 0, 0}, "a", "large", "c");

    write.onResponse(0, refused(ErrorCode.MESSAGE_TOO_LARGE));
    assertThat(values(write, 0)).containsExactly("a");
    write.onResponse(0, stored(0));
    assertThat(values(write, 0)).containsExactly("large", "c");
    write.onResponse(0, refused(ErrorCode.MESSAGE_TOO_LARGE));
    write.onResponse(0, refused(ErrorCode.MESSAGE_TOO_LARGE));
    write.onResponse(0, stored(1));

    assertThat(write.results()).map(WrittenRecord::offset).containsExactly(0L, -1L, 1L);
    assertThat(write.results().get(1).message()).contains("max.message.bytes");
  }

  @Test
  void onlyTheRecordsThatTheBrokerNamesFail() {
    TopicWrite write = write(new int[] {0, 0}, "without a key", "b");

    write.onResponse(
        0,
        refused(ErrorCode.INVALID_RECORD)
            .setErrorMessage("some records are invalid")
            .setRecordErrors(
                List.of(
                    new BatchIndexAndErrorMessage()
                        .setBatchIndex(0)
                        .setBatchIndexErrorMessage("it needs a key"))));

    assertThat(values(write, 0)).containsExactly("b");
    write.onResponse(0, stored(8));
    assertThat(write.results().get(0).message()).isEqualTo("it needs a key");
    assertThat(write.results().get(1).offset()).isEqualTo(8);
  }

  @Test
  void aPartitionThatDoesNotExistFailsOnlyItsRecords() {
    TopicWrite write = write(new int[] {-1, 0}, "a", "b");
    write.onResponse(0, stored(0));

    assertThat(write.results())
        .map(WrittenRecord::error)
        .containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.NONE);
  }

  private static TopicWrite write(int[] partitions, String... values) {
    return new TopicWrite(
        Stream.of(values)
            .map(value -> new RecordToWrite(null, null, UTF_8.encode(value), List.of(), null))
            .toList(),
        partitions);
  }

  private static List<String> values(TopicWrite write, int partition) {
    return Objects.requireNonNull(write.next().get(partition)).stream()
        .map(record -> text(Objects.requireNonNull(record.value())))
        .toList();
  }

  private static String text(ByteBuffer bytes) {
    return UTF_8.decode(bytes.duplicate()).toString();
  }

  private static PartitionProduceResponse stored(long offset) {
    return new PartitionProduceResponse().setIndex(0).setBaseOffset(offset);
  }

  private static PartitionProduceResponse refused(ErrorCode error) {
    return new PartitionProduceResponse().setErrorCode(error.code());
  }
}
