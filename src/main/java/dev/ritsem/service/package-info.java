/**
 * Services: what a node offers over HTTP, on top of the client. Each has a package below this one
 * and a line in the node's list of features, and can be left out.
 *
 * <p>Start reading at {@link dev.ritsem.service.Service}.
 */
@NullMarked
package dev.ritsem.service;

import org.jspecify.annotations.NullMarked;
