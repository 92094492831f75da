package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectPoolTest {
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
}
