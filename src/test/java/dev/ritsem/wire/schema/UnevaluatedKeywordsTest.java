package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnevaluatedKeywordsTest {
  /** UP and UI stand for the two keywords. */
  private static ParsedSchema schema(String keywords) throws InvalidSchemaException {
    return SchemaType.JSON.parse(
        ("{'$schema':'https://json-schema.org/draft/2020-12/schema'," + keywords + "}")
            .replace("UP", "'unevaluatedProperties'")
            .replace("UI", "'unevaluatedItems'")
            .replace('\'', '"'),
        List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | 'properties':{'a':{}},UP:false                 | 'properties':{'a':{},'b':{'type':'null'}},UP:false
          false | 'properties':{'a':{},'b':{}},UP:false          | 'properties':{'a':{}},UP:false
          true  | 'allOf':[{'properties':{'a':{}}}],UP:false     | 'allOf':[{'properties':{'a':{},'b':{'type':'null'}}}],UP:false
          false | 'allOf':[{'properties':{'a':{}}}],UP:false     | 'allOf':[{}],UP:false
          true  | 'prefixItems':[{}],UI:false                    | 'prefixItems':[{},{'type':'null'}],UI:false
          false | 'prefixItems':[{},{}],UI:{'type':'string'}     | 'prefixItems':[{}],UI:{'type':'string'}
          false | 'anyOf':[{}],'prefixItems':[{},{}],UI:false    | 'anyOf':[{}],'prefixItems':[{}],UI:false
          """)
  void theyCloseObjectsAndArrays(boolean compatible, String before, String now) throws Exception {
    assertThat(schema(now).problemsReading(schema(before)).isEmpty()).isEqualTo(compatible);
  }

  @Test
  void valuesAreCheckedAndTheTextStays() throws Exception {
    ParsedSchema schema = schema("'allOf':[{'properties':{'a':{}}}],UP:false");

    assertThat(schema.problemOf(StandardCharsets.UTF_8.encode("{\"a\":1}"))).isEmpty();
    assertThat(schema.problemOf(StandardCharsets.UTF_8.encode("{\"b\":1}")))
        .isEqualTo("/b is not allowed");
    assertThat(List.of(schema.canonicalText(), schema.normalizedText()))
        .allMatch(text -> text.contains("unevaluatedProperties") && !text.contains("additional"));
  }
}
