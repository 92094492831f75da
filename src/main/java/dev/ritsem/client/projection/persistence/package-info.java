/** Projections of Ritsem's journal. They need both Akka Projections and Akka Persistence Query. */
@NullMarked
package dev.ritsem.client.projection.persistence;

import org.jspecify.annotations.NullMarked;
