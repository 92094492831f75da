/**
 * What a log must contain according to its journal and its checkpoints, and the topic to which its
 * directory belongs. Start reading at {@link dev.ritsem.broker.log.manifest.LogManifest}.
 */
@NullMarked
package dev.ritsem.broker.log.manifest;

import org.jspecify.annotations.NullMarked;
