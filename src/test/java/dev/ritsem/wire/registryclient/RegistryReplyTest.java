package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.OperationLimit;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegistryReplyTest {
  @Test
  void aListingThatWouldTakeTooMuchOfTheHeapIsRefused() {
    String name = "s".repeat(1_000);
    List<String> names =
        Collections.nCopies((int) (OperationLimit.HTTP_RESPONSE.bytes() / name.length()), name);

    assertThatThrownBy(() -> RegistryReply.json(names))
        .isInstanceOfSatisfying(
            RegistryException.class, refused -> assertThat(refused.status()).isEqualTo(413));
  }
}
