package dev.ritsem.tool.plan;

import dev.ritsem.client.admin.NewLink;
import org.jspecify.annotations.Nullable;

/**
 * A link.
 *
 * @param isPaused null if its state is not compared
 */
public record WantedLink(NewLink link, @Nullable Boolean isPaused, FileLine place) {
  String name() {
    return link.name();
  }
}
