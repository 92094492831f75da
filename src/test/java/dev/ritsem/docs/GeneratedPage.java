package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;

/** Formats the generated pages in docs/reference and keeps them in sync with the code. */
public final class GeneratedPage {
  private static final String UPDATE = "ritsem.docs.update";

  private GeneratedPage() {}

  /** Fails if the page differs, or rewrites it when run with {@code -Dritsem.docs.update=true}. */
  public static void check(String fileName, String generated) throws IOException {
    Path page = Path.of("docs/reference", fileName);
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(page, generated);
    }
    assertThat(page)
        .as("to update the page, run this test with -D%s=true", UPDATE)
        .usingCharset(StandardCharsets.UTF_8)
        .hasContent(generated);
  }

  /** Starts a table, after a blank line. */
  public static String header(String... titles) {
    return "\n" + row(titles) + "|---".repeat(titles.length) + "|\n";
  }

  /** Joins cells that are already Markdown. */
  public static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  /** Escapes plain text for a paragraph or a table cell. */
  public static String escape(String text) {
    return text.replaceAll("[*|]", "\\\\$0")
        .replace("__", "\\_\\_")
        .replace("<", "&lt;")
        .replace("](", "]\\(");
  }

  /** Formats a name or value as inline code. */
  public static String code(String text) {
    return "`" + text + "`";
  }

  /** Formats names as a comma-separated list of inline code. */
  public static String code(Collection<String> names) {
    return names.stream().map(GeneratedPage::code).collect(Collectors.joining(", "));
  }
}
