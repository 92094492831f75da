package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stage that is created and dropped would hide the failure of its callback. */
@Tag("pre-merge")
class DroppedStagesTest {
  private static final Pattern CREATES_A_STAGE =
      Pattern.compile(
          "(whenComplete|then(Run|Accept|Apply|Compose|Combine)|exceptionally(Compose)?)(Async)?|(run|supply)Async");

  @Test
  void everyChainOfStagesIsReturnedKeptOrEndedWithCallbacks() throws IOException {
    List<String> dropping = new ArrayList<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      JavacTask parser =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(candidates()));
      for (CompilationUnitTree source : parser.parse()) {
        new Drops(() ->
            dropping.add(Path.of(source.getSourceFile().getName()).getFileName().toString()))
            .scan(source, null);
      }
    }

    assertThat(dropping).containsOnly("Callbacks.java");
  }

  private static List<Path> candidates() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (CREATES_A_STAGE.matcher(Files.readString(file)).find()) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static final class Drops extends TreeScanner<Void, Void> {
    private final Runnable onDrop;

    Drops(Runnable onDrop) {
      this.onDrop = onDrop;
    }

    @Override
    public Void visitExpressionStatement(ExpressionStatementTree statement, Void none) {
      check(statement.getExpression());
      return super.visitExpressionStatement(statement, none);
    }

    @Override
    public Void visitVariable(VariableTree variable, Void none) {
      if (variable.getName().toString().startsWith("unused")) {
        check(variable.getInitializer());
      }
      return super.visitVariable(variable, none);
    }

    private void check(@Nullable ExpressionTree dropped) {
      if (dropped instanceof MethodInvocationTree call
          && call.getMethodSelect() instanceof MemberSelectTree method
          && CREATES_A_STAGE.matcher(method.getIdentifier()).matches()) {
        onDrop.run();
      }
    }
  }
}
