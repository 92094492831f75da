package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/**
 * The code of a page in docs/guides/integrate, compiled with the artifacts that the page names and
 * run against a test node.
 */
final class GuideProgram {
  private static final Pattern ARTIFACT = Pattern.compile("`([\\w.]+):([\\w.-]+):([\\w.-]+)`");
  private static final Pattern JVM_OPTION = Pattern.compile("--add-opens=[\\w./=-]+");

  private final String guide;
  private final String page;
  private final Path directory;

  /**
   * @param guide the page's file name, without the extension
   * @param directory for all files of the program, also temporary ones
   */
  GuideProgram(String guide, Path directory) throws IOException {
    this.guide = guide;
    this.directory = directory;
    page = GuideShell.page("integrate/" + guide);
  }

  /** The only block of the page in that language. */
  private String block(String language) {
    List<String> blocks =
        Pattern.compile("(?s)```" + language + "\n(.*?)```")
            .matcher(page)
            .results()
            .map(block -> block.group(1))
            .toList();
    assertThat(blocks).as("%s of %s", language, guide).hasSize(1);
    return blocks.get(0);
  }

  /**
   * Compiles the code and starts it.
   *
   * @param packages whose classes the code uses
   * @param jvmOptions besides those that the page names
   */
  RunningProgram start(Reachable node, List<String> packages, String... jvmOptions)
      throws IOException {
    ExternalProgram jars = ExternalProgram.of(pom(), name());
    Path classes = Files.createDirectories(directory.resolve("classes"));
    String code = here(block("java"), node);
    boolean isClass = code.contains("public class ");
    String name = isClass ? code.replaceAll("(?s).*?public class (\\w+).*", "$1") : "Program";
    Path source = directory.resolve(name + ".java");
    Files.writeString(source, source(packages, isClass ? code : inMainMethod(code)));
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-parameters",
                "-cp",
                jars.classPath(),
                "-d",
                classes.toString(),
                source.toString());
    assertThat(result).as("exit code of the compiler for %s", source).isZero();
    if (page.contains("```properties")) {
      Files.writeString(classes.resolve("application.properties"), here(block("properties"), node));
    }
    List<String> options = new ArrayList<>(List.of(jvmOptions));
    options.add("-Djava.io.tmpdir=" + directory);
    JVM_OPTION.matcher(page).results().map(MatchResult::group).forEach(options::add);
    return jars.with(classes, options).startProgram("guide." + name);
  }

  private static String source(List<String> packages, String code) {
    StringBuilder source = new StringBuilder("package guide;\n");
    packages.forEach(name -> source.append("import ").append(name).append(".*;\n"));
    return source.append(code).toString();
  }

  /** With the node of the test, and its directory. */
  private String here(String text, Reachable node) {
    return text.replace("localhost:9092", node.bootstrap())
        .replace("\"/tmp/", "\"" + directory + "/");
  }

  private String name() {
    return "neighbour-" + guide;
  }

  /** The project is written anew only when the page names other jars. */
  private Path pom() throws IOException {
    String dependencies =
        String.join(
            "",
            ARTIFACT
                .matcher(page)
                .results()
                .map(jar -> dependency(jar.group(1), jar.group(2), jar.group(3)))
                .toList());
    assertThat(dependencies).as("jars of %s", guide).isNotEmpty();
    String text = project(name(), dependencies);
    Path pom = Checkout.root().resolve("target/external/" + name() + ".xml");
    if (!Files.exists(pom) || !Files.readString(pom).equals(text)) {
      Files.createDirectories(pom.getParent());
      Files.writeString(pom, text);
    }
    return pom;
  }

  private static String project(String artifactId, String dependencies) {
    return """
    <project xmlns="http://maven.apache.org/POM/4.0.0">
      <modelVersion>4.0.0</modelVersion>
      <groupId>dev.ritsem.external</groupId>
      <artifactId>%s</artifactId>
      <version>1</version>
      <packaging>pom</packaging>
      <dependencies>%s</dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.11.0</version>
          </plugin>
        </plugins>
      </build>
    </project>
    """
        .formatted(artifactId, dependencies);
  }

  private static String dependency(String groupId, String artifactId, String version) {
    return """
    <dependency>
      <groupId>%s</groupId>
      <artifactId>%s</artifactId>
      <version>%s</version>
    </dependency>
    """
        .formatted(groupId, artifactId, version);
  }

  /** For code that is no class of its own. */
  private static String inMainMethod(String code) {
    return """
    public class Program {
      public static void main(String[] arguments) throws Exception {
    %s
      }
    }
    """
        .formatted(code);
  }
}
