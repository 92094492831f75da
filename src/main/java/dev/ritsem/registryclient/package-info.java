/**
 * Calls the schema registry, and decodes and encodes records with its schemas.
 *
 * <p>May use: {@code schema} and {@code routing}. Start reading at {@link
 * dev.ritsem.registryclient.RemoteRegistry} and {@link dev.ritsem.registryclient.SchemaDecoder}.
 */
@NullMarked
package dev.ritsem.registryclient;

import org.jspecify.annotations.NullMarked;
