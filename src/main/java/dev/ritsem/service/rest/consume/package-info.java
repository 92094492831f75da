/**
 * The consumer instances of the REST API. Start reading at {@link
 * dev.ritsem.service.rest.consume.HttpConsumers}.
 */
@NullMarked
package dev.ritsem.service.rest.consume;

import org.jspecify.annotations.NullMarked;
