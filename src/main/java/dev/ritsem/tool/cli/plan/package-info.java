/**
 * The commands {@code export}, {@code plan} and {@code apply}, which write a cluster's topics,
 * users, quotas and ACLs into files, compare them, and make the changes. {@link
 * dev.ritsem.tool.plan} does the work.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.plan.FilesCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.plan;

import org.jspecify.annotations.NullMarked;
