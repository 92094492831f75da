/**
 * Commands that make a node or cluster secure: certificates, first passwords and settings files,
 * and who may do what.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.secure.SecureInitCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.secure;

import org.jspecify.annotations.NullMarked;
