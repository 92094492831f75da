package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.squareup.wire.schema.Linker;
import com.squareup.wire.schema.ProtoFile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Schemas with very many short members. */
class DenseSchemasTest {
  /** A number with its text, or an alias, takes more than this in a parsed schema. */
  private static final long MEMBER_BYTES_MIN = 120;

  @ParameterizedTest
  @EnumSource(names = {"AVRO", "JSON"})
  void shortMembersOfListsWeighWhatTheyTake(SchemaType type) {
    String text = "{\"type\":\"string\",\"examples\":[" + "1.1,".repeat(1_000) + "1]}";

    assertThat(type.weight(text, List.of()) * SchemaCache.BYTES_PER_CHARACTER)
        .isGreaterThan(1_000 * MEMBER_BYTES_MIN);
  }

  @Test
  void extensionsOfOneTypeShareTheirDefaultInstance() throws Exception {
    String text =
        "message B{extensions 1 to 2;} message M{} extend B{optional M a=1; optional M b=2;}";
    var source = ProtobufSchema.element("s.proto", text, "The schema");
    var linked =
        new Linker(new KnownProtoFiles(), ProtobufErrors.boundedCollector(), true, false)
            .link(List.of(ProtoFile.Companion.get(source)));

    var extensions = new ProtobufFiles(linked, Map.of("s.proto", source), "s.proto").extensions();

    assertThat(extensions.findImmutableExtensionByName("a").defaultInstance)
        .isNotNull()
        .isSameAs(extensions.findImmutableExtensionByName("b").defaultInstance);
  }

  @Test
  void manyPropertiesOfAvroAreSortedOnce() {
    String text =
        IntStream.range(100_000, 180_000)
            .mapToObj(i -> "\"" + i + "\":0")
            .collect(Collectors.joining(",", "{\"type\":\"int\",", "}"));

    assertThat(assertTimeoutPreemptively(Duration.ofSeconds(20), () -> NormalizedAvro.of(text)))
        .isEqualTo(text);
  }
}
