package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.service.rest.produce.SchemaFields;
import dev.ritsem.wire.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Parsing is not charged to the memory budget. One character beyond Latin-1 makes Jackson allocate
 * seven bytes for each character of a string.
 */
class LongStringsTest {
  private static final String LONG = "a".repeat(9_900_000) + "€";

  /** The one copy that a value may need. */
  private static final long ALLOCATED_BYTES_MAX = 11_000_000;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          JSON   | {'records':[{'headers':[{'key':'%s'}]}]}
          schema | {'value_schema':'%s'}
          schema | {'key_schema':'%s'}
          v3     | {'timestamp':'%s'}
          v3     | {'value':{'subject':'%s'}}
          v3     | {'headers':[{'name':'%s'}]}
          """)
  void aLongStringThatIsNoKeyOrValueIsRefusedBeforeItIsBuilt(String parser, String form)
      throws Exception {
    byte[] body = body(form, LONG);

    long allocated =
        Allocations.bytesOf(() ->
            assertThatThrownBy(() -> parse(parser, body))
                .hasMessageContaining("must not exceed 1,000,000 characters")
                .isInstanceOfSatisfying(
                    HttpException.class, fault -> assertThat(fault.status()).isEqualTo(413)));

    assertThat(allocated).isLessThan(ALLOCATED_BYTES_MAX);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          TEXT  | {'records':[{'value':'%s'}]}
          TEXT  | {'records':[{'key':'\\n%s'}]}
          JSON  | {'records':[{'value':'%s'}]}
          JSON  | {'records':[{'value':DEEP}]}
          JSON  | {'other':'%s','records':[{}]}
          v3    | {'value':{'type':'STRING','data':'\\n%s'}}
          event | {'id':'%s','source':'s','specversion':'1.0','type':'t'}
          event | {'id':'i','source':'s','specversion':'1.0','type':'t','partitionkey':'%s'}
          rest  | %s
          """)
  @Tag("pre-merge")
  void aLongKeyOrValueIsCopiedOnceAtMost(String parser, String form) throws Exception {
    byte[] body = body(form.replace("DEEP", "[".repeat(70) + "'%s'" + "]".repeat(70)), LONG);

    assertThat(Allocations.bytesOf(() -> parse(parser, body))).isLessThan(ALLOCATED_BYTES_MAX);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'records':[{'value':'%s\\x'}]} | a
          {'records':[{'value':%s}]}      | 1
          {'records':[{'value':%s}]}      | a
          {'records':[{'%s':1}]}          | a
          """)
  void aLongInvalidTokenIsNotBuilt(String form, String character) throws Exception {
    byte[] body = body(form, character.repeat(LONG.length()));

    long allocated =
        Allocations.bytesOf(
            () -> assertThatThrownBy(() -> parse("JSON", body)).isInstanceOf(HttpException.class));

    assertThat(allocated).isLessThan(ALLOCATED_BYTES_MAX);
  }

  @Test
  void theLongestSchemaIsRead() {
    String longest = "€".repeat(SchemaType.LENGTH_MAX);

    assertThat(SchemaFields.of(body("{'key_schema':'%s'}", longest), SchemaType.AVRO))
        .isEqualTo(new SchemaFields(SchemaChoice.of(SchemaType.AVRO, null, longest), null));
  }

  @Test
  void aLongTextKeepsItsContent() {
    byte[] body = body("{'records':[{'value':'\\t%s'}]}", LONG);

    ByteBuffer value = ProduceBody.parse(body, EmbeddedFormat.TEXT, null).get(0).value();

    assertThat(UTF_8.encode("\t" + LONG).equals(value)).isTrue();
  }

  private static byte[] body(String form, String text) {
    return form.replace('\'', '"').replace("%s", text).getBytes(UTF_8);
  }

  private static Object parse(String parser, byte[] body) {
    return switch (parser) {
      case "schema" -> SchemaFields.of(body, SchemaType.AVRO);
      case "v3" -> TypedBody.parse(body);
      case "event" -> CloudEvents.read(CloudEvents.STRUCTURED, Map.of(), body, true);
      case "rest" -> hasRest(body);
      default -> ProduceBody.parse(body, EmbeddedFormat.valueOf(parser), null);
    };
  }

  /** At the end of a v3 stream, behind the last record. */
  private static boolean hasRest(byte[] body) {
    ObjectStream objects = new ObjectStream();
    var _ = objects.add(Arrays.copyOfRange(body, body.length - 3_900_000, body.length));
    return objects.isInside();
  }
}
