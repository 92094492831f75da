/**
 * Encodes the records of HTTP requests with their schemas, and writes them. Start reading at {@link
 * dev.ritsem.service.rest.produce.TopicWriter}.
 */
@NullMarked
package dev.ritsem.service.rest.produce;

import org.jspecify.annotations.NullMarked;
