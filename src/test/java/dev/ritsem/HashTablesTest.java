package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.Types;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Complements {@link HashKeyRules}: finds the expressions that create a hash table, also within a
 * method or a stream, and so can tell it from a sorted map. Keys of a type variable are not seen.
 */
@Tag("pre-merge")
class HashTablesTest {
  private static final Path SOURCES = Path.of("src/main/java");

  private static final Pattern CREATES_A_TABLE =
      Pattern.compile(
          "Hash(Map|Set)|(Map|Set)\\.copyOf|to(Unmodifiable)?(Map|Set)\\(|groupingBy|distinct\\(");

  /** The tables whose keys need no order, with the reason. */
  private static final Set<String> HARMLESS =
      Set.of(
          // The node, an operator or another node chooses the values.
          "AclAuthorizer: Endpoint",
          "AuthorizerStart: Endpoint",
          "ClusterChecks: Map",
          "ClusterSettings: Listener",
          "DemotionCore: List",
          "GroupOffsetReader: List",
          "LateCopies: RemoteCopy",
          "MemberCounts: List",
          "ResourceProblems: Problem",
          "ServicesFeature: Section",
          // The table has a small limit.
          "DescribeConfigsHandler: Map",
          "HealthRules: HoldingTransaction",
          "HoldingTransactions: TopicPartition",
          "NextRecordReader: TopicPartition",
          "ProducerState: ProducerBatch",
          "VersionSearch: SchemaProposal",
          // The keys are of one topic.
          "ConnectorReader: TopicPartition",
          "FollowRoutes: TopicPartition",
          "PartitionReport: Topic",
          "ReplicaCore: SealedSegment",
          "TopicActions: TopicPartition",
          "TopicFollower: TopicPartition",
          // A node looks up one group or transactional ID at a time.
          "ClusterClient: CoordinatorKey",
          // Each event stream adds one topic, and streams have a limit.
          "NewRecords: TopicPartition",
          // EqualHashes limits the keys of a request or a consumer.
          "ClusterClient: TopicPartition",
          "ConsumerBody: TopicPartition",
          "GroupActions: TopicPartition",
          "RecordPoll: TopicPartition",
          // Only commands and the admin client get here.
          "ClusterState: TopicPartition",
          "ClusterVerification: Comparison",
          "CopyThrottle: ConfigResource",
          "DecommissionStep: TopicPartition",
          "MovePlan: TopicPartition",
          "ReplicaMover: TopicPartition",
          "ReplicationFactor: TopicPartition",
          "ReplicationFactor: TopicPartitionInfo");

  @Test
  void keysWhoseHashAClientCanChooseAreComparable() throws IOException {
    Set<String> unordered = new TreeSet<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  problems,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(candidates()));
      Iterable<? extends CompilationUnitTree> sources = task.parse();
      task.analyze();
      for (CompilationUnitTree source : sources) {
        String file = Path.of(source.getSourceFile().getName()).getFileName().toString();
        new UnorderedKeys(task, key -> unordered.add(file.replace(".java", ": ") + key))
            .scan(source, null);
      }
    }

    assertThat(problems.getDiagnostics()).noneMatch(one -> one.getKind() == Diagnostic.Kind.ERROR);
    assertThat(unordered)
        .as("hash tables to replace by sorted ones: see PartitionOrder and ListOrder")
        .containsExactlyInAnyOrderElementsOf(HARMLESS);
  }

  private static List<Path> candidates() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (SOURCES.relativize(file).toString().matches(HashKeyRules.IN_NODES)
            && CREATES_A_TABLE.matcher(Files.readString(file)).find()) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static final class UnorderedKeys extends TreePathScanner<Void, Void> {
    private static final Pattern TABLE = Pattern.compile("(Linked|Concurrent)?Hash(Map|Set)");

    private static final Pattern RETURNS_A_TABLE =
        Pattern.compile("(Map|Set)\\.copyOf|Stream\\.distinct|ConcurrentHashMap\\.newKeySet");

    private static final Pattern COLLECTS_A_TABLE =
        Pattern.compile("Collectors\\.(to(Unmodifiable)?(Map|Set)|groupingBy|toCollection)");

    private static final Pattern NOT_HASHED = Pattern.compile("(Tree|Sorted|Enum).*|.*(List|que)");

    /** Besides the records that contain one. Kafka's IDs are random, and its enums few. */
    private static final Pattern FREE_HASH =
        Pattern.compile(
            "java\\.lang\\.(String|Long)|long|java\\.util\\.(UUID|Optional|.*(List|Set|Map|Entry))"
                + "|org\\.apache\\.kafka\\.(?!.*(Uuid|TopicIdPartition|RemoteLogSegmentId|ApiKeys|IndexType)$).*");

    private final Trees trees;
    private final Types types;
    private final TypeMirror comparable;
    private final Consumer<String> onKey;

    UnorderedKeys(JavacTask task, Consumer<String> onKey) {
      this.trees = Trees.instance(task);
      this.types = task.getTypes();
      this.comparable =
          types.erasure(task.getElements().getTypeElement(Comparable.class.getName()).asType());
      this.onKey = onKey;
    }

    @Override
    public Void visitNewClass(NewClassTree creation, Void none) {
      if (trees.getTypeMirror(getCurrentPath()) instanceof DeclaredType created
          && TABLE.matcher(created.asElement().getSimpleName()).matches()) {
        check(created);
      }
      return super.visitNewClass(creation, none);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void none) {
      Element method = trees.getElement(getCurrentPath());
      if (method != null && trees.getTypeMirror(getCurrentPath()) instanceof DeclaredType result) {
        Element owner = Objects.requireNonNull(method.getEnclosingElement());
        String name = owner.getSimpleName() + "." + method.getSimpleName();
        if (RETURNS_A_TABLE.matcher(name).matches()) {
          check(result);
        } else if (COLLECTS_A_TABLE.matcher(name).matches()
            && result.getTypeArguments().get(2) instanceof DeclaredType table
            && !NOT_HASHED.matcher(table.asElement().getSimpleName()).matches()
            && !call.toString().matches("(?s).*Tree(Map|Set).*")) {
          check(table);
        }
      }
      return super.visitMethodInvocation(call, none);
    }

    private void check(DeclaredType table) {
      TypeMirror key = types.erasure(table.getTypeArguments().get(0));
      if (!types.isAssignable(key, comparable)
          && hasFreeHash(key)
          && types.asElement(key) instanceof TypeElement type
          && !HashKeyRules.isHarmless(type.getQualifiedName().toString())) {
        onKey.accept(type.getSimpleName().toString());
      }
    }

    private boolean hasFreeHash(TypeMirror type) {
      return types.asElement(type) instanceof TypeElement record
              && record.getKind() == ElementKind.RECORD
          ? record.getRecordComponents().stream().anyMatch(one -> hasFreeHash(one.asType()))
          : FREE_HASH.matcher(types.erasure(type).toString()).matches();
    }
  }
}
