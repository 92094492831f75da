package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroComparisonTest {
  private static final int PAIRS = 20_000;

  /** The type of a field before and after, and what breaks; nothing if this is empty. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int' | 'long' |
          'long' | 'double' |
          'bytes' | 'string' |
          'long' | 'int' | #/f: changed from long to int
          'int' | ['null','int'] |
          ['null','int'] | ['int','null','string'] |
          ['null','int'] | 'int' | #/f: changed from null to int
          ['null','int'] | ['null','string'] | #/f: no branch of the union can read int
          {'type':'array','items':'int'} | {'type':'array','items':'string'} | #/f/*: changed from int to string
          {'type':'map','values':'int'} | {'type':'map','values':'long'} |
          {'type':'fixed','name':'F','size':2} | {'type':'fixed','name':'n.F','size':2} |
          {'type':'fixed','name':'F','size':2} | {'type':'fixed','name':'F','size':3} | #/f: size changed from 2 to 3 bytes
          {'type':'fixed','name':'F','size':2} | {'type':'fixed','name':'G','size':2} | #/f: changed from fixed F to fixed G
          {'type':'fixed','name':'F','size':2} | {'type':'fixed','name':'G','size':2,'aliases':['F']} |
          {'type':'enum','name':'E','symbols':['A']} | {'type':'enum','name':'E','symbols':['B','A']} |
          {'type':'enum','name':'E','symbols':['A','B']} | {'type':'enum','name':'E','symbols':['A']} | #/f: enum E has no default and is missing the symbols B
          {'type':'enum','name':'E','symbols':['A','B']} | {'type':'enum','name':'E','symbols':['A'],'default':'A'} |
          {'type':'record','name':'S','fields':[]} | {'type':'record','name':'S','fields':[{'name':'a','type':'int'}]} | #/f/a: the field was added without a default
          {'type':'record','name':'S','fields':[]} | {'type':'record','name':'S','fields':[{'name':'a','type':'int','default':1}]} |
          {'type':'record','name':'S','fields':[{'name':'b','type':'int'}]} | {'type':'record','name':'S','fields':[{'name':'a','aliases':['b'],'type':'int'}]} |
          {'type':'record','name':'S','fields':[{'name':'b','type':'int'}]} | {'type':'record','name':'S','fields':[]} |
          ['null',{'type':'record','name':'S','fields':[]}] | ['null',{'type':'record','name':'S','fields':[{'name':'a','type':'int'}]}] | #/f/a: the field was added without a default
          ['null',{'type':'record','name':'S','fields':[{'name':'r','type':['null','R']}]}] | ['null',{'type':'record','name':'S','fields':[{'name':'r','type':['null','R']}]}] |
          """)
  void findsWhatBreaks(String before, String now, String problem) throws Exception {
    List<String> problems = record(now).problemsReading(record(before));
    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).containsExactly(problem);
    }
    assertThat(record(now).problemsReading(record(now))).isEmpty();
  }

  private static ParsedSchema record(String type) throws InvalidSchemaException {
    return SchemaType.AVRO.parse(
        "{'type':'record','name':'R','fields':[{'name':'f','type':%s}]}"
            .formatted(type)
            .replace('\'', '"'),
        List.of());
  }

  @Test
  @Tag("pre-merge")
  void agreesWithAvrosOwnComparison() throws Exception {
    RandomAvroSchemas random = new RandomAvroSchemas(1);
    int readable = 0;
    for (int i = 0; i < PAIRS; i++) {
      String writer = random.schema();
      String reader = random.schema();
      boolean expected =
          SchemaCompatibility.checkReaderWriterCompatibility(
                      new Schema.Parser().parse(reader), new Schema.Parser().parse(writer))
                  .getType()
              == SchemaCompatibilityType.COMPATIBLE;
      List<String> problems =
          SchemaType.AVRO
              .parse(reader, List.of())
              .problemsReading(SchemaType.AVRO.parse(writer, List.of()));

      assertThat(problems.isEmpty())
          .as("%s reads %s: %s", reader, writer, problems)
          .isEqualTo(expected);
      readable += expected ? 1 : 0;
    }
    assertThat(readable).isBetween(PAIRS / 20, PAIRS * 19 / 20);
  }
}
