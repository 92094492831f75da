package dev.ritsem.simulation;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A replacement in a source file of the product.
 *
 * @param type the name of the class, without {@code dev.ritsem}
 * @param snippet must occur exactly once; line breaks and indentation do not matter
 */
record SourceEdit(String type, String snippet, String replacement) {
  Path file() {
    return Path.of("src/main/java/dev/ritsem", type.replace('.', '/') + ".java");
  }

  String applyTo(String source) {
    Pattern pattern =
        Pattern.compile(
            Arrays.stream(snippet.split("\\s+"))
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s*")));
    long found = pattern.matcher(source).results().count();
    if (found != 1) {
      throw new AssertionError(
          "%s contains '%s' %d times; update the edit in OldBug".formatted(file(), snippet, found));
    }
    return pattern.matcher(source).replaceFirst(Matcher.quoteReplacement(replacement));
  }
}
