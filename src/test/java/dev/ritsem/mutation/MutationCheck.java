package dev.ritsem.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Compares PIT's report with the threshold and the survivors of a part, for scripts/mutate. */
public final class MutationCheck {
  private record Survivor(Mutant mutant, String description) {}

  private final List<Survivor> survivors = new ArrayList<>();
  private final int mutants;

  MutationCheck(InputStream report) throws IOException, ParserConfigurationException, SAXException {
    NodeList all =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(report)
            .getElementsByTagName("mutation");
    mutants = all.getLength();
    for (int i = 0; i < mutants; i++) {
      Element one = (Element) all.item(i);
      if (!Boolean.parseBoolean(one.getAttribute("detected"))) {
        survivors.add(
            new Survivor(
                Mutant.of(
                    text(one, "mutatedClass"), text(one, "mutatedMethod"), text(one, "mutator")),
                "line " + text(one, "lineNumber") + ", " + text(one, "description")));
      }
    }
  }

  /** The arguments are the file of a part and its {@code mutations.xml}. */
  public static void main(String[] arguments) throws Exception {
    MutationPart part = MutationPart.parse(Files.readAllLines(Path.of(arguments[0])));
    try (InputStream report = Files.newInputStream(Path.of(arguments[1]))) {
      MutationCheck check = new MutationCheck(report);
      List<String> problems = check.problems(part);
      System.out.printf(
          "%s: %d of %d mutants killed%n", arguments[0], check.killed(), check.mutants);
      problems.forEach(System.out::println);
      System.exit(problems.isEmpty() ? 0 : 1);
    }
  }

  List<String> problems(MutationPart part) {
    List<String> problems = new ArrayList<>();
    if (mutants == 0 || 100 * killed() < part.thresholdPercent() * mutants) {
      problems.add("The tests must kill %d %% of the mutants".formatted(part.thresholdPercent()));
    }
    List<Mutant> listed = new ArrayList<>(part.survivors());
    for (Survivor survivor : survivors) {
      if (!listed.remove(survivor.mutant())) {
        problems.add(
            "Add a test, or list the survivor with its reason: %s (%s)"
                .formatted(survivor.mutant(), survivor.description()));
      }
    }
    listed.forEach(stale -> problems.add("Remove the entry that no longer survives: " + stale));
    return problems;
  }

  private int killed() {
    return mutants - survivors.size();
  }

  private static String text(Element mutation, String tag) {
    return mutation.getElementsByTagName(tag).item(0).getTextContent();
  }
}
