package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          { 'type' : 'object', 'a' : [ 1.50, 1e2, 12345678901234567890.123 ] } | {'type':'object','a':[1.50,1E+2,12345678901234567890.123]} | {'a':[1.50,1E+2,12345678901234567890.123],'type':'object'}
          {'properties':{'b':{'type':'string','title':'x'},'a':true},'enum':[2,1]} | {'properties':{'b':{'type':'string','title':'x'},'a':true},'enum':[2,1]} | {'enum':[2,1],'properties':{'a':true,'b':{'title':'x','type':'string'}}}
          true | true | true
          """)
  void textsAreCompactAndStable(String text, String canonical, String normalized) throws Exception {
    ParsedSchema schema = json(text);

    assertThat(schema.canonicalText()).isEqualTo(quoted(canonical));
    assertThat(schema.normalizedText()).isEqualTo(quoted(normalized));
    assertThat(schema.text("serialized")).isEqualTo(quoted(canonical));
    assertThat(json(canonical).canonicalText()).isEqualTo(quoted(canonical));
    assertThat(json(normalized).normalizedText()).isEqualTo(quoted(normalized));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `` | it must be an object or a boolean
          {'type':'object' | Unexpected end-of-input
          {} {} | Trailing token
          1 | it must be an object or a boolean
          {'type':'text'} | type must be a type or an array of types
          {'properties':{'a':{'type':'text'}}} | type must be a type or an array of types
          {'properties':[]} | properties must be an object of schemas
          {'properties':{'a':1}} | properties must be an object of schemas
          {'required':'a'} | required must be an array of names
          {'items':[1]} | items must be a schema or an array of schemas
          {'allOf':{}} | allOf must be an array of schemas
          {'maxLength':-1} | maxLength must be a non-negative integer
          {'maxLength':1.5} | maxLength must be a non-negative integer
          {'multipleOf':0} | multipleOf must be a positive number
          {'minimum':'1'} | minimum must be a number
          {'dependencies':{'a':1}} | dependencies must be an object of schemas or arrays of names
          {'pattern':1} | pattern must be a string
          {'$ref':'#/definitions/a'} | $ref #/definitions/a cannot be resolved
          {'$ref':'#a'} | $ref #a cannot be resolved
          {'$ref':'other.json'} | $ref other.json cannot be resolved. An external schema requires a schema reference with that name
          {'$ref':'#'} | $ref # is circular
          {'$ref':'#/a','a':{'$ref':'#/b'},'b':{'$ref':'#/a'}} | is circular
          """)
  void refusesWhatIsNoSchema(String text, String reason) {
    assertThatThrownBy(() -> json(text))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageStartingWith("The schema is not valid JSON Schema: ")
        .hasMessageContaining(reason);
  }

  /** Each reference means a schema for integers. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'$ref':'#/definitions/a','definitions':{'a':{'type':'integer'}}}
          {'$ref':'#/x/a~1b%20c/0','x':{'a/b c':[{'type':'integer'}]}}
          {'$ref':'#i','definitions':{'a':{'$id':'#i','type':'integer'}}}
          {'$ref':'#i','definitions':{'a':{'$anchor':'i','type':'integer'}}}
          {'$id':'http://taxi/ride.json','$ref':'km.json','definitions':{'a':{'$id':'km.json','type':'integer'}}}
          {'$id':'http://taxi/ride.json','$ref':'http://taxi/ride.json#/definitions/a','definitions':{'a':{'type':'integer'}}}
          {'$id':'http://taxi/ride.json','$ref':'unit.json'}
          {'$ref':'unit.json'}
          {'$ref':'unit.json#'}
          {'$ref':'unit.json#/definitions/u'}
          {'$ref':'http://units/unit.json'}
          {'$ref':'http://units/unit.json#/definitions/u'}
          {'allOf':[{'$ref':'second.json'}]}
          """)
  void referencesAreFound(String text) throws Exception {
    List<ReferencedSchema> others =
        List.of(
            new ReferencedSchema(
                "unit.json",
                quoted(
                    "{'$id':'http://units/unit.json','$ref':'#/definitions/u',"
                        + "'definitions':{'u':{'type':'integer'}}}")),
            new ReferencedSchema("second.json", quoted("{'$ref':'unit.json'}")));
    ParsedSchema schema = SchemaType.JSON.parse(quoted(text), others);

    assertThat(schema.canonicalText()).isEqualTo(quoted(text));
    assertThat(schema.problemsReading(json("{'type':'integer'}"))).isEmpty();
    assertThat(schema.problemsReading(json("{'type':['integer','null']}")))
        .containsExactly("#: values of type null are no longer allowed");
    assertThat(json("{'type':'integer'}").problemsReading(schema)).isEmpty();
    assertThat(json("{'type':'string'}").problemsReading(schema)).isNotEmpty();
  }

  /** Since 2019, keywords beside a reference count. */
  @Test
  void keywordsBesideAReferenceDependOnTheDraft() throws Exception {
    String text =
        "{'$schema':'%s','$ref':'#/$defs/a','maximum':5,'$defs':{'a':{'type':'integer'}}}";
    ParsedSchema integers = json("{'type':'integer'}");

    assertThat(
            json(text.formatted("http://json-schema.org/draft-07/schema#"))
                .problemsReading(integers))
        .isEmpty();
    assertThat(
            json(text.formatted("https://json-schema.org/draft/2020-12/schema"))
                .problemsReading(integers))
        .containsExactly("#: the maximum was added, or allows fewer values");
  }

  @Test
  void theMetaSchemaAcceptsAllSchemas() throws Exception {
    assertThat(
            json("{'$ref':'http://json-schema.org/draft-07/schema#'}")
                .problemsReading(json("{'type':'object'}")))
        .isEmpty();
  }

  private static ParsedSchema json(String text) throws InvalidSchemaException {
    return SchemaType.JSON.parse(quoted(text), List.of());
  }

  private static String quoted(String text) {
    return text.replace('\'', '"');
  }

  @Test
  void aValueWhoseTreeWouldBeHugeIsRefused() throws Exception {
    ParsedSchema schema = json("true");

    assertThatThrownBy(() -> schema.bytesOf("[" + "[],".repeat(600_000) + "0]"))
        .hasMessageContaining("Token count");
  }
}
