package dev.ritsem.client.internal.browse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.client.internal.browse.RecordSearch.Step;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Searches of a topic whose partition changes meanwhile. */
class RecordSearchTest {
  private static final String TOPIC = "orders";
  private static final Uuid ID = new Uuid(1, 1);
  private static final long LIMIT_S = 60;

  /** The timestamp of all records. */
  private static final long TIME_MS = 5;

  /** More steps than a search needs for one record. */
  private static final int STEPS_MAX = 20;

  // The partition. Its leader has the offsets as the values of its records.
  private int leader = 1;
  private long start;
  private long end = 2;
  private boolean searchesByTimeFail;
  private Header[] headers = {};
  private RecordFilter filter = RecordFilter.ALL;

  @Test
  void newRecordsAreFoundAfterTheLeaderHasMoved() throws Exception {
    RecordSearch search = search(true);
    assertThat(values(search, 2)).containsExactly("0", "1");

    leader = 2;
    end = 3;

    assertThat(values(search, 1)).containsExactly("2");
  }

  @Test
  void aSearchGoesOnAtTheNewLeader() throws Exception {
    RecordSearch search = search(false);
    next(search);

    leader = 2;

    assertThat(values(search, 2)).containsExactly("0", "1");
  }

  @Test
  void aSearchGoesOnAfterRecordsThatWereDeletedMeanwhile() throws Exception {
    RecordSearch search = search(false);
    next(search);

    start = 1;

    assertThat(values(search, 1)).containsExactly("1");
  }

  /** For example because old records are in a remote storage that is down. */
  @Test
  void aSearchByTimeDoesNotSkipWhatCannotBeLookedUp() throws Exception {
    searchesByTimeFail = true;

    assertThat(values(search(false, 1), 2)).containsExactly("0", "1");
  }

  @Test
  void aSearchByTimeWithoutNewerRecordsEnds() throws Exception {
    Step begun = next(search(false, 1));

    assertThat(begun.progress().done()).isTrue();
    assertThat(begun.progress().total()).isZero();
  }

  @Test
  void theHeadersOfAMatchAreShortenedTogether() throws Exception {
    headers = new Header[100];
    Arrays.fill(headers, new RecordHeader("zeros", new byte[60_000]));
    RecordSearch search = search(false);
    next(search);

    assertThat(next(search).records()).hasSize(2).allMatch(one -> one.characters() < 50_000);
  }

  @Test
  void theFirstRecordThatIsTooLargeToFilterIsNamed() throws Exception {
    headers =
        new Header[] {new RecordHeader("long", ("x".repeat(5_000_000) + "needle").getBytes(UTF_8))};
    filter = RecordFilter.parse("needle");
    RecordSearch search = search(false);
    next(search);

    assertThat(next(search).progress().missing())
        .singleElement()
        .asString()
        .contains("offset 0 of orders-0", "too large");
  }

  @Test
  void recordsThatDoNotMatchEndAStepToo() throws Exception {
    headers = new Header[30];
    Arrays.fill(headers, new RecordHeader("zeros", new byte[60_000]));
    end = 5;
    filter = RecordFilter.parse("4");
    RecordSearch search = search(false);
    next(search);

    assertThat(next(search).progress().searched()).isEqualTo(3);
    assertThat(values(search, 1)).containsExactly("4");
  }

  private RecordSearch search(boolean follow) {
    return search(follow, 0);
  }

  private RecordSearch search(boolean follow, long fromMs) {
    return new RecordSearch(
        new ClusterReader(this::respond, new BrokerId(1), Runnable::run),
        new RecordSearch.Query(TOPIC, null, filter, 0, null, fromMs, Long.MAX_VALUE, 100, follow),
        null,
        new ManualClock(0),
        (delayMs, task) -> task.run());
  }

  private static List<String> values(RecordSearch search, int count) throws Exception {
    List<String> values = new ArrayList<>();
    for (int steps = 0; values.size() < count && steps < STEPS_MAX; steps++) {
      next(search).records().forEach(record -> values.add(record.value().text()));
    }
    return values;
  }

  private static Step next(RecordSearch search) throws Exception {
    return search.next().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
  }

  private CompletionStage<ApiMessage> respond(
      BrokerId broker, ApiKeys api, ApiMessage request, short version) {
    boolean leads = broker.value() == leader;
    return CompletableFuture.completedFuture(
        switch (api) {
          case METADATA -> metadata();
          case DESCRIBE_CLUSTER -> new DescribeClusterResponseData().setClusterId("c");
          case DESCRIBE_QUORUM -> new DescribeQuorumResponseData();
          case LIST_OFFSETS -> offsets((ListOffsetsRequestData) request, leads);
          case FETCH -> records((FetchRequestData) request, leads);
          default -> throw new IllegalArgumentException("not expected: " + api);
        });
  }

  private MetadataResponseData metadata() {
    MetadataResponseData metadata = new MetadataResponseData();
    metadata
        .topics()
        .add(
            new MetadataResponseTopic()
                .setName(TOPIC)
                .setTopicId(ID)
                .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(leader))));
    return metadata;
  }

  private ListOffsetsResponseData offsets(ListOffsetsRequestData request, boolean leads) {
    long timestamp = request.topics().get(0).partitions().get(0).timestamp();
    if (timestamp >= 0) {
      return offsets(
          searchesByTimeFail
              ? new ListOffsetsPartitionResponse().setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code())
              : new ListOffsetsPartitionResponse().setOffset(ClusterReader.NONE));
    }
    return offsets(
        leads
            ? new ListOffsetsPartitionResponse()
                .setOffset(timestamp == ClusterReader.START ? start : end)
            : new ListOffsetsPartitionResponse()
                .setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code()));
  }

  private static ListOffsetsResponseData offsets(ListOffsetsPartitionResponse partition) {
    return new ListOffsetsResponseData()
        .setTopics(
            List.of(
                new ListOffsetsTopicResponse().setName(TOPIC).setPartitions(List.of(partition))));
  }

  private FetchResponseData records(FetchRequestData request, boolean leads) {
    long from = request.topics().get(0).partitions().get(0).fetchOffset();
    PartitionData partition = new PartitionData();
    if (!leads) {
      partition.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
    } else if (from < start) {
      partition.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
    } else {
      SimpleRecord[] records =
          LongStream.range(from, end)
              .mapToObj(offset ->
                  new SimpleRecord(TIME_MS, null, String.valueOf(offset).getBytes(UTF_8), headers))
              .toArray(SimpleRecord[]::new);
      partition.setRecords(MemoryRecords.withRecords(from, Compression.NONE, records));
    }
    return new FetchResponseData()
        .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(partition))));
  }
}
