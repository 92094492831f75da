package dev.ritsem.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SchemaCacheTest {
  private final SchemaCache<Integer, String> cache = new SchemaCache<>(1_000_000);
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

  @Test
  void theLeastRecentlyUsedMakesRoom() {
    cache.add(1, "first", third);
    cache.add(2, "second", third);
    assertThat(cache.find(1)).isEqualTo("first");

    cache.add(3, "third", third);

    assertThat(cache.find(2)).isNull();
    assertThat(cache.find(1)).isEqualTo("first");
  }

  @Test
  void aReplacedSchemaCountsOnce() {
    cache.add(1, "first", third);
    cache.add(2, "second", third);
    cache.add(2, "again", third);

    assertThat(cache.find(1)).isEqualTo("first");
  }

  @Test
  void oneThatIsTooLargeStaysAlone() {
    cache.add(1, "small", 1);
    cache.add(2, "large", 4 * third);

    assertThat(cache.find(1)).isNull();
    assertThat(cache.find(2)).isEqualTo("large");
  }
}
