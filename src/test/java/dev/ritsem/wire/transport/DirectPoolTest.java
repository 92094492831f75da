package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectPoolTest {
  private static final int CHUNK_BYTES = 4 << 20;
  private static final int POOL_BYTES = 4 * CHUNK_BYTES;

  /** Ever larger buffers do not fit between the few that remain of the earlier ones. */
  @Test
  void aFewBuffersCannotKeepChunksWithoutEnd() {
    PooledByteBufAllocator pool = new DirectPool(1, POOL_BYTES);
    List<ByteBuf> kept = new ArrayList<>();
    for (int capacity = 8_192; capacity <= CHUNK_BYTES; capacity *= 8) {
      List<ByteBuf> all = allocate(pool, 3 * CHUNK_BYTES / capacity, capacity);
      for (int i = 0; i < all.size(); i++) {
        if (i % 8 == 0) {
          kept.add(all.get(i));
        } else {
          all.get(i).release();
        }
      }
    }
    long used = pool.metric().usedDirectMemory();
    kept.forEach(ByteBuf::release);

    assertThat(used).isLessThanOrEqualTo(POOL_BYTES + CHUNK_BYTES);
  }

  @Test
  void buffersArePooledAgainOnceThereIsRoom() {
    PooledByteBufAllocator pool = new DirectPool(1, POOL_BYTES);
    List<ByteBuf> burst = allocate(pool, 24, 1 << 20);
    assertThat(burst.get(23).alloc()).isNotSameAs(pool);
    burst.forEach(ByteBuf::release);

    List<ByteBuf> later = allocate(pool, 3, 1 << 20);

    assertThat(later.get(2).alloc()).isSameAs(pool);
    later.forEach(ByteBuf::release);
  }

  private static List<ByteBuf> allocate(PooledByteBufAllocator pool, int count, int capacity) {
    return Stream.generate(() -> pool.directBuffer(capacity)).limit(count).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {65_537, 530_000, 1 << 20, 1_050_000, 1_320_000, 2_100_000, 4_200_000})
  void aBufferIsChargedWhatNettyTakesForIt(int capacity) {
    PooledByteBufAllocator pool = DirectPool.create(1);
    List<ByteBuf> buffers = new ArrayList<>(List.of(pool.directBuffer(capacity)));
    long chunk = pool.metric().usedDirectMemory();
    while (pool.metric().usedDirectMemory() == chunk) {
      buffers.add(pool.directBuffer(capacity));
    }
    buffers.forEach(ByteBuf::release);

    assertThat(DirectPool.bytesTaken(capacity)).isEqualTo(chunk / (buffers.size() - 1));
  }

  /** Only a full garbage collection would free the pools of many stopped nodes. */
  @Test
  void theNextNodeGetsThePoolOfOneThatHasStopped() {
    // No other test has so many loops.
    int count = 11;
    EventLoops first = EventLoops.of(count);
    EventLoops beside = EventLoops.of(count);
    close(first);
    close(first);
    EventLoops next = EventLoops.of(count);
    EventLoops another = EventLoops.of(count);
    List.of(beside, next, another).forEach(DirectPoolTest::close);

    assertThat(next.allocator()).isSameAs(first.allocator());
    assertThat(List.of(beside.allocator(), next.allocator(), another.allocator()))
        .doesNotHaveDuplicates();
  }

  private static void close(EventLoops loops) {
    loops.close(Duration.ZERO).toCompletableFuture().join();
  }
}
