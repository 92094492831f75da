package dev.ritsem.tool.plan;

import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.client.admin.LinkDescription.State;
import dev.ritsem.tool.plan.Change.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares the links of files with those of a cluster. It never promotes or deletes one. */
final class LinksComparison {
  private final Planner planner;
  private final @Nullable Map<String, LinkDescription> present;

  LinksComparison(Planner planner, PresentCluster present) {
    this.planner = planner;
    this.present = present.links();
  }

  void compare(Collection<WantedLink> wanted) {
    for (WantedLink link : wanted) {
      if (present == null) {
        planner.problem(link.place(), "Apache Kafka has no links: omit this file");
        return;
      }
      LinkDescription found = present.get(link.name());
      if (found == null) {
        create(link);
        compareState(link, /* isPaused= */ false);
      } else if (found.state() == State.PROMOTED) {
        planner.notice(
            "Not compared: link %s, which is promoted. Remove its file before you delete it"
                .formatted(link.name()));
      } else if (!found.link().equals(link.link())) {
        planner.problem(
            link.place(),
            "link %s has %s, and cannot be changed: add another link for further topics, or describe it as it is"
                .formatted(link.name(), LinkDocument.write(found.link())));
      } else {
        compareState(link, found.state() == State.PAUSED);
      }
    }
  }

  private void create(WantedLink link) {
    List<ValueDifference> differences = new ArrayList<>();
    LinkDocument.write(link.link())
        .forEach(
            (name, value) -> differences.add(new ValueDifference(name, null, value.toString())));
    planner.add(
        new Change(
            Step.CREATE_LINK,
            0,
            link.name(),
            differences,
            Set.of(),
            link.link().copiesAccess()
                ? "the source's administrators can then grant access to this cluster"
                : null,
            link.place(),
            cluster -> cluster.createLink(link.link())));
  }

  private void compareState(WantedLink link, boolean isPaused) {
    Boolean wanted = link.isPaused();
    if (wanted != null && wanted != isPaused) {
      planner.add(
          new Change(
              Step.CHANGE_LINK_STATE,
              0,
              link.name(),
              List.of(new ValueDifference("state", state(isPaused), state(wanted))),
              Set.of(),
              null,
              link.place(),
              cluster -> cluster.setLinkPaused(link.name(), wanted)));
    }
  }

  static String state(boolean isPaused) {
    return isPaused ? LinkDocument.PAUSED : LinkDocument.FOLLOWING;
  }
}
