package dev.ritsem.tool.plan;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a plan may do.
 *
 * @param allowed what it may delete
 * @param owner the name of these files on the topics that they create; null for none. Only topics
 *     with it can be deleted
 * @param self the user who makes the changes, and keeps its ACLs; null if it is not known
 */
public record PlanOptions(Set<Deletion> allowed, @Nullable String owner, @Nullable String self) {}
