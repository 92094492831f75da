package dev.ritsem.broker.replication.hosting;

import java.nio.file.Path;

/**
 * Published on the actor system's event stream once for each log directory that cannot be read or
 * written any more. Its replicas are offline until the node restarts.
 *
 * @param last whether the node has no usable directory left
 */
public record LogDirectoryFailed(Path directory, boolean last) {}
