package dev.ritsem.tool.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A subject of the registry.
 *
 * @param versions the oldest first, and the current schema last; at least one
 * @param compatibility what new versions must fit; null if it is not compared
 */
public record WantedSchema(
    String subject, List<WantedVersion> versions, @Nullable String compatibility, FileLine place) {}
