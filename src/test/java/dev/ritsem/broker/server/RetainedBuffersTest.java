package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.wire.transport.ConnectionMemory;
import dev.ritsem.wire.transport.RequestMemory;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class RetainedBuffersTest {
  @Test
  void aFrameThatTakesAChunkOfThePoolIsChargedTheRestOfIt() {
    RequestMemory requests = new RequestMemory(Long.MAX_VALUE);
    RetainedBuffers buffers = new RetainedBuffers(new ConnectionMemory(requests));

    Runnable release = buffers.retain(Unpooled.buffer(2_100_000), 2_100_000);
    assertThat(requests.reservedBytes()).isEqualTo((4 << 20) - 2_100_000);

    release.run();
    assertThat(requests.reservedBytes()).isZero();
  }
}
