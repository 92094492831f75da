package dev.ritsem.tool.cli.output;

import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Writes what {@link JsonOutput} would write, as YAML in its block style. */
final class YamlText {
  /** Texts that every version of YAML takes for nothing but text; others are quoted. */
  private static final Pattern PLAIN =
      Pattern.compile("(?!(?i:true|false|null|yes|no|on|off|y|n)$)[A-Za-z][\\w./-]*");

  private YamlText() {}

  static String of(Object value) {
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setSplitLines(false);
    options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
    Representer quoting =
        new Representer(options) {
          @Override
          protected Node representScalar(Tag tag, String text, ScalarStyle style) {
            boolean isQuoted = tag.equals(Tag.STR) && !PLAIN.matcher(text).matches();
            return super.representScalar(tag, text, isQuoted ? ScalarStyle.DOUBLE_QUOTED : style);
          }
        };
    return new Yaml(quoting, options).dump(JsonOutput.plain(value));
  }
}
