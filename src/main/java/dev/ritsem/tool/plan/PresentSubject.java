package dev.ritsem.tool.plan;

import org.jspecify.annotations.Nullable;

/**
 * What the registry has of a subject of the files.
 *
 * @param exists whether it has a version
 * @param registered how many versions of the files there are up to the last one that it has
 * @param compatibility its own level; null if it has none
 */
public record PresentSubject(boolean exists, int registered, @Nullable String compatibility) {
  static final PresentSubject NONE = new PresentSubject(false, 0, null);
}
