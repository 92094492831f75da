/** The commands for links. Start reading at {@link dev.ritsem.tool.cli.link.LinkCommand}. */
@NullMarked
package dev.ritsem.tool.cli.link;

import org.jspecify.annotations.NullMarked;
