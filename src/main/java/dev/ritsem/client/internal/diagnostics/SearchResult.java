package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.SearchedText;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Something that was found by a part of its name.
 *
 * @param kind {@code topic}, {@code group} or {@code node}; the console may add a {@code note}
 */
public record SearchResult(String kind, String name) {
  /** Topics, groups and nodes whose name contains a text; those that begin with it first. */
  public static List<SearchResult> find(
      ClusterState state, Collection<String> groups, String text) {
    SearchedText wanted = new SearchedText(text);
    return Stream.of(
            state.topics().keySet().stream().map(name -> new SearchResult("topic", name)),
            groups.stream().map(name -> new SearchResult("group", name)),
            state.brokers().values().stream()
                .map(one ->
                    new SearchResult(
                        "node", "%s %s:%s".formatted(one.id(), one.host(), one.port()))))
        .flatMap(hits -> hits)
        .filter(hit -> wanted.isIn(hit.name()))
        .sorted(
            Comparator.comparing((SearchResult hit) -> !hit.beginsWith(text))
                .thenComparingInt(hit -> hit.name().length())
                .thenComparing(SearchResult::name))
        .toList();
  }

  private boolean beginsWith(String text) {
    return name.regionMatches(/* ignoreCase= */ true, 0, text, 0, text.length());
  }
}
