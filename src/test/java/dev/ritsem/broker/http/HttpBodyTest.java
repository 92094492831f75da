package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class HttpBodyTest {
  private static final int BYTES_MAX = 1 << 20;

  @Test
  void manyTinyPartsAreRefused() {
    assertThat(inParts(1_000, 1)).isCompleted();
    assertThat(inParts(10_000, 64)).isCompleted();
    assertThat(inParts(10_000, 1)).isCompletedExceptionally();
  }

  private static CompletionStage<Integer> inParts(int count, int bytesEach) {
    HttpBody body =
        new HttpBody(BYTES_MAX, 0, new SharedBudget<String>(BYTES_MAX).claim("user", 0, () -> {}));
    for (int i = 0; i < count && !body.isComplete(); i++) {
      body.add(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytesEach])));
    }
    body.add(LastHttpContent.EMPTY_LAST_CONTENT);
    return body.whole();
  }
}
