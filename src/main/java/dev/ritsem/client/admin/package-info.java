/** The arguments and results of {@link dev.ritsem.client.Admin} for which Kafka has no type. */
@NullMarked
package dev.ritsem.client.admin;

import org.jspecify.annotations.NullMarked;
