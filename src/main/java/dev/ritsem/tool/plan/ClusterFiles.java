package dev.ritsem.tool.plan;

import dev.ritsem.base.config.NearestName;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads files with KafkaTopic, KafkaUser, KafkaConnector, SchemaRegistrySubject and Link documents,
 * also those of {@code kubectl get -o yaml}. All errors are found together.
 */
public final class ClusterFiles {
  /** The name of standard input among files. */
  public static final String STANDARD_INPUT = "-";

  /** As for 100,000 topics in one file. */
  private static final int CHARACTERS_MAX = 64 << 20;

  private static final int DEPTH_MAX = 20;

  /** References to other parts of a document, with which a few lines could stand for terabytes. */
  private static final int ALIASES_MAX = 1_000;

  private static final List<String> ENDINGS = List.of(".yaml", ".yml", ".json");
  private static final String API = "kafka.strimzi.io/";
  private static final String TOPIC = "KafkaTopic";
  private static final String USER = "KafkaUser";

  /** Kinds of Strimzi about which this package has nothing to say. */
  private static final Set<String> OTHERS =
      Set.of(
          "Kafka",
          "KafkaBridge",
          "KafkaConnect",
          "KafkaMirrorMaker",
          "KafkaMirrorMaker2",
          "KafkaNodePool",
          "KafkaRebalance",
          "StrimziPodSet");

  private final InputStream standardInput;
  private final SortedMap<String, WantedTopic> topics = new TreeMap<>();
  private final SortedMap<String, WantedUser> users = new TreeMap<>();
  private final SortedMap<String, WantedSchema> schemas = new TreeMap<>();
  private final SortedMap<String, WantedConnector> connectors = new TreeMap<>();

  private final SortedMap<String, WantedLink> links = new TreeMap<>();

  /** Other documents, by kind. */
  private final Map<String, Integer> skipped = new TreeMap<>();

  private final List<String> problems = new ArrayList<>();
  private int documents;

  /** The root of the path that is being read. */
  private InputRoot root = new InputRoot(Path.of(""));

  private ClusterFiles(InputStream standardInput) {
    this.standardInput = standardInput;
  }

  /**
   * Reads files and directories.
   *
   * @param paths a directory stands for all files below it that end with .yaml, .yml or .json;
   *     {@link #STANDARD_INPUT} for standard input
   * @throws InvalidFilesException with all errors in the files
   */
  public static WantedCluster read(List<String> paths, InputStream standardInput)
      throws IOException {
    ClusterFiles files = new ClusterFiles(standardInput);
    for (String path : paths) {
      int before = files.documents + files.problems.size();
      files.readPath(path);
      if (files.documents + files.problems.size() == before) {
        // A program that was to write them has probably failed: that must not delete all topics.
        files.problems.add(
            "%s: is empty; to declare no resources, add a line with ---"
                .formatted(path.equals(STANDARD_INPUT) ? "standard input" : path));
      }
    }
    if (!files.problems.isEmpty()) {
      throw new InvalidFilesException(files.problems);
    }
    List<String> notices = new ArrayList<>();
    files.skipped.forEach((kind, count) ->
        notices.add("Not compared: %s documents of kind %s".formatted(count, kind)));
    return new WantedCluster(
        files.topics, files.users, files.schemas, files.connectors, files.links, notices);
  }

  private void readPath(String path) throws IOException {
    if (path.equals(STANDARD_INPUT)) {
      root = InputRoot.of(Path.of(""));
      read("standard input", new InputStreamReader(standardInput, StandardCharsets.UTF_8));
      return;
    }
    Path start = Path.of(path);
    if (!Files.exists(start)) {
      throw new NoSuchFileException(path);
    }
    root = InputRoot.of(start);
    List<Path> found = Files.isDirectory(start) ? below(start) : List.of(start);
    if (found.isEmpty()) {
      problems.add("%s: contains no file ending in %s".formatted(path, String.join(", ", ENDINGS)));
    }
    for (Path file : found) {
      if (!file.equals(start) && !root.contains(file)) {
        problems.add(
            "%s: links to a file outside %s; if you trust it, pass its directory with --file"
                .formatted(file, path));
        continue;
      }
      try (Reader text = Files.newBufferedReader(file)) {
        read(file.toString(), text);
      }
    }
  }

  /** Each file once, also behind links. Not hidden ones: Git and Kubernetes keep copies there. */
  private static List<Path> below(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    collect(directory, DEPTH_MAX, new HashSet<>(), found);
    return found.stream().sorted().toList();
  }

  private static void collect(Path path, int depth, Set<Path> seen, List<Path> found)
      throws IOException {
    if (Files.isRegularFile(path)) {
      if (ENDINGS.stream().anyMatch(path.getFileName().toString()::endsWith)
          && seen.add(path.toRealPath())) {
        found.add(path);
      }
    } else if (depth > 0 && Files.isDirectory(path) && seen.add(path.toRealPath())) {
      try (Stream<Path> entries = Files.list(path)) {
        for (Path entry :
            entries
                .filter(one -> !one.getFileName().toString().startsWith("."))
                .sorted()
                .toList()) {
          collect(entry, depth - 1, seen, found);
        }
      }
    }
  }

  private void read(String file, Reader text) throws IOException {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(CHARACTERS_MAX);
    options.setMaxAliasesForCollections(ALIASES_MAX);
    options.setMergeOnCompose(true);
    try {
      for (Node document : new Yaml(options).composeAll(text)) {
        documents++;
        readDocument(file, document);
      }
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 0 : e.getProblemMark().getLine();
      problems.add("%s: invalid YAML: %s".formatted(new FileLine(file, line + 1), e.getProblem()));
    } catch (YAMLException e) {
      if (e.getCause() instanceof CharacterCodingException) {
        problems.add(file + ": is not valid UTF-8");
      } else if (e.getCause() instanceof IOException cause) {
        throw cause;
      } else {
        problems.add("%s: invalid YAML: %s".formatted(file, e.getMessage()));
      }
    }
  }

  private void readDocument(String file, Node node) {
    if (node.getTag().equals(Tag.NULL)) {
      return;
    }
    try {
      YamlObject document = YamlObject.document(file, node);
      if (!"List".equals(document.text("kind"))) {
        read(document);
        return;
      }
      for (YamlObject item : document.objects("items")) {
        try {
          read(item);
        } catch (FileProblem e) {
          problems.add(e.getMessage());
        }
      }
    } catch (FileProblem e) {
      problems.add(e.getMessage());
    }
  }

  private void read(YamlObject document) {
    if (ConnectorDocument.isPlain(document)) {
      add(ConnectorDocument.plain(document));
      return;
    }
    String kind = document.required("kind");
    String api = document.required("apiVersion");
    boolean schema = api.startsWith(SubjectDocument.API) && kind.equals(SubjectDocument.KIND);
    if (api.startsWith(LinkDocument.API)) {
      document.word("kind", Set.of(LinkDocument.KIND));
      add(links, LinkDocument.read(document), WantedLink::name, WantedLink::place);
    } else if ((!schema && !api.startsWith(API)) || OTHERS.contains(kind)) {
      skipped.merge(kind + " in " + api, 1, Integer::sum);
    } else if (schema) {
      add(
          schemas,
          SubjectDocument.read(document, root),
          WantedSchema::subject,
          WantedSchema::place);
    } else if (kind.equals(TOPIC)) {
      add(topics, ResourceReader.topic(document), WantedTopic::name, WantedTopic::place);
    } else if (kind.equals(USER)) {
      add(users, ResourceReader.user(document), WantedUser::name, WantedUser::place);
    } else if (kind.equals(ConnectorDocument.KIND)) {
      add(ConnectorDocument.strimzi(document));
    } else {
      throw document.problem(
          "kind",
          "is %s%s"
              .formatted(
                  kind,
                  NearestName.of(kind, List.of(TOPIC, USER, ConnectorDocument.KIND))
                      .map(" (did you mean %s?)"::formatted)
                      .orElse(", but must be KafkaTopic, KafkaUser or KafkaConnector")));
    }
  }

  private void add(WantedConnector connector) {
    add(connectors, connector, WantedConnector::name, WantedConnector::place);
  }

  private <T> void add(
      SortedMap<String, T> all, T one, Function<T, String> name, Function<T, FileLine> place) {
    T other = all.putIfAbsent(name.apply(one), one);
    if (other != null) {
      throw new FileProblem(
          place.apply(one),
          "%s is already defined at %s".formatted(name.apply(one), place.apply(other)));
    }
  }
}
