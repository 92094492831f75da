package dev.ritsem.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HttpCallTest {
  private final MemoryBudget budget = new MemoryBudget(100 << 20);
  private final CallMemory memory = new CallMemory(budget.transients(), "eve");

  /** A handler may keep a copy of any part while it waits for a broker. */
  @Test
  void aBodyOfManyElementsIsChargedAsATreeUntilItsRequestEnds() {
    assertThat(withElements(90_000).json().path("all")).hasSize(90_000);
    assertThat(budget.used()).isGreaterThan(8_000_000);

    memory.release();

    assertThat(budget.used()).isZero();
  }

  @Test
  void withoutMemoryOnlySmallTreesAreRead() {
    var _ = budget.transients().pin("eve", budget.limit());

    assertThat(withElements(100).json().path("all")).hasSize(100);
    assertThatThrownBy(withElements(10_000)::json)
        .isInstanceOfSatisfying(
            HttpException.class, refusal -> assertThat(refusal.status()).isEqualTo(429));
  }

  private HttpCall withElements(int count) {
    RequestAccess access = new RequestAccess(new SomeRequest("eve"), null).charging(memory);
    return new HttpCall(Map.of(), Map.of(), EmptyHttpHeaders.INSTANCE, access, false)
        .with(("{\"all\":[" + "0,".repeat(count - 1) + "0]}").getBytes(UTF_8));
  }
}
