/**
 * The links of the cluster, and the sources of their mirror topics. Start reading at {@link
 * dev.ritsem.broker.metadata.link.LinkControl}.
 */
@NullMarked
package dev.ritsem.broker.metadata.link;

import org.jspecify.annotations.NullMarked;
