package dev.ritsem.tool.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

class YamlTextTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "[]",
        "[\"a\\u007fb\", \"a\\u009bb\", \"\\ufffe\\uffff\"]",
        "[\"a\\u0085b\", \"a \\u2028 b\", \"a\\u2029--- b\", \"\\ud83d\\ude00\"]",
        "[[1, 2], [], {}]",
        "{\"a\": {\"b\": [{\"c\": 1, \"d\": [true, null]}, {\"e\": 1.5}]}}",
        "{\"text\": \"a: b # c\", \"lines\": \"a\\nb\\t\\\"c\\\"\", \"empty\": \"\"}",
        "[\"True\", \"NO\", \"Off\", \"true\", \"null\", \"12\", \"1e3\", \"-\", \"~\", \"no\", \"2026-12-21\", \" a \", \"0x10\"]",
        "{\"a: b\": 1, \"12\": 2, \"\": 3, \"- x\": 4, \"yes\": 5}",
        "[\"{a}\", \"[b]\", \"*c\", \"&d\", \"!e\", \"%f\", \"@g\", \"`h`\", \"'i'\", \"|\", \">\", \"?\"]"
      })
  void aParserReadsTheSameValue(String json) throws Exception {
    JsonNode value = JSON.readTree(json);

    Object read = new Yaml().load(YamlText.of(value));

    assertThat(JSON.<JsonNode>valueToTree(read)).isEqualTo(value);
  }
}
