/**
 * The HTTP paths of the schema registry. Start reading at {@link
 * dev.ritsem.broker.http.registry.RegistryRoutes}.
 */
@NullMarked
package dev.ritsem.broker.http.registry;

import org.jspecify.annotations.NullMarked;
