package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.Allocations;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FieldWriterTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 50, 65_523, 65_524, 65_525, 200_000})
  void aMessageIsEncodedUpToItsLimit(int length) {
    Consumer<FieldWriter> fields = out -> out.int32(-1).bytes(new byte[length]).int32(-2);
    FieldWriter unlimited = new FieldWriter(false);
    fields.accept(unlimited);
    byte[] expected = unlimited.toBytes();

    assertThat(FieldWriter.encode(false, expected.length, fields)).isEqualTo(expected);
    assertThatThrownBy(() -> FieldWriter.encode(false, expected.length - 1, fields))
        .isInstanceOf(ValueTooLarge.class);
  }

  @Test
  void aLargeMessageIsAllocatedOnce() throws Exception {
    byte[] part = new byte[1_000];
    Consumer<FieldWriter> fields =
        out -> {
          for (int i = 0; i < 5_000; i++) {
            out.bytes(part);
          }
        };

    assertThat(Allocations.bytesOf(() -> FieldWriter.encode(true, 32 << 20, fields)))
        .isLessThan(5_500_000);
  }
}
