package dev.ritsem.base.config;

import java.io.IOException;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/** Reads a Java properties file entry by entry, to know the line number of each key. */
final class PropertiesFile {
  private static final Pattern COMMENT = Pattern.compile("\\s*[#!].*");

  /** A line that ends with an odd number of backslashes continues in the next one. */
  private static final Pattern CONTINUED = Pattern.compile("(.*[^\\\\])?(\\\\\\\\)*\\\\");

  private PropertiesFile() {}

  /** The values by key; of a key that is given twice the last one counts. */
  static Map<String, Settings.Given> read(String name, List<String> lines) {
    Map<String, Settings.Given> values = new LinkedHashMap<>();
    for (int next = 0; next < lines.size(); ) {
      int first = next++;
      if (COMMENT.matcher(lines.get(first)).matches()) {
        continue;
      }
      while (next < lines.size() && CONTINUED.matcher(lines.get(next - 1)).matches()) {
        next++;
      }
      String source = name + ":" + (first + 1);
      entry(String.join("\n", lines.subList(first, next)), source)
          .forEach((key, value) ->
              values.put(key.toString(), new Settings.Given(value.toString(), source)));
    }
    return values;
  }

  /** The entry in these lines; empty if they are blank. */
  private static Properties entry(String text, String source) {
    Properties entry = new Properties();
    try {
      entry.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      throw new SettingsException(
          "Malformed Unicode escape in '%s' (%s): expected four hexadecimal digits"
              .formatted(text, source),
          e);
    }
    return entry;
  }
}
