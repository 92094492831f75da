package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BoundedBodyTest {
  @Test
  void aBodyKeepsNothingOnceItIsTaken() {
    BoundedBody body = new BoundedBody(100, new AtomicLong());
    body.onNext(List.of(ByteBuffer.wrap(new byte[] {1, 2, 3})));
    body.onComplete();

    assertThat(body.take()).containsExactly(1, 2, 3);
    assertThat(body.take()).isEmpty();
  }
}
