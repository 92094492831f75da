package dev.ritsem.wire.transport;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.server.HeldHandler;
import dev.ritsem.broker.server.HeldHandler.Held;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.ServerFixture;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.ResponseDecoder;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The limits of the socket server: memory, invalid and slow frames, idle connections, and clients
 * that do not read.
 */
class SocketServerLimitsTest {
  private static final int METADATA_VERSION = 12;
  private static final int PRODUCE_VERSION = 9;
  private static final int FETCH_VERSION = 12;

  @Test
  void theNumberOfUnansweredRequestsIsLimited() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture =
            ServerFixture.serving(Map.of("ritsem.connection.requests.max", "5"), handler);
        RawClient client = fixture.connect()) {
      for (int i = 0; i < 200; i++) {
        client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      }
      for (int i = 1; i <= 200; i++) {
        Held<MetadataRequestData> next = handler.next();
        assertThat(handler.waiting()).isLessThan(5);
        next.reply().send(new MetadataResponseData());
        assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(i);
      }
      await("all memory is given back", () -> fixture.server.requestBytes() == 0);
    }
  }

  @Test
  void framesAreCompleteForAnyReadSizes() throws Exception {
    HeldHandler<ProduceRequestData> handler = new HeldHandler<>(ApiKeys.PRODUCE);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler)) {
      Seeds.forEach(
          SocketServerLimitsTest.class,
          12,
          seed -> {
            try (RawClient client = fixture.connect()) {
              sendAndCompareFrames(client, handler, Seeds.random(seed));
            } catch (IOException | InterruptedException e) {
              throw new AssertionError(e);
            }
          });
      await("all memory is given back", () -> fixture.server.requestBytes() == 0);
    }
  }

  private static void sendAndCompareFrames(
      RawClient client, HeldHandler<ProduceRequestData> handler, Random random)
      throws IOException, InterruptedException {
    List<ByteBuffer> sent = new ArrayList<>();
    ByteBuffer stream = ByteBuffer.allocate(6_000_000);
    for (int i = 0; i < 8; i++) {
      byte[] records = new byte[random.nextInt(random.nextBoolean() ? 200 : 600_000)];
      random.nextBytes(records);
      sent.add(ByteBuffer.wrap(records));
      stream.put(
          RequestEncoder.encode(
              ApiKeys.PRODUCE, (short) PRODUCE_VERSION, i, "c", produce(records)));
    }
    stream.flip();
    while (stream.hasRemaining()) {
      int count =
          Math.min(stream.remaining(), 1 + random.nextInt(random.nextBoolean() ? 5 : 99_999));
      client.sendBytes(stream.duplicate().limit(stream.position() + count));
      stream.position(stream.position() + count);
    }
    for (ByteBuffer records : sent) {
      Held<ProduceRequestData> held = handler.next();
      assertThat(recordsOf(held.request()).compareTo(records)).isZero();
      held.reply().send(new ProduceResponseData());
      client.receive(ApiKeys.PRODUCE, PRODUCE_VERSION);
    }
  }

  @Test
  void anAnnouncedLengthReservesAlmostNoMemory() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    List<RawClient> liars = new ArrayList<>();
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler)) {
      for (int i = 0; i < 100; i++) {
        RawClient liar = fixture.connect();
        liars.add(liar);
        liar.sendBytes(ByteBuffer.allocate(24).putInt(95_000_000).rewind());
      }
      await("all hundred have begun", () -> fixture.server.requestBytes() >= 100 * 20);
      assertThat(fixture.server.requestBytes()).isLessThan(7_000_000);
      try (RawClient honest = fixture.connect()) {
        honest.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
        handler.next().reply().send(new MetadataResponseData());
        honest.receive(ApiKeys.METADATA, METADATA_VERSION);
      }
    } finally {
      for (RawClient liar : liars) {
        liar.close();
      }
    }
  }

  @Test
  void framesThatExceedTheMemoryTogetherAreReadOneAfterTheOther() throws Exception {
    HeldHandler<ProduceRequestData> handler =
        HeldHandler.answering(
            ApiKeys.PRODUCE, (request, reply) -> reply.send(new ProduceResponseData()));
    try (ServerFixture fixture =
        ServerFixture.serving(Map.of("queued.max.request.bytes", "100000"), handler)) {
      List<RawClient> clients = new ArrayList<>();
      List<Thread> senders = new ArrayList<>();
      AtomicInteger answered = new AtomicInteger();
      for (int i = 0; i < 6; i++) {
        RawClient client = fixture.connect();
        clients.add(client);
        Thread sender =
            new Thread(() -> {
              try {
                for (int n = 0; n < 5; n++) {
                  client.ask(ApiKeys.PRODUCE, PRODUCE_VERSION, produce(new byte[3_000_000]));
                  answered.incrementAndGet();
                }
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });
        sender.start();
        senders.add(sender);
      }
      for (Thread sender : senders) {
        sender.join(TimeUnit.SECONDS.toMillis(60));
      }
      assertThat(answered).hasValue(30);
      await("all memory is given back", () -> fixture.server.requestBytes() == 0);
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void invalidLengthsCloseOnlyTheirConnection() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture =
            ServerFixture.serving(Map.of("socket.request.max.bytes", "1000"), handler);
        RawClient honest = fixture.connect()) {
      for (int length : new int[] {-1, Integer.MIN_VALUE, 1001, Integer.MAX_VALUE}) {
        try (RawClient liar = fixture.connect()) {
          liar.sendBytes(ByteBuffer.allocate(8).putInt(length).rewind());
          assertThat(liar.isClosedByServer()).isTrue();
        }
      }
      assertThat(fixture.server.counters().connectionsClosedFaulty()).isEqualTo(4);
      honest.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      handler.next().reply().send(new MetadataResponseData());
      honest.receive(ApiKeys.METADATA, METADATA_VERSION);
    }
  }

  @Test
  void framesThatAreNoRequestsCloseTheConnection() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler)) {
      AtomicInteger sent = new AtomicInteger();
      Seeds.forEach(
          SocketServerLimitsTest.class,
          50,
          seed -> {
            sent.incrementAndGet();
            Random random = Seeds.random(seed);
            byte[] noise = new byte[random.nextInt(100)];
            random.nextBytes(noise);
            try (RawClient client = fixture.connect()) {
              client.sendBytes(
                  ByteBuffer.allocate(4 + noise.length).putInt(noise.length).put(noise).flip());
              assertThat(client.isClosedByServer()).isTrue();
            } catch (IOException e) {
              throw new AssertionError(e);
            }
          });
      assertThat(
              fixture.server.counters().malformedRequests()
                  + fixture.server.counters().unsupportedRequests())
          .isEqualTo(sent.get());
      await("no connection is left", () -> fixture.server.connectionCount() == 0);
      assertThat(fixture.server.requestBytes()).isZero();
    }
  }

  @Test
  void aHandlerThatFailsClosesItsConnectionOnly() throws Exception {
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA,
            (request, reply) -> {
              throw new IllegalStateException("on purpose");
            });
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      assertThat(client.isClosedByServer()).isTrue();
      fixture.connect().close();
    }
  }

  @Test
  @Tag("pre-merge")
  void aConnectionThatBeginsAFrameAndStallsIsClosed() throws Exception {
    ManualClock clock = new ManualClock(1_000);
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture =
            new ServerFixture(clock, Map.of("connections.max.idle.ms", "-1"), handler);
        RawClient stalled = fixture.connect();
        RawClient silent = fixture.connect()) {
      stalled.sendBytes(ByteBuffer.allocate(10).putInt(1000).rewind());
      await("the frame has begun", () -> fixture.server.requestBytes() > 0);
      await(
          "the stalled one is closed",
          () -> {
            clock.advanceMs(31_000);
            return fixture.server.counters().connectionsClosedFaulty() == 1;
          });
      assertThat(stalled.isClosedByServer()).isTrue();
      silent.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      handler.next().reply().send(new MetadataResponseData());
      silent.receive(ApiKeys.METADATA, METADATA_VERSION);
    }
  }

  @Test
  @Tag("pre-merge")
  void anIdleConnectionIsClosedButNotOneThatWaitsForAResponse() throws Exception {
    ManualClock clock = new ManualClock(1_000);
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = new ServerFixture(clock, Map.of(), handler);
        RawClient idle = fixture.connect();
        RawClient waiting = fixture.connect()) {
      waiting.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      Held<MetadataRequestData> held = handler.next();
      await(
          "the idle one is closed",
          () -> {
            clock.advanceMs(601_000);
            return fixture.server.counters().connectionsClosedIdle() == 1;
          });
      assertThat(idle.isClosedByServer()).isTrue();
      held.reply().send(new MetadataResponseData());
      waiting.receive(ApiKeys.METADATA, METADATA_VERSION);
      assertThat(fixture.server.counters().connectionsClosedIdle()).isEqualTo(1);
    }
  }

  @Test
  void otherNodesConnectWhenClientsHaveAllConnections() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture =
            ServerFixture.serving(
                Map.of(
                    "listeners", "PLAINTEXT://127.0.0.1:0,BROKERS://127.0.0.1:0",
                    "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT",
                    "max.connections", "1"),
                handler);
        RawClient client = fixture.connect()) {
      fixture.server.offer("BROKERS", new UnusedUpgrade());
      await("the client is connected", () -> fixture.server.connectionCount() == 1);
      try (RawClient next = fixture.connect();
          RawClient node = new RawClient(fixture.server.port("BROKERS"))) {
        assertThat(next.isClosedByServer()).isTrue();
        for (RawClient connected : List.of(client, node)) {
          connected.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
          handler.next().reply().send(new MetadataResponseData());
          connected.receive(ApiKeys.METADATA, METADATA_VERSION);
        }
      }
    }
  }

  /** Marks a listener as one where other nodes connect. */
  private record UnusedUpgrade() implements ConnectionUpgrade {
    @Override
    public short apiKey() {
      return Short.MAX_VALUE;
    }

    @Override
    public int frameBytesMax() {
      return 1;
    }

    @Override
    public FrameConnection.@Nullable Receiver upgrade(
        ByteBuffer request, FrameConnection connection) {
      return null;
    }
  }

  @Test
  void connectionsBeyondTheLimitOfAnAddressAreRefused() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture =
        ServerFixture.serving(
            Map.of(
                "max.connections.per.ip", "0", "max.connections.per.ip.overrides", "127.0.0.1:2"),
            handler)) {
      RawClient first = fixture.connect();
      RawClient second = fixture.connect();
      await("both loops have counted", () -> fixture.server.connectionCount() == 2);
      try (second;
          RawClient third = fixture.connect()) {
        assertThat(third.isClosedByServer()).isTrue();
        first.close();
        await("the first is gone", () -> fixture.server.connectionCount() == 1);
        try (RawClient fourth = fixture.connect()) {
          fourth.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
          handler.next().reply().send(new MetadataResponseData());
          fourth.receive(ApiKeys.METADATA, METADATA_VERSION);
        }
      }
    }
  }

  @Test
  void recordSlicesAreSentInPlaceAndReleasedOnce() throws Exception {
    AtomicInteger released = new AtomicInteger();
    byte[] records = new byte[3_000_000];
    Seeds.random(7).nextBytes(records);
    HeldHandler<FetchRequestData> handler =
        HeldHandler.answering(
            ApiKeys.FETCH, (request, reply) -> reply.send(fetchResponse(3, records, released)));
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      for (int i = 0; i < 4; i++) {
        client.send(ApiKeys.FETCH, FETCH_VERSION, new FetchRequestData());
      }
      for (int i = 0; i < 4; i++) {
        ResponseDecoder.Decoded read = client.receive(ApiKeys.FETCH, FETCH_VERSION);
        assertThat(read.correlationId()).isEqualTo(i + 1);
        FetchResponseData response = (FetchResponseData) read.body();
        assertThat(response.responses().get(0).partitions())
            .hasSize(3)
            .allMatch(partition ->
                WireRecords.bytesOf(partition.records()).equals(ByteBuffer.wrap(records)));
      }
      await("each slice was released once", () -> released.get() == 12);
    }
  }

  @Test
  void aClientThatReadsNoResponsesIsNotReadFromAndItsSlicesAreReleased() throws Exception {
    AtomicInteger released = new AtomicInteger();
    AtomicInteger handled = new AtomicInteger();
    byte[] records = new byte[8_000_000];
    HeldHandler<FetchRequestData> handler =
        HeldHandler.answering(
            ApiKeys.FETCH,
            (request, reply) -> {
              handled.incrementAndGet();
              reply.send(fetchResponse(1, records, released));
            });
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler)) {
      try (RawClient client = fixture.connect()) {
        for (int i = 0; i < 50; i++) {
          client.send(ApiKeys.FETCH, FETCH_VERSION, new FetchRequestData());
        }
        await("the first is handled", () -> handled.get() > 0);
        client.receive(ApiKeys.FETCH, FETCH_VERSION);
        assertThat(handled.get()).isLessThan(10);
      }
      await("no connection is left", () -> fixture.server.connectionCount() == 0);
      await("each slice was released once", () -> released.get() == handled.get());
    }
  }

  /** The first request waits, and its client does not read what the others have made. */
  @Test
  void responsesThatWaitForEarlierOnesTakeMemory() throws Exception {
    HeldHandler<MetadataRequestData> slow = new HeldHandler<>(ApiKeys.METADATA);
    HeldHandler<ListGroupsRequestData> large =
        HeldHandler.answering(
            ApiKeys.LIST_GROUPS,
            (request, reply) ->
                reply.send(
                    new ListGroupsResponseData()
                        .setGroups(
                            List.of(
                                new ListGroupsResponseData.ListedGroup()
                                    .setGroupId("g".repeat(30_000))))));
    try (ServerFixture fixture =
            ServerFixture.serving(Map.of("ritsem.memory.budget.bytes", "3000000"), slow, large);
        RawClient modest = fixture.connect();
        RawClient greedy = fixture.connect()) {
      for (RawClient client : List.of(modest, greedy)) {
        client.send(ApiKeys.METADATA, 9, new MetadataRequestData());
        client.send(ApiKeys.LIST_GROUPS, 3, new ListGroupsRequestData());
      }
      Held<MetadataRequestData> first = slow.next();
      Held<MetadataRequestData> second = slow.next();
      for (int i = 0; i < 200; i++) {
        try {
          greedy.send(ApiKeys.LIST_GROUPS, 3, new ListGroupsRequestData());
        } catch (IOException e) {
          break; // closed while it sends
        }
      }

      await("only one connection is left", () -> fixture.server.connectionCount() == 1);
      first.reply().send(new MetadataResponseData());
      second.reply().send(new MetadataResponseData());
      modest.receive(ApiKeys.METADATA, 9);
      assertThat(modest.receive(ApiKeys.LIST_GROUPS, 3).body())
          .isInstanceOf(ListGroupsResponseData.class);
    }
  }

  /** Their responses may be large, and the client may read none. */
  @Test
  void aUsersCallsOfTheRegistryAreHandledOneAfterTheOther() throws Exception {
    HeldHandler<EnvelopeRequestData> calls = new HeldHandler<>(ApiKeys.ENVELOPE);
    HeldHandler<MetadataRequestData> other =
        HeldHandler.answering(
            ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData()));
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), calls, other);
        RawClient user = fixture.connect();
        RawClient broker = fixture.connect()) {
      for (int i = 0; i < 3; i++) {
        user.send(ApiKeys.ENVELOPE, 0, new EnvelopeRequestData().setRequestPrincipal(null));
      }
      for (int i = 0; i < 3; i++) {
        Held<EnvelopeRequestData> call = calls.next();
        broker.ask(ApiKeys.METADATA, 9, new MetadataRequestData());
        assertThat(calls.waiting()).isZero();
        call.reply().send(new EnvelopeResponseData());
        user.receive(ApiKeys.ENVELOPE, 0);
      }

      for (int i = 0; i < 3; i++) {
        broker.send(
            ApiKeys.ENVELOPE, 0, new EnvelopeRequestData().setRequestPrincipal(new byte[1]));
      }
      await("brokers pass on the calls of many", () -> calls.waiting() == 3);
    }
  }

  @Test
  void aTruncatedFileClosesTheConnection() throws Exception {
    HeldHandler<FetchRequestData> handler =
        HeldHandler.answering(
            ApiKeys.FETCH,
            (request, reply) ->
                reply.send(
                    fetchResponse(
                        new RecordsSlice() {
                          @Override
                          public int sizeInBytes() {
                            return 1000;
                          }

                          @Override
                          public boolean isInMemory() {
                            return false;
                          }

                          @Override
                          public long transferTo(WritableByteChannel channel, long position)
                              throws IOException {
                            throw new java.io.EOFException("truncated");
                          }

                          @Override
                          public ByteBuffer toByteBuffer() {
                            throw new UnsupportedOperationException();
                          }

                          @Override
                          public void copyTo(ByteBuffer target, int from) {
                            throw new UnsupportedOperationException();
                          }

                          @Override
                          public RecordsSlice first(int bytes) {
                            throw new UnsupportedOperationException();
                          }

                          @Override
                          public void release() {}
                        })));
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.FETCH, FETCH_VERSION, new FetchRequestData());
      assertThatThrownBy(client::receiveFrame).isInstanceOf(IOException.class);
    }
  }

  private static ProduceRequestData produce(byte[] records) {
    return new ProduceRequestData()
        .setTopicData(
            new ProduceRequestData.TopicProduceDataCollection(
                List.of(
                        new ProduceRequestData.TopicProduceData()
                            .setName("topic")
                            .setPartitionData(
                                List.of(
                                    new ProduceRequestData.PartitionProduceData()
                                        .setRecords(
                                            new WireRecords(
                                                new MemoryRecordsSlice(
                                                    ByteBuffer.wrap(records)))))))
                    .iterator()));
  }

  private static ByteBuffer recordsOf(ProduceRequestData request) {
    return WireRecords.bytesOf(
        request.topicData().iterator().next().partitionData().get(0).records());
  }

  private static FetchResponseData fetchResponse(
      int partitions, byte[] records, AtomicInteger released) {
    RecordsSlice[] slices = new RecordsSlice[partitions];
    for (int i = 0; i < partitions; i++) {
      slices[i] = new CountedSlice(new MemoryRecordsSlice(ByteBuffer.wrap(records)), released);
    }
    return fetchResponse(slices);
  }

  private static FetchResponseData fetchResponse(RecordsSlice... slices) {
    List<FetchResponseData.PartitionData> partitions = new ArrayList<>();
    for (RecordsSlice slice : slices) {
      partitions.add(
          new FetchResponseData.PartitionData()
              .setPartitionIndex(partitions.size())
              .setRecords(new WireRecords(slice)));
    }
    return new FetchResponseData()
        .setResponses(
            List.of(
                new FetchResponseData.FetchableTopicResponse()
                    .setTopic("topic")
                    .setPartitions(partitions)));
  }

  /** Counts its release. */
  private record CountedSlice(RecordsSlice slice, AtomicInteger released) implements RecordsSlice {
    @Override
    public boolean isInMemory() {
      return slice.isInMemory();
    }

    @Override
    public int sizeInBytes() {
      return slice.sizeInBytes();
    }

    @Override
    public long transferTo(WritableByteChannel channel, long position) throws IOException {
      return slice.transferTo(channel, position);
    }

    @Override
    public ByteBuffer toByteBuffer() throws IOException {
      return slice.toByteBuffer();
    }

    @Override
    public void copyTo(ByteBuffer target, int from) throws IOException {
      slice.copyTo(target, from);
    }

    @Override
    public RecordsSlice first(int bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void release() {
      released.incrementAndGet();
      slice.release();
    }
  }
}
