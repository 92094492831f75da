package dev.ritsem.wire.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.ClientNames;
import java.util.Optional;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Test;

class PayerTagTest {
  @Test
  void aRequestNamesItsPayer() {
    assertThat(sentWith("User:alice")).contains("User:alice");
  }

  /** Any client can send the tag, and decoding takes several times its size. */
  @Test
  void aHugeNameIsNotDecoded() {
    ProduceRequestData request = new ProduceRequestData();
    PayerTag.add(request, "");
    request
        .unknownTaggedFields()
        .replaceAll(tag -> new RawTaggedField(tag.tag(), new byte[1 << 20]));

    assertThat(PayerTag.in(request).isPresent()).isFalse();
  }

  /** Otherwise the node that sends the request would pay. */
  @Test
  void aUserWithALongNamePaysUnderItsAccount() {
    String user = "User:" + "😀".repeat(5_000);

    assertThat(sentWith(user)).contains(ClientNames.account(user));
    assertThat(sentWith(ClientNames.account(user))).isEqualTo(sentWith(user));
    assertThat(sentWith(user + "2")).isNotEqualTo(sentWith(user));
  }

  /** The budget keeps the name with each account, and does not charge for it. */
  @Test
  void anInventedPayerIsShort() {
    ProduceRequestData request = new ProduceRequestData();
    PayerTag.add(request, "");
    request.unknownTaggedFields().replaceAll(tag -> new RawTaggedField(tag.tag(), new byte[4_000]));

    assertThat(PayerTag.in(request).map(String::length).orElse(0)).isLessThanOrEqualTo(128);
  }

  private static Optional<String> sentWith(String account) {
    ProduceRequestData request = new ProduceRequestData();
    PayerTag.add(request, account);
    return PayerTag.in(request);
  }
}
