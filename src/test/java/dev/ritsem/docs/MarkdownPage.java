package dev.ritsem.docs;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** The relative links of a Markdown file, and the anchors that GitHub generates for it. */
record MarkdownPage(List<String> links, Set<String> anchors) {
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *(`{3,}).*?^ *\\1 *$");
  private static final Pattern INLINE_CODE = Pattern.compile("(?s)(`+).+?\\1");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
  private static final Pattern HTML_ANCHOR = Pattern.compile("<a (?:id|name)=\"([^\"]+)\"");

  /** The target of an inline link, link definition or HTML element, unless it has a scheme. */
  private static final Pattern LINK =
      Pattern.compile("(?m)(?:]\\(|^\\[[^]^]+]: +| (?:src|href)=\")(?![a-z]+:)([^\\s)\"]+)");

  static MarkdownPage parse(String markdown) {
    String text = CODE_BLOCK.matcher(markdown).replaceAll("");
    Set<String> anchors = new HashSet<>(findAll(HTML_ANCHOR, text));
    for (String heading : findAll(HEADING, text)) {
      String anchor = slug(heading);
      for (int repetition = 1; !anchors.add(anchor); repetition++) {
        anchor = slug(heading) + "-" + repetition;
      }
    }
    return new MarkdownPage(findAll(LINK, INLINE_CODE.matcher(text).replaceAll("")), anchors);
  }

  private static String slug(String heading) {
    return heading
        .strip()
        .replaceAll("]\\([^)]*\\)|[^\\p{L}\\p{N}_ -]", "")
        .replace(' ', '-')
        .toLowerCase(Locale.ROOT);
  }

  private static List<String> findAll(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
