package dev.ritsem.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The links between pages, and the paths of pages in other files. It checks no external URLs. */
class LinksTest {
  private static final Path ROOT = Path.of(System.getProperty("ritsem.home", "")).toAbsolutePath();

  /** Other top-level directories are the developer's own, and may hold gigabytes of records. */
  private static final Set<String> SOURCES =
      Set.of(".ci", ".github", "conf", "docs", "examples", "multi-jvm-tests", "scripts", "src");

  private static final Set<String> GENERATED = Set.of("target", "data", "node_modules");

  /** A longer path or a URL belongs to another project, unless it leads into an installation. */
  private static final Pattern MENTION =
      Pattern.compile("(?:(?<![\\w-]/?)|(?<=ritsem/))docs/[\\w/-]+\\.md(?:#[\\w-]+)?");

  @Test
  void everyReferenceResolvesAndEveryPageIsReachable() throws IOException {
    Set<String> problems = problems(ROOT);

    assertThat(problems)
        .withFailMessage("%d problems:%n%s", problems.size(), String.join("\n", problems))
        .isEmpty();
  }

  @Test
  void reportsEachKindOfProblem(@TempDir Path root) throws IOException {
    Path docs = root.resolve("docs");
    Files.createDirectories(docs.resolve("target"));
    Files.writeString(docs.resolve("target/generated.md"), "[ignored](gone.md)");
    Files.writeString(docs.resolve("orphan.md"), "[itself](orphan.md)");
    Files.writeString(docs.resolve("a.md"), "# 1. Set `a.b`\n# Again\n# Again\n[b](b.md)");
    Files.writeString(docs.resolve("b.md"), "[label]: undefined.md\n<img src=\"gone.png\">");
    Files.writeString(
        docs.resolve("README.md"),
        """
        [`ok`](a.md#1-set-ab) [ok](a.md#again-1) [ok](https://example.org/x) `[code](code.md)`
        ```sh
        # Comment
        [code](code.md)
        ```
        [two
        lines](gone.md) [bad](#comment)
        """);
    Files.writeString(
        root.resolve("pom.xml"),
        "@/a.md, @/gone.md. https://example.org/@/other.md".replace("@", "docs"));

    assertThat(problems(root))
        .map(problem -> problem.replace("docs", "@"))
        .containsExactly(
            "@/README.md: no anchor #comment",
            "@/README.md: no file gone.md",
            "@/b.md: no file gone.png",
            "@/b.md: no file undefined.md",
            "@/orphan.md: not reachable from the index",
            "pom.xml: no file @/gone.md");
  }

  private static Set<String> problems(Path root) throws IOException {
    Map<Path, MarkdownPage> pages = new TreeMap<>();
    List<Reference> references = new ArrayList<>();
    for (Path file : files(root, root)) {
      // Unlike Files.readString, this accepts binary files.
      String text = new String(Files.readAllBytes(file), UTF_8);
      if (file.toString().endsWith(".md")) {
        MarkdownPage page = MarkdownPage.parse(text);
        pages.put(file, page);
        Path directory = file.resolveSibling(".");
        page.links().forEach(link -> references.add(new Reference(file, directory, link)));
      } else if (text.contains("docs/")) {
        MENTION
            .matcher(text)
            .results()
            .map(MatchResult::group)
            .forEach(path -> references.add(new Reference(file, root, path)));
      }
    }

    Set<String> problems = new TreeSet<>();
    for (Reference reference : references) {
      Path source = root.relativize(reference.source());
      MarkdownPage target = pages.get(reference.target());
      if (!Files.exists(reference.target())) {
        problems.add(source + ": no file " + reference.text());
      } else if (target != null && !reference.hasValidAnchorIn(target)) {
        problems.add(source + ": no anchor " + reference.text());
      }
    }
    for (Path page : unreachable(root.resolve("docs"), pages.keySet(), references)) {
      problems.add(root.relativize(page) + ": not reachable from the index");
    }
    return problems;
  }

  /** The pages to which no chain of links within the documentation leads from its index. */
  private static Set<Path> unreachable(Path docs, Set<Path> pages, List<Reference> references) {
    Set<Path> unvisited = new HashSet<>(pages);
    unvisited.removeIf(page -> !page.startsWith(docs));
    Deque<Path> pending = new ArrayDeque<>(List.of(docs.resolve("README.md")));
    while (!pending.isEmpty()) {
      Path page = pending.remove();
      if (unvisited.remove(page)) {
        references.stream()
            .filter(reference -> reference.source().equals(page))
            .forEach(reference -> pending.add(reference.target()));
      }
    }
    return unvisited;
  }

  private static List<Path> files(Path root, Path directory) throws IOException {
    boolean top = directory.equals(root);
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        if (Files.isRegularFile(entry)) {
          if (!top || name.endsWith(".md") || name.equals("pom.xml") || name.equals("NOTICE")) {
            files.add(entry);
          }
        } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
            && (top ? SOURCES.contains(name) : !GENERATED.contains(name))) {
          files.addAll(files(root, entry));
        }
      }
    }
    return files;
  }

  /** A path relative to {@code base}, an anchor, or both, as written in {@code source}. */
  private record Reference(Path source, Path base, String text) {
    Path target() {
      return text.startsWith("#") ? source : base.resolve(text.split("#", 2)[0]).normalize();
    }

    boolean hasValidAnchorIn(MarkdownPage page) {
      int hash = text.indexOf('#');
      return hash < 0 || page.anchors().contains(text.substring(hash + 1));
    }
  }
}
