/**
 * Calls the schema registry, and decodes and encodes records with its schemas.
 *
 * <p>Start reading at {@link dev.ritsem.wire.registryclient.RemoteRegistry} and {@link
 * dev.ritsem.wire.registryclient.SchemaDecoder}.
 */
@NullMarked
package dev.ritsem.wire.registryclient;

import org.jspecify.annotations.NullMarked;
