package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.testing.ManualClock;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SchemaCacheTest {
  private final ManualClock clock = new ManualClock(0);
  private final MemoryBudget budget = new MemoryBudget(10_000_000);
  private final SchemaCache<Integer, String> cache = new SchemaCache<>(1_000_000, budget, clock);
  private final long third = cache.charactersMax() / 3;

  @Test
  void aSchemaWeighsWhatItWasMeasuredToTake() {
    long bytesPerCharacter = 1_000_000 / cache.charactersMax();

    assertThat(
            SchemaType.PROTOBUF.weight("map<int32,M> f1000=1000;", List.of())
                - SchemaType.PROTOBUF.weight("", List.of()))
        .isGreaterThan(1_520 / bytesPerCharacter);
    assertThat(SchemaType.PROTOBUF.weight("", List.of())).isGreaterThan(23_000 / bytesPerCharacter);
    assertThat(SchemaType.JSON.weight("[]", List.of())).isGreaterThan(104 / bytesPerCharacter);
  }

  /** The numbers are heap measurements. */
  @Test
  void whatParsingExpandsIsWeighed() throws Exception {
    String prefix = "p".repeat(490);
    assertThat(
            bytes(
                SchemaType.PROTOBUF,
                "syntax='proto3';package %s;message M{%s}"
                    .formatted(prefix, repeated(10_000, "M x%1$d=%1$d;", ""))))
        .isGreaterThan(16_000_000);
    assertThat(
            bytes(
                SchemaType.AVRO,
                "{'type':'fixed','size':1,'name':'%s.F','aliases':[%s]}"
                    .formatted(prefix, repeated(12_000, "'x%d'", ","))))
        .isGreaterThan(8_000_000);
    assertThat(
            bytes(
                SchemaType.JSON,
                "{'$schema':'2020-12','$defs':{'a':{'properties':{%s}}},'anyOf':[%s]}"
                    .formatted(
                        repeated(3_000, "'x%d':true", ","),
                        repeated(30, "{'$ref':'#/$defs/a','unevaluatedProperties':false}", ","))))
        .isGreaterThan(4_500_000);
  }

  private static long bytes(SchemaType type, String singleQuoted) throws InvalidSchemaException {
    String text = singleQuoted.replace('\'', '"');
    return SchemaCache.BYTES_PER_CHARACTER
        * type.weight(type.parse(text, List.of()), text, List.of());
  }

  private static String repeated(int count, String format, String separator) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(format::formatted)
        .collect(Collectors.joining(separator));
  }

  @Test
  void theLeastRecentlyUsedMakesRoom() {
    cache.add("ada", 1, "first", third);
    cache.add("ada", 2, "second", third);
    assertThat(cache.find(1)).isEqualTo("first");

    cache.add("ada", 3, "third", third);

    assertThat(cache.find(2)).isNull();
    assertThat(cache.find(1)).isEqualTo("first");
  }

  @Test
  void aSchemaThatIsTooLargeIsEvictedForTheNextOne() {
    cache.add("ada", 1, "small", 1);
    cache.add("eve", 2, "large", 4 * third);
    assertThat(cache.find(2)).isEqualTo("large");

    cache.add("bob", 3, "larger", 5 * third);

    assertThat(cache.find(1)).isEqualTo("small");
    assertThat(cache.find(2)).isNull();
    assertThat(cache.find(3)).isEqualTo("larger");
  }

  @Test
  void whatExceedsTheLimitIsChargedWhileItIsKept() {
    cache.add("ada", 1, "small", 1);
    assertThat(budget.used()).isZero();

    cache.add("eve", 2, "large", 9 * third);
    assertThat(budget.transients().byOwner()).containsOnlyKeys("eve");
    assertThat(budget.used()).isBetween(2_000_000L, 2_010_000L);

    cache.add("bob", 3, "larger", 12 * third);
    assertThat(budget.transients().byOwner()).containsOnlyKeys("bob");

    cache.remove(3);
    assertThat(budget.used()).isZero();
  }

  @Test
  void aSchemaBeyondTheLimitIsShedOnlyFromTheHeaviestUser() {
    cache.add("ada", 1, "small", 1);
    cache.add("eve", 2, "large", 18 * third);

    assertThat(budget.transients().claim("mallory", 8_000_000, () -> {}).isLost()).isTrue();
    assertThat(cache.find(2)).isEqualTo("large");

    assertThat(budget.transients().claim("bob", 3_000_000, () -> {}).isLost()).isFalse();
    assertThat(budget.transients().claim("cyd", 3_000_000, () -> {}).isLost()).isFalse();
    assertThat(cache.find(2)).isNull();
    assertThat(cache.find(1)).isEqualTo("small");
  }

  @Test
  void idleSchemasMakeRoomForTheHeaviestAccount() {
    cache.add("ada", 1, "idle", third);
    cache.add("eve", 2, "in use", 1);
    clock.advanceMs(SchemaCache.IDLE_NANOS / 1_000_000);
    assertThat(cache.find(2)).isNotNull();

    cache.add("bob", 3, "key", third);
    cache.add("bob", 4, "value", third);

    assertThat(cache.find(1)).isNull();
    assertThat(List.of(2, 3, 4)).allMatch(id -> cache.find(id) != null);
  }

  @Test
  void aReplacedSchemaCountsOnce() {
    cache.add("ada", 1, "first", third);
    cache.add("ada", 2, "second", third);
    cache.add("ada", 2, "again", third);

    assertThat(cache.find(1)).isEqualTo("first");
  }

  @Test
  void oneThatIsTooLargeStaysAlone() {
    cache.add("ada", 1, "small", 1);
    cache.add("ada", 2, "large", 4 * third);

    assertThat(cache.find(1)).isNull();
    assertThat(cache.find(2)).isEqualTo("large");
  }
}
