package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaComparisonTest {
  /** The schema before and after, in single quotes, and what breaks; nothing if this is empty. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'string'} | {'type':['string','null']} |
          {'type':'integer'} | {'type':'number'} |
          {'type':['string','null']} | {'type':'string'} | #: values of type null are no longer allowed
          {'type':'number'} | {'type':'integer'} | #: values of type fractional number are no longer allowed
          {} | {'type':'string'} | #: values of type null, boolean, integer, fractional number, array, object are no longer allowed
          {'type':'string'} | {} |
          {'type':'string'} | true |
          false | {'type':'string'} |
          {'type':'string'} | false | #: no value is allowed any more
          {'enum':['a']} | {'enum':['a','b']} |
          {'enum':['a','b']} | {'enum':['a']} | #: the value "b" is no longer allowed
          {'enum':['a','b'],'type':'string'} | {'type':'string'} |
          {'enum':['a',1],'type':'string'} | {'enum':['a']} |
          {'enum':[1.0]} | {'const':1} |
          {'type':'string'} | {'enum':['a','b']} | #: only some values are still allowed
          {'type':'boolean'} | {'enum':[true,false,null]} |
          {'type':'number','maximum':5} | {'type':'number','maximum':6} |
          {'type':'number','maximum':5} | {'type':'number'} |
          {'type':'number','maximum':5} | {'type':'number','maximum':4} | #: the maximum was added, or allows fewer values
          {'type':'number'} | {'type':'number','maximum':4} | #: the maximum was added, or allows fewer values
          {'type':'number','exclusiveMaximum':5} | {'type':'number','maximum':5} |
          {'type':'number','maximum':5} | {'type':'number','exclusiveMaximum':5} | #: the maximum was added, or allows fewer values
          {'type':'number','maximum':5,'exclusiveMaximum':true} | {'type':'number','exclusiveMaximum':5} |
          {'type':'number','minimum':5} | {'type':'number','minimum':4} |
          {'type':'number','minimum':5} | {'type':'number','minimum':6} | #: the minimum was added, or allows fewer values
          {'type':'string'} | {'type':'string','maximum':6} |
          {'type':'string','maxLength':5} | {'type':'string','maxLength':6} |
          {'type':'string','maxLength':5} | {'type':'string','maxLength':4} | #: maxLength was added or lowered
          {'type':'string','minLength':5} | {'type':'string'} |
          {'type':'string'} | {'type':'string','minLength':1} | #: minLength was added or raised
          {'type':'string'} | {'type':'string','minLength':0} |
          {'type':'string','pattern':'a'} | {'type':'string'} |
          {'type':'string','pattern':'a'} | {'type':'string','pattern':'b'} | #: pattern was added or changed
          {'type':'integer','multipleOf':6} | {'type':'integer','multipleOf':3} |
          {'type':'integer','multipleOf':3} | {'type':'integer','multipleOf':6} | #: multipleOf was added or changed
          {'type':'integer'} | {'type':'integer','multipleOf':1} |
          {'type':'array','uniqueItems':true} | {'type':'array'} |
          {'type':'array'} | {'type':'array','uniqueItems':true} | #: uniqueItems was added or changed
          {'type':'array'} | {'type':'array','uniqueItems':false} |
          {'type':'array','maxItems':3} | {'type':'array','maxItems':2} | #: maxItems was added or lowered
          {'type':'array','items':{'type':'integer'}} | {'type':'array','items':{'type':'number'}} |
          {'type':'array','items':{'type':'number'}} | {'type':'array','items':{'type':'integer'}} | #/*: values of type fractional number are no longer allowed
          {'type':'array','items':[{'type':'integer'}]} | {'type':'array','items':[{'type':'number'}]} |
          {'type':'array','items':[{'type':'integer'}],'additionalItems':false} | {'type':'array','items':[{'type':'integer'},{'type':'integer'}]} |
          {'type':'array','items':[{'type':'string'}]} | {'type':'array','items':[{'type':'integer'}]} | #/0: values of type string are no longer allowed
          {'type':'array','prefixItems':[true],'items':false} | {'type':'array','maxItems':1} | #: maxItems was added or lowered
          {'title':'a','description':'b','default':1,'$id':'x'} | {'title':'c'} |
          {'anyOf':[{'type':'string'}]} | {'anyOf':[{'type':'integer'},{'type':'string'}]} |
          {'type':'string'} | {'oneOf':[{'type':'integer'},{'type':'string'}]} |
          {'type':['string','null']} | {'oneOf':[{'type':'null'},{'type':'string'}]} |
          {'oneOf':[{'type':'null'},{'type':'string'}]} | {'type':['string','null']} |
          {'oneOf':[{'type':'string'},{'type':'integer'}]} | {'oneOf':[{'type':'string'}]} | #: no alternative of oneOf accepts all previously allowed values
          {'oneOf':[{'type':'string'},{'type':'integer'}]} | {'type':'integer'} | #: values of type string are no longer allowed
          {'allOf':[{'minimum':1},{'maximum':2}],'type':'number'} | {'allOf':[{'minimum':1}],'type':'number'} |
          {'allOf':[{'minimum':1}],'type':'number'} | {'type':'number','minimum':1} |
          {'allOf':[{'minimum':1}],'type':'number'} | {'allOf':[{'minimum':1},{'maximum':2}],'type':'number'} | #: the maximum was added, or allows fewer values
          {'not':{'type':'string'}} | {'not':{'type':'string','title':'x'}} |
          {} | {'not':{'type':'string'}} | #: not was added or changed
          {'if':{'type':'string'},'then':{'minLength':1}} | {'if':{'type':'string'},'then':{'minLength':1}} |
          {'if':{'type':'string'},'then':{'minLength':1}} | {'if':{'type':'string'},'then':{'minLength':2}} | #: the condition (if, then, else) was added or changed
          """)
  void findsWhatBreaks(String before, String now, String problem) throws Exception {
    check(json(before), json(now), problem);
  }

  /** The same for keywords of an object. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'required':['a','b'] | 'required':['a'] |
          'required':['x'],'oneOf':[{'anyOf':[{'required':['a']},{'required':['b']}]},{'required':['z']}] | 'oneOf':[{'anyOf':[{'required':['a']},{'required':['b']}]},{'required':['z']}] |
          'anyOf':[{'required':['a']},{'required':['b']}] | 'oneOf':[{'required':['a']},{'required':['b']}] | #: anyOf changed to oneOf
          'properties':{'a':{}},'unevaluatedProperties':false | 'unevaluatedProperties':false | #/a: the property was removed, and unevaluatedProperties applies to it
          'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false | 'allOf':[{}],'unevaluatedProperties':false | #/a: the property was removed, and unevaluatedProperties
          'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false | 'unevaluatedProperties':false | #/a: the property was removed, and unevaluatedProperties
          'properties':{'a':{}},'unevaluatedProperties':false | 'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false |
          'properties':{'a':{}},'unevaluatedProperties':false | 'allOf':[{'patternProperties':{'^a':{}}}],'unevaluatedProperties':false |
          'properties':{'a':{}},'unevaluatedProperties':false | 'allOf':[{'additionalProperties':true}],'unevaluatedProperties':false |
          'allOf':[{'$ref':'#/$defs/b'}],'$defs':{'b':{'properties':{'a':{}}}},'unevaluatedProperties':false | 'allOf':[{'$ref':'#/$defs/b'}],'$defs':{'b':{}},'unevaluatedProperties':false | #/a: the property was removed, and unevaluatedProperties
          'allOf':[{'unevaluatedProperties':{'type':'string'}},{'properties':{'b':{}}}] | 'allOf':[{'unevaluatedProperties':{'type':'string'}}] |
          'anyOf':[{'properties':{'a':{}}},{'properties':{'b':{}}}],'unevaluatedProperties':false | 'anyOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false | #/b: the property was removed, and unevaluatedProperties
          'oneOf':[{'required':['a'],'properties':{'a':{}}},{'required':['b'],'properties':{'b':{}}}],'unevaluatedProperties':false | 'oneOf':[{'required':['a'],'properties':{'a':{}}},{'required':['b'],'properties':{'b':{},'c':{}}}],'unevaluatedProperties':false |
          'oneOf':[{'required':['a'],'properties':{'a':{},'c':{}}},{'required':['b'],'properties':{'b':{},'c':{}}}],'unevaluatedProperties':false | 'oneOf':[{'required':['a'],'properties':{'a':{}}},{'required':['b'],'properties':{'b':{},'c':{}}}],'unevaluatedProperties':false | #/c: the property was removed, and unevaluatedProperties
          'if':{'required':['a']},'then':{'properties':{'a':{}}},'minProperties':1,'unevaluatedProperties':false | 'if':{'required':['a']},'then':{'properties':{'a':{}}},'unevaluatedProperties':false |
          'if':{'required':['a']},'then':{'properties':{'a':{}}},'unevaluatedProperties':false | 'unevaluatedProperties':false | #/a: the property was removed, and unevaluatedProperties
          'properties':{'id':{'type':'string'}} | 'properties':{'id':{'type':'integer'}} | #/id: values of type string are no longer allowed
          'required':['a'] | 'required':['a','b'] | #/b: the property is now required and has no default
          'properties':{'a':{'default':1}} | 'required':['a'],'properties':{'a':{'default':1}} |
          'additionalProperties':false | 'additionalProperties':false,'properties':{'a':{'type':'string'}} |
          `` | 'properties':{'a':{}} |
          `` | 'properties':{'a':{'type':'string'}} | #/a: the property was added, but existing objects may already contain it
          'properties':{'a':{'type':'string'}} | `` |
          'properties':{'a':{'type':'string'}},'additionalProperties':false | 'additionalProperties':false | #/a: the property was removed, and additionalProperties does not allow it
          'additionalProperties':{'type':'integer'} | 'properties':{'a':{'type':'number'}},'additionalProperties':{'type':'integer'} |
          'additionalProperties':{'type':'integer'} | 'properties':{'a':{'type':'string'}},'additionalProperties':{'type':'integer'} | #/a: values of type integer are no longer allowed
          'patternProperties':{'^a':{'type':'integer'}},'additionalProperties':false | 'patternProperties':{'^a':{'type':'integer'}},'properties':{'ab':{'type':'number'}},'additionalProperties':false |
          'patternProperties':{'^a':{'type':'integer'}},'additionalProperties':false | 'patternProperties':{'^a':{'type':'integer'}},'properties':{'ab':{'type':'string'}},'additionalProperties':false | #/ab: values of type integer are no longer allowed
          'properties':{'a':{'type':'integer'}},'additionalProperties':false | 'additionalProperties':{'type':'integer'} |
          'additionalProperties':false | 'additionalProperties':{'type':'string'} |
          'additionalProperties':{'type':'string'} | `` |
          `` | 'additionalProperties':{'type':'string'} | #/*: values of type null, boolean, integer, fractional number, array, object are no longer allowed
          'additionalProperties':{'type':'string'} | 'additionalProperties':false | #/*: no value is allowed any more
          `` | 'patternProperties':{'^a':{'type':'string'}} | #/*: values of type null
          'patternProperties':{'^a':{'type':'string'}} | 'patternProperties':{'^a':{'type':['string','null']}} |
          'patternProperties':{'^a':{'type':'string'}} | `` |
          'minProperties':1 | 'maxProperties':1 | #: maxProperties was added or lowered
          'dependencies':{'a':['b']} | `` |
          `` | 'dependencies':{'a':['b']} | #/a: dependencies was added or changed
          `` | 'propertyNames':{'maxLength':2} | #: propertyNames was added or changed
          'properties':{'a':{'properties':{'b':{'type':'string'}}}} | 'properties':{'a':{'properties':{'b':{'type':'integer'}}}} | #/a/b: values of type string are no longer allowed
          """)
  void findsWhatBreaksInObjects(String before, String now, String problem) throws Exception {
    check(json(object(before)), json(object(now)), problem);
  }

  /** What the lenient policy makes of changes that the strict one refuses. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `` | 'properties':{'a':{'type':'string'}} |
          'properties':{'a':{'type':'string'}},'additionalProperties':false | 'additionalProperties':false |
          `` | 'properties':{'a':{'type':'string'}},'required':['a'] | #/a: the property is now required
          'properties':{'a':{'type':'string'}} | 'properties':{'a':{'type':'null'}} | #/a: values of type string
          'additionalProperties':{'type':'string'} | 'properties':{'a':{'type':'null'}},'additionalProperties':{'type':'string'} | #/a: values of type string
          """)
  void optionalPropertiesMayComeAndGoIfThePolicyIsLenient(String before, String now, String problem)
      throws Exception {
    ParsedSchema old = json(object(before));
    ParsedSchema schema = json(object(now));

    assertThat(schema.problemsReading(old)).isNotEmpty();
    List<String> problems = schema.problemsReading(old, CompatibilityPolicy.LENIENT);
    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(problem);
    }
  }

  private static String object(String keywords) {
    return "{'type':'object'%s}".formatted(keywords.isEmpty() ? "" : "," + keywords);
  }

  private static void check(ParsedSchema before, ParsedSchema now, String problem) {
    List<String> problems = now.problemsReading(before);
    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(problem);
    }
    assertThat(now.problemsReading(now)).isEmpty();
    assertThat(before.problemsReading(before)).isEmpty();
  }

  private static ParsedSchema json(String text) throws InvalidSchemaException {
    return SchemaType.JSON.parse(text.replace('\'', '"'), List.of());
  }

  @Test
  void recursiveSchemasAreComparedOnce() throws Exception {
    String tree =
        "{'$ref':'#/definitions/n','definitions':{'n':{'type':'object','properties':"
            + "{'value':{'type':'%s'},'left':{'$ref':'#/definitions/n'},'right':{'$ref':'#'}}}}}";

    assertThat(json(tree.formatted("number")).problemsReading(json(tree.formatted("integer"))))
        .isEmpty();
    assertThat(json(tree.formatted("integer")).problemsReading(json(tree.formatted("number"))))
        .containsExactly("#/value: values of type fractional number are no longer allowed");
  }
}
